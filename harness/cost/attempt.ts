/** One attempt at a cost run: starts a cluster around one measured member, and takes it through the phases. */

import { join } from 'node:path'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { CostRunOutcome } from '../../analysis/cost/judgement/cost-failures.ts'
import { BYTE_PRICES } from '../../analysis/cost/metrics/measures.ts'
import { isGoProgram } from '../../analysis/cost/metrics/own-work.ts'
import type { Cost, CostPhaseName, Measurable } from '../../analysis/records/cost.ts'
import type { Symbols } from '../../analysis/stacks/source-position.ts'
import { OUTPUT_FILE } from '../cluster/processes/member-output.ts'
import { completeRecipe } from '../cluster/recipe/choose-network.ts'
import { settleRecipe } from '../cluster/recipe/prove-recipe.ts'
import { startTrialCluster } from '../cluster/trial-cluster.ts'
import { UserError } from '../machine/errors.ts'
import { temporaryFolder } from '../machine/files/temporary-folder.ts'
import { readTreeRssBytes } from '../machine/process-sampler.ts'
import { pathWithoutShims } from '../machine/shims.ts'
import { viewAround } from '../machine/views/view.ts'
import type { UntimedTurn } from '../measurements/experiment/untimed.ts'
import { peersPlan } from '../peers/peers-plan.ts'
import { valgrindProfiler } from '../profiles/memory/native-heap.ts'
import { goSymbols } from '../profiles/symbols/go-table.ts'
import type { Features } from '../subjects/adapter.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { sampleCommand } from '../subjects/sample-command.ts'
import { countAgent, soakAgent } from './agent/count-agent.ts'
import { Callgrind } from './callgrind.ts'
import { CopyPhases, INITIAL_COPIES } from './copy-phases.ts'
import { type MeasuredPhase, WorkUndone } from './measured-phase.ts'
import { attachMeters, type MeteredCluster, Reports } from './metered-cluster.ts'
import { PeerPhases } from './peer-phases.ts'
import type { PeerWork } from './peer-work.ts'
import { environmentFor, hasMemoryProfiles, type Profiled } from './profile-phase.ts'
import { type Soak, soakPhases } from './soak.ts'

export type CostRunSpec = Pick<Cost, 'members'> & {
  readonly program: MemberProgram
  /** The files that a member of the program was seen to run. */
  readonly executed?: readonly string[] | undefined
  readonly protocol: ProtocolConfig
  /** Undefined among real copies. */
  readonly peerWork: PeerWork | undefined
  readonly phases: readonly CostPhaseName[]
  readonly isCounted: boolean
  /** The kernel counts the traffic of a namespace, so on loopback that of one member is unknown. */
  readonly isOnLoopback?: boolean
  /** Whether one of our member programs may stop its timers among scripted peers. */
  readonly stopsTimers?: boolean | undefined
  /** Set in the second profile. */
  readonly features?: Features | undefined
  readonly profiled?: Profiled | undefined
  /** Set if the run is a soak, which has no ordinary phases. */
  readonly soak?: Soak | undefined
  /** Set if only the member's start is counted. Its functions are those of a `join` without values. */
  readonly countsStartUp?: boolean | undefined
  /** Among copies: gives up soon if the members have stopped learning of each other. */
  readonly endsWhenStalled?: boolean | undefined
  readonly seed: number
  /** The folder for the members' output. */
  readonly tracesDir: string
  readonly signal: AbortSignal
  readonly expectBytes?: UntimedTurn['expectBytes']
  readonly advance?: UntimedTurn['advance']
}

