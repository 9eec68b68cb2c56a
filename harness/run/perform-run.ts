/** `run`: its options, and the function behind both the command and the library. */

import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { findingOf, storedFinding } from '../../analysis/judgement/findings/assess-run.ts'
import { KNOWN_PROBE } from '../../analysis/records/round-trip.ts'
import { updateOptions } from '../cluster/workload/update-options.ts'
import { writeDuration } from '../machine/duration.ts'
import { readEnvironment } from '../machine/environment.ts'
import { UserError } from '../machine/errors.ts'
import {
  duration,
  type Input,
  readOptions,
  refuse,
  size,
  text,
  withDefaults,
} from '../machine/option.ts'
import { nodesFrom, restToRest } from '../peers/peer-options.ts'
import { defaultSize } from '../subjects/cluster-size.ts'
import { resolveSubject } from '../subjects/default-subject.ts'
import { EVENT_WAIT_MS } from '../subjects/observed-command.ts'
import {
  conditionOptions,
  hostsFrom,
  hostsOptions,
  out,
  readThreshold,
  threshold,
  warmup,
} from './options/common.ts'
import { withConfigFile } from './options/config-file.ts'
import { ownSettings } from './options/own-settings.ts'
import { protocolOptions } from './options/protocol.ts'
import { scenarioOptions, withScenario, workloadFrom } from './options/scenario.ts'
import { openMeasured } from './options/subject.ts'
import { neededWarmUpMs } from './quiet-warm-up.ts'
import { directOptions, type RunOptions, TRACES_BYTES_MAX } from './run-options.ts'
import type { RunOutcome, RunSession } from './run-session.ts'

/** The default duration with a live page leaves time to interact with the cluster. */
const LIVE_DURATION_MS = 600_000
/** The most members that a virtual network carries per core. */
const HOSTS_PER_CORE = 50

export const runOptions = {
  duration: duration('How long to measure, after convergence and warm-up.', {
    description: 'The default is extended if a threshold needs more samples.',
    char: 'd',
    default: '30s',
  }),
  warmup: {
    ...warmup,
    description: 'The default is shorter for a short, steady run of a few built-in agents.',
  },
  ...scenarioOptions,
  ...directOptions,
  threshold,
  tracesMax: size('Disk space limit for raw captures. Longer runs are sampled evenly to fit.', {
    default: `${TRACES_BYTES_MAX / 1024 ** 3}GiB`,
  }),
  config: text('JSON file with options and thresholds. Command-line flags override it.', {
    placeholder: '<file>',
  }),
  out,
  ...updateOptions,
  ...conditionOptions,
  ...hostsOptions,
  ...protocolOptions,
  set: ownSettings,
}

const USER_ERRORS = ['adapter-failed', 'probe-unknown'] as const

export async function performRun(
  subject: string | undefined,
  input: Input,
  session: RunSession,
): Promise<RunOutcome> {
  const options = await planRun(subject, input, session)
  planEventWait(options, session)
  // The programs that describe the machine answer while the code is loaded.
  void readEnvironment()
  const { recordRun } = await import('./run.ts')
  const result = await recordRun(options, {
    ...(await session.runObserver()),
    async stored(record) {
      // These end in an error instead of an outcome.
      if (findingOf(record, 'not-formed') ?? storedFinding(record, ...USER_ERRORS)) return
      await session.onStored?.({ result: record, folders: options })
    },
  })
  const failure = storedFinding(result, ...USER_ERRORS)
  if (failure === undefined) return { result, folders: options }
  const output = join(options.tracesDir, result.id, 'events.jsonl')
  throw new UserError(failure.message, {
    suggestion: `${failure.advice} The members' output is in ${output}`,
  })
}

/** A late event restarts the run. A gate may depend on what events report, so a gated run must not end before the first is overdue. */
function planEventWait(options: RunOptions, { failOn = [] }: RunSession): void {
  const { program, thresholds = [], warmupMs, durationMs } = options
  const isGated = thresholds.length > 0 || failOn.some((gate) => gate !== 'exit')
  const endsEarly = EVENT_WAIT_MS.short + warmupMs + durationMs < EVENT_WAIT_MS.full
  if (program.observed === undefined) return
  if (isGated && endsEarly) program.observed.needsFullWait = true
  else if (options.scenario === 'steady') program.observed.coveredMs = warmupMs + durationMs
}

