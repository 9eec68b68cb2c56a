/** One attempt at a cost run: starts a cluster around one measured member, and takes it through the phases. */
import { join } from 'node:path'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Ending } from '../../../analysis/judgement/cost/cost-failures.ts'
import type { Cost, CostOffer, CostPhaseName } from '../../../analysis/records/cost.ts'
import { OUTPUT_FILE } from '../../cluster/processes/member-output.ts'
import { startCluster } from '../../cluster/start-cluster.ts'
import type { UntimedTurn } from '../../experiment/untimed.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { readTreeRssBytes } from '../../machine/process-sampler.ts'
import { pathWithoutShims } from '../../machine/shims.ts'
import { Callgrind } from '../../machine/tools/callgrind.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { countAgent } from './agent/count-agent.ts'
import { CopyPhases, INITIAL_COPIES } from './copy-phases.ts'
import { type MeasuredPhase, WorkUndone } from './measured-phase.ts'
import { attachMeters, type MeteredCluster, Reports } from './metered-cluster.ts'
import { PeerPhases } from './peer-phases.ts'
import type { PeerWork } from './peer-work.ts'

export type CostRunSpec = Pick<Cost, 'members'> & {
  readonly program: MemberProgram
  /** The files that a member of the program was seen to run. */
  readonly executed?: readonly string[] | undefined
  readonly protocol: ProtocolConfig
  /** Undefined among real copies. */
  readonly peerWork: PeerWork | undefined
  readonly phases: readonly CostPhaseName[]
  readonly isCounted: boolean
  readonly profiled?: CostPhaseName | undefined
  readonly seed: number
  /** The folder for the members' output. */
  readonly tracesDir: string
  readonly signal: AbortSignal
  readonly expectBytes?: UntimedTurn['expectBytes']
}

export type CostAttempt = Ending & {
  readonly offers: readonly CostOffer[]
  /** Empty unless the run reached its end. */
  readonly phases: readonly MeasuredPhase[]
}

/** Several times what a run takes on a busy machine. */
const RUN_MS_MAX = 240_000
/**
 * Go's collector and its signals for preemption run by the clock, and Python draws a new hash seed at each start. The
 * memory limit turns the collector back on before a member without one can exhaust the machine.
 */
const REPEATABLE_ENVIRONMENT = [
  'GOGC=off',
  'GOMEMLIMIT=768MiB',
  'GOMAXPROCS=1',
  'GODEBUG=asyncpreemptoff=1',
  'PYTHONHASHSEED=1',
]

const AGENT_OFFERS = [
  'instructions',
  'allocatedBytes',
  'liveBytes',
  'sentBytes',
  'updates',
] as const

/** Throws if it is interrupted, and `UserError` if not even one member could be launched. */
export async function attemptCostRun(spec: CostRunSpec): Promise<CostAttempt> {
  const { program, protocol, members, seed, signal, isCounted } = spec
  if (!isCounted || !program.isOurs || program.build === undefined) return await inCluster(spec)
  const counting = countAgent({ build: program.build, protocol, members, seed, signal })
  const conduct = { config: { nodes: 1 }, warnings: [] }
  const worked = await counting.then((phases) => ({ phases }), endedBy)
  return { ...worked, conduct, offers: AGENT_OFFERS }
}

