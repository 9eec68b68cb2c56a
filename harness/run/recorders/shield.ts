/** Gives the members real-time priority while they are measured, and records whether they kept it. */
import { when } from '../../../analysis/metrics/record-warnings.ts'
import { UserError } from '../../machine/errors.ts'
import { Shield, type ShieldLoss } from '../../machine/realtime/shield.ts'
import { onlyOnce } from '../../machine/wait.ts'
import { raisePriority } from '../pool/pool-priority.ts'
import type { RunOptions } from '../run-options.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

const LOSSES: Readonly<Record<ShieldLoss, string>> = {
  'too-busy': 'they used too much CPU',
  refused: 'it was refused for one of their processes',
  'keeper-ended': 'the process that watches their CPU use ended',
}

const SHORT_WARM_UP_MS = 1000

/** Our agent in a run of its own requests the priority itself, which also works on other hosts. */
export function needsShield({ shield, realtime, program }: RunOptions): boolean {
  return shield === true || (realtime === true && program.isSoleAgent !== true)
}

export function shieldRecorder(run: Run): Recorder {
  const { realtime: isRequired, hosts, warmupMs } = run.plan.options
  let wasKept = false
  let loss: ShieldLoss | undefined
  const raise = onlyOnce(async () => await run.shield?.raise(() => run.pids))
  return {
    async open() {
      if (hosts !== undefined) {
        const message = 'with --hosts, --realtime applies only to a run of the built-in agent'
        throw new UserError(message, { suggestion: 'Remove --realtime.', exitCode: 2 })
      }
      const shield = run.resources.use(await Shield.open())
      if (shield.loss === undefined) {
        run.shield = shield
        if (run.plan.monitor) await raiseHarness(run)
      } else if (isRequired) {
        throw new UserError('real-time priority is not permitted here', {
          suggestion:
            'On Linux, run as root, grant CAP_SYS_NICE, or raise the limit (ulimit -r 50). Otherwise remove --realtime.',
        })
      }
    },
    // Members that are starved before the measurement begin it with suspicions, whose deaths would count against their side.
    // Our own start of further clusters is enough for that. A long warm-up is a JIT compiler's, which could use up the
    // allowance, so there the priority waits for the first suspicion.
    attach() {
      if (warmupMs <= SHORT_WARM_UP_MS) void raise()
    },
    take(event) {
      if (run.isFormed && event.event === 'member' && event.state === 'suspect') void raise()
    },
    begin: raise,
    async collect() {
      await run.shield?.catchUp()
      wasKept = run.shield?.isRaised === true
      loss = run.shield?.loss
      await run.shield?.[Symbol.asyncDispose]()
    },
    revise: (record) => ({
      ...record,
      measuredUnder: { ...record.measuredUnder, realtime: wasKept },
    }),
    findings: () =>
      when(
        loss !== undefined,
        'realtime-lost',
        `the members lost real-time priority, because ${loss && LOSSES[loss]}`,
        `${isRequired ? 'Remove --realtime' : 'Use --no-realtime'} for the same conditions throughout.`,
      ),
  }
}

/**
 * On a busy machine, most of a trial's time is spent waiting for the harness to start and stop the members. It gets a priority below
 * theirs, and loses it when they do. Its own shield keeps the keeper watching it until the members have stopped.
 */
async function raiseHarness(run: Run): Promise<void> {
  const shield = run.resources.use(await Shield.open())
  const raised = run.resources.use(new DisposableStack())
  raised.use(raisePriority())
  void shield.ended.then(() => shield.loss && raised.dispose())
}