export type CostAttempt = CostRunOutcome & {
  readonly offers: readonly Measurable[]
  readonly hasStoppedTimers?: boolean
  readonly bytePrice?: number | undefined
  /** Set if the member ran under Valgrind's heap profiler. */
  readonly isWeighed?: boolean
  /** What Valgrind wrote about a problem. */
  readonly valgrindSaid?: string | undefined
  /** The phase in which the member left work undone. */
  readonly undoneIn?: CostPhaseName
  /** The phases before that one. Empty if the run ended early for another reason. */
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

/** In Go, only the addresses of the instructions tell their functions. */
const CALLGRIND_OPTIONS = ['--dump-instr=yes', '--separate-recs=1']

const AGENT_OFFERS = [
  'instructions',
  'allocatedBytes',
  'liveBytes',
  'sentBytes',
  'updates',
] as const

/** All runs of a build execute the same addresses, and looking those up is much of the cost of reading a dump. */
const symbolsByProgram = new WeakMap<MemberProgram, Symbols>()

/** Throws if it is interrupted, and `UserError` if not even one member could be launched. */
export async function attemptCostRun(spec: CostRunSpec): Promise<CostAttempt> {
  const { program, protocol, members, seed, signal, isCounted, soak } = spec
  if (!isCounted || !program.isOurs || program.build === undefined) return await inCluster(spec)
  const work = { build: program.build, protocol, members, seed, signal }
  const counting = soak
    ? soakAgent(work, soak, spec.profiled !== undefined)
    : countAgent(work, spec.advance)
  const conduct = { config: { nodes: 1 }, warnings: [] }
  const worked = await counting.then((phases) => ({ phases }), endedBy)
  return { ...worked, conduct, offers: AGENT_OFFERS, bytePrice: BYTE_PRICES.v8 }
}

async function inCluster(spec: CostRunSpec): Promise<CostAttempt> {
  const { program, executed = [], protocol, peerWork, seed, tracesDir } = spec
  await using scratch = await temporaryFolder()
  const callgrind = spec.isCounted ? new Callgrind(scratch.path, symbolsOf(spec)) : undefined
  const instrumentation = `--instr-atstart=${spec.countsStartUp ? 'yes' : 'no'}`
  const isWeighed = Boolean(spec.soak && spec.profiled) && !hasMemoryProfiles(program, protocol)
  const stopped = new AbortController()
  const signal = AbortSignal.any([spec.signal, stopped.signal])
  const reports = new Reports()
  const network = spec.isOnLoopback ? 'loopback' : 'virtual'
  const needs = { nodes: 1, network, hasOnePort: peerWork !== undefined } as const
  await settleRecipe({ program, protocol, needs, signal: spec.signal })
  await using started = await startTrialCluster(
    {
      program,
      protocol,
      seed,
      signal: spec.signal,
      nodes: peerWork ? 1 : INITIAL_COPIES,
      peers: peersPlan(peerWork?.initialPeers, true),
      recipe: await completeRecipe({ ...needs, program }),
      // The other side may be a build of our agent that has no key.
      key: false,
      features: spec.features,
      launch: {
        environment: {
          ...(spec.profiled && !isWeighed && environmentFor(spec.profiled)),
          SWIMBENCH_COST: '1',
          ...(peerWork && spec.stopsTimers && { SWIMBENCH_LOCK_STEP: '1' }),
          // On a busy machine, Go's idle threads would wait for a CPU, and hide a goroutine that sleeps.
          ...(peerWork && { GOMAXPROCS: '1' }),
          PATH: pathWithoutShims(process.env['PATH'] ?? '', executed),
        },
        isForLastOnly: true,
        ...(callgrind && {
          prefix: [
            'env',
            ...REPEATABLE_ENVIRONMENT,
            ...callgrind.command([instrumentation, ...CALLGRIND_OPTIONS]),
          ],
        }),
        ...(isWeighed && (await valgrindProfiler(scratch.path)).launch),
      },
      outputPath: join(tracesDir, OUTPUT_FILE),
    },
    {
      event: (_, event) => reports.take(event),
      ended: ({ condition }) => condition === 'died' && stopped.abort(),
    },
  )
  const { cluster } = started
  const copies = peerWork ? 1 : spec.members
  spec.expectBytes?.((readTreeRssBytes(cluster.pids) * copies) / Math.max(1, cluster.pids.length))
  const tooLong = new WorkUndone('did not finish its work', `it took over ${RUN_MS_MAX / 1000} s`)
  using _deadline = setTimeout(() => stopped.abort(tooLong), RUN_MS_MAX)
  await using profilers = new AsyncDisposableStack()
  const metered = attachMeters(
    { ...spec, signal },
    {
      cluster,
      network: started.network,
      reports,
      callgrind,
      profilers,
      massifFolder: isWeighed ? scratch.path : undefined,
    },
  )
  const { problem } = started.formation
  const offers = problem ? [] : offersOf(spec, metered, reports)
  const worked = problem
    ? { phases: [], breakdown: problem.message }
    : await performPhases(spec, metered, () => started.conduct().exits !== undefined)
  const hasStoppedTimers = !problem && metered.meterOf(metered.measured).hasStoppedTimers
  // Callgrind can fail an assertion when we stop a Go member, and that explains nothing about the run.
  const valgrindSaid = await callgrind?.complaint()
  const conduct = { ...(await started.finish()), config: { nodes: copies } }
  spec.signal.throwIfAborted()
  const isGo = worked.phases.some(({ functions = [] }) => isGoProgram(functions))
  const traits = { hasStoppedTimers, isWeighed, bytePrice: isGo ? BYTE_PRICES.go : undefined }
  return { ...worked, ...traits, conduct, offers, measured: metered.measured, valgrindSaid }
}

function symbolsOf({ program, protocol }: CostRunSpec): Symbols {
  const symbols =
    symbolsByProgram.get(program) ?? goSymbols(viewAround(sampleCommand(program, protocol).cwd))
  symbolsByProgram.set(program, symbols)
  return symbols
}

async function performPhases(
  { peerWork, phases: names, profiled, soak, countsStartUp, endsWhenStalled, advance }: CostRunSpec,
  metered: MeteredCluster,
  hasExits: () => boolean,
): Promise<Pick<CostAttempt, 'phases' | 'undone' | 'undoneIn' | 'breakdown'>> {
  const { peers } = metered.cluster
  const phases =
    peers && peerWork
      ? new PeerPhases(metered, peers, peerWork)
      : new CopyPhases(metered, endsWhenStalled)
  const measured: MeasuredPhase[] = []
  const finished = (): MeasuredPhase[] => {
    const idle = measured.find(({ name }) => name === 'idle')
    return idle ? measured.map((phase) => phases.withoutRest(phase, idle)) : measured
  }
  let current: CostPhaseName = 'join'
  try {
    const meter = metered.meterOf(metered.measured)
    if (countsStartUp) {
      await meter.untilAsleep()
      return {
        phases: [{ name: 'join', work: 1, totals: {}, functions: (await meter.end()).functions }],
      }
    }
    if (soak !== undefined) return { phases: await soakPhases(soak, phases, metered, advance) }
    await meter.startCounting()
    for (current of names) {
      const phase = await phases.perform(current)
      metered.signal.throwIfAborted()
      // The start takes about as long as two phases.
      advance?.((names.indexOf(current) + 3) / (names.length + 2))
      if (phase !== undefined) measured.push(profiled ? phase : await phases.confirmLeaks(phase))
    }
    return { phases: finished() }
  } catch (error) {
    // Whatever fails after a member's exit is a symptom of that.
    if (hasExits()) return { phases: [] }
    const ending = endedBy(error)
    return ending.undone && !soak ? { ...ending, undoneIn: current, phases: finished() } : ending
  }
}

/** Under Valgrind, CPU time, memory and leaks can come only from the copies. */
function offersOf(
  { isCounted, peerWork, isOnLoopback }: CostRunSpec,
  { measured, canPublish }: MeteredCluster,
  reports: Reports,
): Measurable[] {
  const { values, gauges } = reports.counters.get(measured) ?? {}
  const isOffered: Record<Measurable, boolean> = {
    instructions: isCounted,
    syscalls: isCounted,
    cpuS: !isCounted || !peerWork,
    residentBytes: !isCounted || !peerWork,
    blockedS: !isCounted && peerWork !== undefined,
    goroutines: (!isCounted || !peerWork) && gauges?.['goroutines'] !== undefined,
    threads: !isCounted || !peerWork,
    descriptors: !isCounted || !peerWork,
    allocations: values?.['allocations'] !== undefined,
    allocatedBytes: values?.['allocatedBytes'] !== undefined,
    liveBytes: (!isCounted || !peerWork) && gauges?.['liveBytes'] !== undefined,
    sentBytes: !isOnLoopback,
    // A soak is evidence of its own.
    leakedBytes: false,
    updates: canPublish,
  }
  return (Object.keys(isOffered) as Measurable[]).filter((offer) => isOffered[offer])
}

/** Rethrows an error that is neither the member's nor an instrument's. */
function endedBy(error: unknown): Pick<CostAttempt, 'phases' | 'undone' | 'breakdown'> {
  if (error instanceof WorkUndone) return { phases: [], undone: error.failure }
  if (!(error instanceof UserError)) throw error
  return { phases: [], breakdown: error.message.split('\n')[0] }
}
