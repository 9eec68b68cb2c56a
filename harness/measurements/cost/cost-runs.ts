/** Makes cost runs of two builds side by side, and turns whatever happens in them into stored runs. */
import { join } from 'node:path'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { memoryShortage } from '../../../analysis/judgement/failures/memory-stops.ts'
import { isJudged } from '../../../analysis/metrics/cost/measures.ts'
import { COST_MEASURES, type CostPhaseName, type CostRun } from '../../../analysis/records/cost.ts'
import type { RunFailure } from '../../../analysis/records/failures.ts'
import { seedOf } from '../../experiment/trial.ts'
import { UserError } from '../../machine/errors.ts'
import type { Build } from '../building/side.ts'
import { allEnded } from '../explanation/instruments.ts'
import { countAgent } from './agent/count-agent.ts'
import type { CostCluster } from './cost-cluster.ts'
import { type MeasuredPhase, WorkUndone } from './measured-phase.ts'
import { peerWork } from './peer-work.ts'
import { ClusterFailed, runCost } from './run-cost.ts'

export type CostSide = CostRun['side']

export type CostSetup = CostCluster & {
  readonly builds: Readonly<Record<CostSide, Build>>
  /** For a build of our agent. Any other has its own. */
  readonly protocol: ProtocolConfig
  readonly phases: readonly CostPhaseName[]
  readonly seed: number
  readonly tracesDir: string
  readonly signal: AbortSignal
}

/** A stored run, and its functions and profile, which are too large to store. */
export type PerformedRun = { readonly run: CostRun; readonly phases: readonly MeasuredPhase[] }

export type RunKind = {
  readonly isCounted: boolean
  readonly profiled?: CostPhaseName | undefined
  /** Begins the names of the runs. */
  readonly label: string
}

/** Fewer peers take less memory than the buffers that a member happens to hold when it is asked. */
const MEMORY_JOINS_MIN = 100

/** Starts `count` runs of each side at once, numbered from `first`. Two runs with one number have the same seed. */
export async function performPairs(
  setup: CostSetup,
  kind: RunKind,
  first: number,
  count: number,
): Promise<PerformedRun[]> {
  const runs = Array.from({ length: count }, (_, index) => first + index).flatMap((number) => {
    // The sides take turns to start first.
    const sides: CostSide[] = number % 2 === 0 ? ['candidate', 'base'] : ['base', 'candidate']
    return sides.map((side) => performRun(setup, kind, side, number))
  })
  return await allEnded(runs)
}

export function protocolOf({ builds, protocol }: CostSetup, side: CostSide): ProtocolConfig {
  return builds[side].settings?.protocol ?? protocol
}

export async function performRun(
  setup: CostSetup,
  { isCounted, profiled, label }: RunKind,
  side: CostSide,
  number: number,
): Promise<PerformedRun> {
  const { builds, format, members, phases: wanted, signal } = setup
  const { program, executed } = builds[side]
  const name = `${label}-${side}-${number}`
  const common = {
    protocol: protocolOf(setup, side),
    members,
    seed: seedOf(setup.seed, number),
    signal,
  }
  const identity = { side, name, isCounted }
  const nodes = format ? 1 : members
  try {
    const measured =
      isCounted && program.build !== undefined && program.isOurs
        ? await countAgent({ ...common, build: program.build })
        : await runCost({
            ...common,
            program,
            executed: executed?.files.map(({ path }) => path),
            peerWork: format && peerWork(format, members),
            phases: wanted,
            isCounted,
            profiled,
            tracesDir: join(setup.tracesDir, name),
          })
    const phases = inBaseCycles(measured, setup, side)
    const exits = phases.flatMap(({ crashes = [] }) => crashes)
    const failure = {
      name: 'exit',
      run: name,
      nodes,
      exits,
      isAtStart: false,
      advice: null,
    } as const
    return {
      run: { ...identity, ...valuesOf(phases), ...(exits.length > 0 && { failure }) },
      phases,
    }
  } catch (error) {
    signal.throwIfAborted()
    const outcome = outcomeOf(error, identity, nodes)
    return { run: { ...identity, phases: {}, ...outcome }, phases: [] }
  }
}

/** If a commit changes the probe interval, a cycle remains that of the base, so that probing more often costs more. */
export function inBaseCycles(
  phases: readonly MeasuredPhase[],
  setup: CostSetup,
  side: CostSide,
): readonly MeasuredPhase[] {
  const { base, candidate } = setup.builds
  const intervalOf = (one: CostSide): number => protocolOf(setup, one).probeIntervalMs
  if (base.program.name !== candidate.program.name) return phases
  if (intervalOf('base') === intervalOf('candidate')) return phases
  const factor = intervalOf(side) / intervalOf('base')
  return phases.map((phase) =>
    phase.name === 'idle'
      ? { ...phase, work: phase.work * factor, done: (phase.done ?? 1) / factor }
      : phase,
  )
}

function valuesOf(phases: readonly MeasuredPhase[]): Pick<CostRun, 'phases' | 'done'> {
  const perWork = ({ name, totals, work }: MeasuredPhase) =>
    COST_MEASURES.flatMap((measure) => {
      const total = totals[measure]
      const isTooFew = name === 'join' && measure === 'liveBytes' && work < MEMORY_JOINS_MIN
      if (total === undefined || isTooFew || !isJudged(name, measure)) return []
      return [[measure, total / work]]
    })
  return {
    phases: Object.fromEntries(phases.map((one) => [one.name, Object.fromEntries(perWork(one))])),
    done: Object.fromEntries(
      phases.flatMap(({ name, done }) => (done === undefined ? [] : [[name, done]])),
    ),
  }
}

/** Whether an error that ended a run counts against the subject, or only spoils the run. Rethrows any other error. */
export function outcomeOf(
  error: unknown,
  { name, isCounted }: Pick<CostRun, 'name' | 'isCounted'>,
  nodes: number,
): Pick<CostRun, 'failure' | 'spoiledBy'> {
  const failure = failureOf(error, name, nodes)
  if (failure === undefined && !(error instanceof UserError)) throw error
  const shortage = failure && memoryShortage({ exits: [...failure.exits] })
  if (shortage !== undefined) return { spoiledBy: shortage }
  // Under Valgrind a member may fall behind, or meet a system call that Valgrind does not know.
  const isExcused = isCounted && !(error instanceof ClusterFailed && error.isOfCopy)
  return failure && !isExcused ? { failure } : { spoiledBy: describe(error as Error) }
}

/** Undefined unless the error is the member's doing. */
function failureOf(error: unknown, run: string, nodes: number): RunFailure | undefined {
  if (error instanceof WorkUndone) {
    const { message: symptom, detail } = error
    return {
      name: 'convergence',
      run,
      nodes,
      exits: [],
      symptom,
      detail,
      isAtStart: false,
      advice: null,
    }
  }
  if (!(error instanceof ClusterFailed)) return undefined
  const { exits, isAtStart, advice, message: detail } = error
  const common = { run, nodes, exits, isAtStart, advice }
  return exits.length > 0
    ? { name: 'exit', ...common }
    : { name: 'convergence', ...common, symptom: 'failed to converge', detail }
}

function describe(error: Error): string {
  const [reason = ''] = error.message.split('\n')
  return error instanceof WorkUndone ? `the member ${reason}` : reason
}