async function inCluster(spec: CostRunSpec): Promise<CostAttempt> {
  const { program, executed = [], protocol, peerWork, seed, tracesDir } = spec
  await using scratch = await temporaryFolder()
  const callgrind = spec.isCounted ? new Callgrind(scratch.path) : undefined
  const stopped = new AbortController()
  const signal = AbortSignal.any([spec.signal, stopped.signal])
  const reports = new Reports()
  await using started = await startCluster(
    {
      program,
      protocol,
      seed,
      signal: spec.signal,
      nodes: peerWork ? 1 : INITIAL_COPIES,
      peers: peerWork?.initialPeers,
      arePeersPaced: true,
      isVirtual: true,
      // The other side may be a build of our agent that has no key.
      key: false,
      launch: {
        environment: {
          SWIMBENCH_COST: '1',
          PATH: pathWithoutShims(process.env['PATH'] ?? '', executed),
        },
        isForLastOnly: true,
        ...(callgrind && {
          prefix: ['env', ...REPEATABLE_ENVIRONMENT, ...callgrind.command(['--instr-atstart=no'])],
        }),
      },
      outputPath: join(tracesDir, OUTPUT_FILE),
    },
    {
      event: (_, event) => reports.take(event),
      ended: ({ condition }) => condition === 'died' && stopped.abort(),
    },
  )
  spec.signal.throwIfAborted()
  const { cluster } = started
  const copies = peerWork ? 1 : spec.members
  spec.expectBytes?.((readTreeRssBytes(cluster.pids) * copies) / Math.max(1, cluster.pids.length))
  const tooLong = new WorkUndone('did not finish its work', `it took over ${RUN_MS_MAX / 1000} s`)
  using _deadline = setTimeout(() => stopped.abort(tooLong), RUN_MS_MAX)
  await using profilers = new AsyncDisposableStack()
  const metered = attachMeters({ ...spec, signal }, { cluster, reports, callgrind, profilers })
  const { problem } = started.formation
  const offers = problem ? [] : offersOf(spec, metered, reports)
  const worked = problem
    ? { phases: [], breakdown: problem.message }
    : await performPhases(spec, metered).then(
        (phases) => ({ phases }),
        // Whatever fails after a member's exit is a symptom of that.
        (error: unknown) => (started.conduct().exits ? { phases: [] } : endedBy(error)),
      )
  await cluster.stop()
  spec.signal.throwIfAborted()
  const conduct = { ...started.conduct(), config: { nodes: copies } }
  return { ...worked, conduct, offers, measured: metered.measured }
}

async function performPhases(
  { peerWork, phases: names }: CostRunSpec,
  metered: MeteredCluster,
): Promise<MeasuredPhase[]> {
  const { peers } = metered.cluster
  const phases =
    peers && peerWork ? new PeerPhases(metered, peers, peerWork) : new CopyPhases(metered)
  const measured: MeasuredPhase[] = []
  await metered.meterOf(metered.measured).setCounting(true)
  for (const name of names) {
    const phase = await phases.perform(name)
    metered.signal.throwIfAborted()
    if (phase !== undefined) measured.push(phase)
  }
  const idle = measured.find(({ name }) => name === 'idle')
  return idle ? measured.map((phase) => phases.withoutRest(phase, idle)) : measured
}

/** Under Valgrind, CPU time and resident memory can come only from the copies. */
function offersOf(
  { isCounted, peerWork }: CostRunSpec,
  { measured, canPublish }: MeteredCluster,
  reports: Reports,
): CostOffer[] {
  const { values, gauges } = reports.counters.get(measured) ?? {}
  const isOffered: Record<CostOffer, boolean> = {
    instructions: isCounted,
    syscalls: isCounted,
    cpuS: !isCounted || !peerWork,
    residentBytes: !isCounted || !peerWork,
    allocations: values?.['allocations'] !== undefined,
    allocatedBytes: values?.['allocatedBytes'] !== undefined,
    liveBytes: gauges?.['liveBytes'] !== undefined,
    sentBytes: true,
    updates: canPublish,
  }
  return (Object.keys(isOffered) as CostOffer[]).filter((offer) => isOffered[offer])
}

/** Rethrows an error that is neither the member's nor an instrument's. */
function endedBy(error: unknown): Pick<CostAttempt, 'phases' | 'undone' | 'breakdown'> {
  if (error instanceof WorkUndone) return { phases: [], undone: error.failure }
  if (!(error instanceof UserError)) throw error
  return { phases: [], breakdown: error.message.split('\n')[0] }
}
