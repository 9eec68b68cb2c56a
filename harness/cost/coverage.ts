/** Finds out which changed statements ran in the phases, which only at start-up, and which are not in the member at all. */
import { readFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { isUnreached } from '../../analysis/cost/judgement/describe-coverage.ts'
import {
  bareName,
  type Edit,
  ExecutedSource,
  isCompiledSource,
  isManifest,
} from '../../analysis/cost/metrics/changed-code.ts'
import type { CountedFunction } from '../../analysis/cost/readers/parse-callgrind.ts'
import { relatePrograms } from '../../analysis/metrics/program-relation.ts'
import type { ChangedFunction } from '../../analysis/records/cost.ts'
import { UserError } from '../machine/errors.ts'
import { allEnded } from '../machine/wait.ts'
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
import { sharedFeaturesOf } from './second-profile.ts'

type Executed = Record<SideName, CountedFunction[]>

/** A member starts in the same way in any cluster. */
const START_UP_MEMBERS = 20
/** Enough for gossip to fill its datagrams. */
const SCOUT_MEMBERS = 100
/** The words for giving something up, and the shortening of a Go slice. */
const RELEASES =
  /delete|remove|evict|prune|purge|expire|reap|clear|trunc|retain|drain|drop|pop|shift|splice|free|=[\w.]+\[.*:/i

export class Coverage {
  readonly #setup: CostSetup
  readonly #file: CostFile
  readonly #atStartUp: Executed = { base: [], candidate: [] }
  /** What the small run with optional features has executed. It is never compared. */
  readonly #scouted: Executed = { base: [], candidate: [] }
  #hasScoutFailed = false
  #isTraced = false
  /** Our agent's counts have no lines, so a replay of its own finds them. */
  #ofAgent: Executed | undefined

  constructor(setup: CostSetup, file: CostFile) {
    this.#setup = setup
    this.#file = file
  }

  /**
   * Call it after the first rounds. Changed code that has not run in them is looked for in the member's start, and in a small
   * run with optional features. A second call does nothing.
   */
  async trace(): Promise<void> {
    const { source, builds, signal, isSerial } = this.#setup
    const isCounted = this.#file.measurement.uncountedBecause === undefined
    if (source === undefined || !isCounted || signal.aborted || this.#isTraced) return
    this.#isTraced = true
    const changed = await this.changed()
    // Only the base can show whether a removed statement is reached.
    const hasRemovals = source.candidate.edits.some(({ removals = [] }, index) => {
      const one = changed?.[index]
      return removals.length > 0 && (one === undefined || hasMissedWork(one))
    })
    const sides = hasRemovals ? SIDES : (['candidate'] as const)
    if (builds.candidate.program.isOurs) return await this.#traceAgent(sides)
    const missed = changed?.filter(hasMissedWork) ?? []
    const features = sharedFeaturesOf(builds.base.program, builds.candidate.program)
    const searches: (() => Promise<void>)[] = []
    if (missed.length > 0) searches.push(() => this.#traceStartUp(sides, undefined))
    if (features && missed.some(isUnreached))
      searches.push(() => this.#traceStartUp(sides, features))
    if (missed.length > 0 && features && !this.#hasUntracedChanges())
      searches.push(() => this.#scout(sides, features))
    if (isSerial) for (const search of searches) await search()
    else await allEnded(searches.map((search) => search()))
  }

  /** Whether counting with optional features can measure more of the commit. Call it after `trace`. */
  async needsFeatures(): Promise<boolean> {
    const { source, builds } = this.#setup
    const inPhases = this.#counted()
    const { programs } = relatePrograms(builds.base.executed, builds.candidate.executed)
    if (source === undefined || inPhases === undefined || programs !== 'different') return false
    if (this.#hasUntracedChanges() || this.#hasScoutFailed) return true
    const changedIn = (...all: Executed[]): ChangedFunction[] | undefined => {
      const { base, candidate } = executedIn(source, ...all)
      return candidate.changed(base)
    }
    const measured = changedIn(inPhases)
    return (
      measured === undefined || !isDeepStrictEqual(measured, changedIn(inPhases, this.#scouted))
    )
  }

  /**
   * Whether the commit may remove the eviction from a cache, which the base did not reach because it was not full yet. Such a
   * statement is in a function that runs, or in one that exists to release something.
   */
  async mayLackEviction(): Promise<boolean> {
    const { source } = this.#setup
    const [changed, inPhases] = [await this.changed(), this.#ofAgent ?? this.#counted()]
    if (changed === undefined || source === undefined || inPhases === undefined) return true
    const { candidate } = executedIn(source, inPhases)
    return source.candidate.edits.some((edit, index) => {
      const one = changed[index] as ChangedFunction
      if (!edit.removals?.length || one.because === 'absent' || !hasMissedWork(one)) return false
      const before = source.base.edits.find(({ name }) => name === edit.name)
      const removed = before?.editedLines.map((line) => before.lines[line - before.firstLine]) ?? []
      return (
        one.ran || candidate.hasEntered(edit) || RELEASES.test([edit.name, ...removed].join(' '))
      )
    })
  }

  /** Counts cannot show where a changed constant is used. A new version of a dependency alone gives no reason to look further. */
  #hasUntracedChanges(): boolean {
    const { source, builds } = this.#setup
    const { otherChanges = [] } = source?.candidate ?? {}
    // A built-in library is built without its own scripts.
    return otherChanges.some((path) =>
      builds.candidate.program.isBuiltIn ? isCompiledSource(path) : !isManifest(path),
    )
  }

  /** Undefined if it cannot be known what ran. */
  async changed(): Promise<ChangedFunction[] | undefined> {
    const { source } = this.#setup
    const inPhases = this.#ofAgent ?? this.#counted()
    if (source === undefined || inPhases === undefined || inPhases.candidate.length === 0)
      return undefined
    const { base, candidate } = executedIn(source, inPhases)
    const { base: wholeBase, candidate: whole } = executedIn(source, inPhases, this.#atStartUp)
    const [measured, withStartUp] = [candidate.changed(base), whole.changed(wholeBase)]
    if (measured === undefined) return undefined
    const lacks =
      measured.every(({ ran }) => ran) || this.#ofAgent
        ? () => false
        : await absenceIn(candidate, inPhases.candidate)
    const changed = source.candidate.edits.map((edit, index): ChangedFunction => {
      const one = measured[index] as ChangedFunction
      if (one.ran) return withStartUp?.[index] ?? one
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
      if (one.run.failure === undefined) return
      if (features) this.#hasScoutFailed = true
      else await this.#file.explainingRuns.add(one)
    }
    await performRuns({ ...setup, members, features, phases: [] }, [kind], { performed: [], add })
  }

  /** If this run fails, the second profile finds out whose fault that is. */
  async #scout(sides: readonly SideName[], features: Features): Promise<void> {
    const setup = continuing(this.#setup, this.#file.measurement)
    const members = Math.min(setup.members, SCOUT_MEMBERS)
    const kind = { label: 'coverage', isCounted: true, numbers: [1], sides }
    const add = (one: PerformedRun): void => {
      this.#scouted[one.run.side].push(...functionsIn(one))
      if (one.run.failure ?? one.run.undecided ?? one.run.spoiledBy) this.#hasScoutFailed = true
    }
    await performRuns({ ...setup, members, features }, [kind], { performed: [], add })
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

/** Whether the function has a changed statement that did not run, and that a healthy member could reach. */
function hasMissedWork(changed: ChangedFunction): boolean {
  return !changed.lacksOnlyErrors && (isUnreached(changed) || changed.unreachedLines !== undefined)
}

function executedIn(
  source: NonNullable<CostSetup['source']>,
  ...all: Executed[]
): Record<SideName, ExecutedSource> {
  const of = (side: SideName) =>
    new ExecutedSource(
      source[side],
      all.flatMap((one) => one[side]),
    )
  return { base: of('base'), candidate: of('candidate') }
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
