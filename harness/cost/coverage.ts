/** Finds out which changed statements ran in the phases, which only at start-up, and which are not in the member at all. */
import { readFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { isUnreached } from '../../analysis/cost/judgement/describe-coverage.ts'
import { bareName, type Edit, ExecutedSource } from '../../analysis/cost/metrics/changed-code.ts'
import type { CountedFunction } from '../../analysis/cost/readers/parse-callgrind.ts'
import type { ChangedFunction } from '../../analysis/records/cost.ts'
import { UserError } from '../machine/errors.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import type { Features } from '../subjects/adapter.ts'
import { coverAgent } from './agent/cover-agent.ts'
import type { CostFile } from './cost-store.ts'
import {
  type CostSetup,
  continuing,
  type PerformedRun,
  performRuns,
  protocolOf,
} from './cost-trials.ts'

import { WorkUndone } from './measured-phase.ts'

type Executed = Record<SideName, CountedFunction[]>

/** A member starts in the same way in any cluster. */
const START_UP_MEMBERS = 20

export class Coverage {
  readonly #setup: CostSetup
  readonly #file: CostFile
  readonly #atStartUp: Executed = { base: [], candidate: [] }
  /** Our agent's counts have no lines, so a replay of its own finds them. */
  #ofAgent: Executed | undefined

  constructor(setup: CostSetup, file: CostFile) {
    this.#setup = setup
    this.#file = file
  }

  /** Call it after the runs of a profile. If changed code has not run in them, it is looked for in the member's start. */
  async trace(features?: Features): Promise<void> {
    const { source, builds, signal } = this.#setup
    if (
      source === undefined ||
      this.#file.measurement.uncountedBecause !== undefined ||
      signal.aborted
    )
      return
    const hasRemovals = source.candidate.edits.some(({ removals = [] }) => removals.length > 0)
    const sides = hasRemovals ? SIDES : (['candidate'] as const)
    if (builds.candidate.program.isOurs) await this.#traceAgent(sides)
    else if ((await this.changed())?.some(isUnreached)) await this.#traceStartUp(sides, features)
  }

  /** Undefined if it cannot be known what ran. */
  async changed(): Promise<ChangedFunction[] | undefined> {
    const { source } = this.#setup
    const inPhases = this.#ofAgent ?? this.#counted()
    if (source === undefined || inPhases === undefined || inPhases.candidate.length === 0)
      return undefined
    const executedIn = (...all: Executed[]): ExecutedSource[] =>
      SIDES.map(
        (side) =>
          new ExecutedSource(
            source[side],
            all.flatMap((one) => one[side]),
          ),
      )
    const [base, candidate] = executedIn(inPhases) as [ExecutedSource, ExecutedSource]
    const [wholeBase, whole] = executedIn(inPhases, this.#atStartUp) as [
      ExecutedSource,
      ExecutedSource,
    ]
    const [measured, withStartUp] = [candidate.changed(base), whole.changed(wholeBase)]
    if (measured === undefined) return undefined
    const lacks =
      measured.every(({ ran }) => ran) || this.#ofAgent
        ? () => false
        : await absenceIn(candidate, inPhases.candidate)
    const changed = source.candidate.edits.map((edit, index): ChangedFunction => {
      const one = measured[index] as ChangedFunction
      if (one.ran) return one
      if (withStartUp?.[index]?.ran) return { ...one, because: 'start-up' }
      if (this.#ofAgent && !whole.paths.includes(edit.path)) return { ...one, because: 'unloaded' }
      return lacks(edit) ? { ...one, because: 'absent' } : one
    })
    const unloaded = (this.#ofAgent ? (source.candidate.otherChanges ?? []) : []).filter(
      (path) =>
        path.startsWith('agent/') &&
        source.candidate.paths.has(path) &&
        !whole.paths.includes(path) &&
        !changed.some(({ file }) => file === path),
    )
    return [
      ...changed,
      ...unloaded.map((file) => ({
        name: 'its top level',
        file,
        line: 1,
        ran: false,
        because: 'unloaded' as const,
      })),
    ]
  }

  #counted(): Executed | undefined {
    const { measurement, runs, secondRuns } = this.#file
    if (measurement.uncountedBecause !== undefined) return undefined
    const ofSecond =
      measurement.secondProfile?.abandonedBecause === undefined ? secondRuns.performed : []
    const functionsOf = (side: SideName): CountedFunction[] => {
      const counted = [...runs.performed, ...ofSecond].filter(
        ({ run }) => run.side === side && run.isCounted && Object.keys(run.phases).length > 0,
      )
      // The counts of a resumed measurement may have been deleted with its traces.
      return counted.every(({ phases }) => phases.length > 0) ? counted.flatMap(functionsIn) : []
    }
    return { base: functionsOf('base'), candidate: functionsOf('candidate') }
  }

  /** Only a failure of such a run is stored. */
  async #traceStartUp(sides: readonly SideName[], features: Features | undefined): Promise<void> {
    const setup = continuing(this.#setup, this.#file.measurement)
    const members = Math.min(setup.members, START_UP_MEMBERS)
    const kind = { label: 'start-up', isCounted: true, countsStartUp: true, numbers: [1], sides }
    const add = async (one: PerformedRun): Promise<void> => {
      this.#atStartUp[one.run.side].push(...functionsIn(one))
      if (one.run.failure !== undefined) await this.#file.explainingRuns.add(one)
    }
    await performRuns({ ...setup, members, features, phases: [] }, [kind], { performed: [], add })
  }

  async #traceAgent(sides: readonly SideName[]): Promise<void> {
    const { builds, members, seed, signal } = this.#setup
    const inPhases: Executed = { base: [], candidate: [] }
    try {
      for (const side of sides) {
        const [build = '', protocol] = [builds[side].program.build, protocolOf(this.#setup, side)]
        const covered = await coverAgent({ build, protocol, members, seed, signal })
        inPhases[side] = covered.inPhases
        this.#atStartUp[side] = covered.atStartUp
      }
      this.#ofAgent = inPhases
    } catch (error) {
      // The counted runs have the same work, and report why it fails.
      if (!(error instanceof UserError || error instanceof WorkUndone || signal.aborted))
        throw error
    }
  }
}

function functionsIn({ phases }: PerformedRun): CountedFunction[] {
  return phases.flatMap((phase) => phase.functions ?? [])
}

/**
 * A program with line numbers has the name of each of its files and functions, even of inlined ones, so a name that is nowhere
 * in its bytes is not in it. Compressed debug information hides names. Then some that ran are missing too, and nothing is absent.
 */
async function absenceIn(
  executed: ExecutedSource,
  functions: readonly CountedFunction[],
): Promise<(edit: Edit) => boolean> {
  const objects = new Set(
    functions.filter((one) => executed.isOwn(one)).map(({ object }) => object),
  )
  const programs = await Promise.all(
    [...objects].map((path) => readFile(path).catch(() => undefined)),
  )
  const has = (text: string): boolean => programs.some((bytes) => bytes?.includes(text))
  // Only Go stores whole paths.
  const hasFile = (path: string): boolean =>
    has(path.endsWith('.go') ? executed.root + path : basename(path))
  if (programs.length === 0 || programs.includes(undefined) || !executed.paths.every(hasFile))
    return () => false
  // A closure in a variable, a macro and an operator have other names in the program.
  const isNamed = ({ name, lines }: Edit): boolean =>
    !lines[0]?.startsWith('var') && /^(?!.*operator).*\w$/.test(name)
  return (edit) => !hasFile(edit.path) || (isNamed(edit) && !has(bareName(edit.name)))
}