/** Validates the options, opens the subject and chooses values for the options that are not set. Starts no member. */
export async function planRun(
  spec: string | undefined,
  callerInput: Input,
  session: Pick<RunSession, 'signal' | 'isLive' | 'note'>,
): Promise<RunOptions> {
  const input = await withConfigFile(runOptions, callerInput)
  const table = await withScenario(runOptions, input['scenario'])
  const note = (text: string): void => session.note(text)
  const { spec: named, folder, cluster } = await resolveSubject(spec, input, note)
  const given = readOptions(table, { ...input, ...cluster })
  const values = withDefaults(table, given)
  if (values.realtime && values.transport === 'dgram') {
    refuse('--realtime cannot be combined with --transport dgram')
  }
  const nodes = nodesFrom(given, values.nodes)
  const workload = await workloadFrom(values)
  const thresholds = (values.threshold ?? []).map(readThreshold)
  const hosts = hostsFrom(values)
  if (named !== undefined && named !== 'swimbench' && hosts === undefined) {
    const { announceUntimed } = await import('../cluster/recipe/choose-network.ts')
    await announceUntimed(session)
  }
  const subject = await openMeasured(named, { ...values, folder }, note)
  const { isOurs, name } = subject.program
  if (isOurs && (values.probe ?? KNOWN_PROBE) !== KNOWN_PROBE)
    refuse(`the built-in agent times only its exchange ${KNOWN_PROBE}`, 'Remove --probe.')
  const warmupMs = given.warmup ?? Math.max(values.warmup, subject.warmupMs)
  if (warmupMs < subject.warmupMs) {
    session.note(
      `Warning: ${name} needs --warmup ${writeDuration(subject.warmupMs)} to reach its steady state.`,
    )
  }
  const options: RunOptions = {
    ...withDefaults(directOptions, values),
    ...workload,
    ...subject.run,
    nodes: given.nodes ?? defaultSize(subject.program, nodes, given),
    // Among scripted peers there is no RTT, and packets are not decoded.
    bareRtt: values.bareRtt && values.peers === undefined,
    ...restToRest(given, warmupMs),
    thresholds,
    hosts,
    isSingleRun: true,
    signal: session.signal,
    tracesBytesMax: values.tracesMax,
    durationMs: given.duration ?? (session.isLive ? LIVE_DURATION_MS : values.duration),
    spans: values.spans && isOurs,
    spansOfPackets: values.spans && !isOurs && values.peers === undefined,
  }
  const { extendedForThresholds } = await import('./refuse-undecidable.ts')
  const planned =
    given.duration === undefined ? await extendedForThresholds(options, session) : options
  const complete = {
    ...planned,
    warmupMs: given.warmup ?? neededWarmUpMs(planned),
    network: options.network ?? (await impliedNetwork(options, session)),
  }
  // Our agent never falls back, and its start should not wait for this.
  if (!isOurs || values.packets) {
    const { plannedScenario } = await import('./scenarios/planned-scenario.ts')
    const { networkNote } = await plannedScenario(complete)
    if (networkNote !== undefined) session.note(networkNote)
  }
  return complete
}

/** `--forwarding` implies the virtual network. Network faults on the live page need it, so it is used where possible. */
async function impliedNetwork(
  { forwarding, hosts, agentsPerProcess, nodes, program }: RunOptions,
  { isLive }: Pick<RunSession, 'isLive'>,
): Promise<'virtual' | undefined> {
  if (forwarding !== undefined) return 'virtual'
  const isSmall = nodes <= HOSTS_PER_CORE * availableParallelism()
  // A typed command has its own search, which prefers it for a live page.
  const hasOwnChoice = program.network !== undefined || program.observed !== undefined
  if (!isLive || hasOwnChoice || hosts !== undefined || agentsPerProcess > 1 || !isSmall)
    return undefined
  const { namespaceObstacle } = await import('../network/network-access.ts')
  return (await namespaceObstacle()) === undefined ? 'virtual' : undefined
}
