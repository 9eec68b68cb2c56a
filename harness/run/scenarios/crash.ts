/**
 * Kills one member after the other, each at a random phase of the protocol period, and restarts it when all
 * survivors have declared it dead. Crashes never overlap, so every detection is measured on a complete cluster.
 */
import type { Member, Scenario, Stage } from './scenario.ts'

/** The estimated time for a new process to rejoin the cluster. */
const RESTART_MS = 1000
/**
 * How long to wait for convergence after the last crash. It is generous because a restarted member of a large foca
 * cluster takes far longer than usual to rejoin.
 */
const LAST_WAIT = { intervals: 120, minMs: 120_000 }

export const crash: Scenario<'crashes'> = {
  summary: 'Kills members one at a time; measures detection time.',
  options: {
    crashes: {
      unit: 'count',
      summary: 'Stop after this many crashes, ignoring --duration.',
      default: Number.POSITIVE_INFINITY,
      min: 1,
      endsRun: true,
    },
  },
  needs: ['processes'],
  // With two members there would be a single survivor, and no dissemination to measure.
  membersMin: 3,
  crashMs: ({ probeIntervalMs, suspicionMs }) => 3 * probeIntervalMs + suspicionMs + RESTART_MS,
  run: (stage, { crashes }) => crashAndRejoin(stage, crashes, []),
}

/** Always kills the same member, so that the others live long enough to show what each crash leaves behind. */
export const crashSameMember: Scenario<'crashes'> = {
  ...crash,
  run: (stage, { crashes }) => crashAndRejoin(stage, crashes, stage.members.slice(0, -1)),
}

function crashAndRejoin(stage: Stage, crashes: number, spared: readonly Member[]): Promise<void> {
  return crashOneAtATime(stage, crashes, spared, (isLast) => {
    const finalWaitMs = Math.max(LAST_WAIT.minMs, LAST_WAIT.intervals * stage.probeIntervalMs)
    // Wait one interval past the end of the run, so that no further crash starts if this wait times out.
    const leftMs = isLast ? 0 : stage.leftMs() + stage.probeIntervalMs
    return stage.agreed(Math.max(finalWaitMs, leftMs))
  })
}

/** Members in `spared` are never killed. `waitForRecovery` is awaited between a restart and the next crash. */
export async function crashOneAtATime(
  stage: Stage,
  crashes: number,
  spared: readonly Member[],
  waitForRecovery: (isLast: boolean) => Promise<unknown>,
): Promise<void> {
  for (let count = 0; count < crashes && stage.leftMs() > 0; count++) {
    await stage.wait(stage.random() * stage.probeIntervalMs)
    const candidates = stage.members.filter((member) => !spared.includes(member))
    const [member = ''] = stage.pick(candidates, 1)
    const restart = await stage.crash(member)
    await stage.declaredDead(member)
    await restart()
    await waitForRecovery(count + 1 >= crashes)
  }
}
