/**
 * Finds the functions behind the change of one phase, from Valgrind's counts. The cost of the runtime and of libraries is
 * charged to the innermost function of the subject. A function that the commit changed comes first if a large part of
 * the change lies in it or below it.
 */
import { mean, sum } from 'simple-statistics'
import type { CostFunction, CostMeasure, CostPhaseName } from '../../records/cost.ts'
import { originOf } from '../../stacks/code-origin.ts'
import { CallGraph, type Count, instructionsOf } from '../metrics/call-graph.ts'
import {
  type Edit,
  ExecutedSource,
  firstChangedLine,
  isNamedAs,
  type SideSource,
} from '../metrics/changed-code.ts'
import type { CountedPhase } from '../metrics/counted-profile.ts'
import { namingAsIn } from '../metrics/renames.ts'
import { type CountedFunction, UNNAMED } from '../readers/parse-callgrind.ts'
import { LISTED_CHANGE } from './cost-cells.ts'

export type Sides<T> = { readonly base: T; readonly candidate: T }
/** The phase, and 1 if it got dearer or −1 if it got cheaper. */
export type Direction = { readonly phase: CostPhaseName; readonly sign: number }

type Change = { readonly name: string; readonly size: number }
/** What each function owns in each run of a side, per unit of work. */
type Owned = (name: string) => number[]

export const FUNCTIONS_MAX = 5
/** A function is named if it has at least this part of the phase's change. */
const SHARE_MIN = 0.05
/** A changed function comes first if it has this part. With less, the commit's effect lies elsewhere. */
export const CHANGED_SHARE_MIN = 0.3
/** A gain and a loss that are this close may be the same code. */
const MOVED_DIFFERENCE_MAX = 0.1

/** Go calls a function for the size class directly, if its compiler knows the size. */
const ALLOCATORS =
  /^(?:runtime\.mallocgc(?:\w+SC\d+)?|malloc|calloc|realloc|posix_memalign|operator new.*)$/

/** Go's, and the C library's, which Rust calls too. */
const SLEEPS = /^(?:time\.Sleep|(?:__)?clock_nanosleep(?:@.*)?)$/

/** A call from one of these functions to another is no further call. */
function callsOf(names: RegExp): Count {
  return ({ name, callers }) =>
    names.test(name)
      ? sum([...callers].map(([caller, calls]) => (names.test(caller) ? 0 : calls)))
      : 0
}

type Callee = NonNullable<CostFunction['callee']>

const CALL_COUNTS: Readonly<Record<Callee, Count>> = {
  kernel: ({ syscalls }) => syscalls,
  allocator: callsOf(ALLOCATORS),
  sleep: callsOf(SLEEPS),
}

/** Besides instructions, Valgrind can attribute these measures, by counting calls. */
const CALLEES: Partial<Record<CostMeasure, Callee>> = {
  syscalls: 'kernel',
  allocations: 'allocator',
  allocatedBytes: 'allocator',
  blockedS: 'sleep',
  // Each sleep costs the kernel a switch, which no count of instructions shows.
  cpuS: 'sleep',
}

export function countedFunctions(
  runs: Sides<readonly CountedPhase[]>,
  measure: CostMeasure,
  { phase, sign }: Direction,
  source?: Sides<SideSource>,
): CostFunction[] {
  const callee = CALLEES[measure]
  if (callee === undefined && measure !== 'instructions') return []
  const count = callee ? CALL_COUNTS[callee] : instructionsOf
  const base = new SideCounts(baseWithNewNames(runs, source?.base), count, source?.base)
  const candidate = new SideCounts(runs.candidate, count, source?.candidate)
  const [cheaper, dearer] = sign > 0 ? [base, candidate] : [candidate, base]
  const totalChange = dearer.total - cheaper.total
  // Larger allocations need not be more of them.
  if (totalChange < LISTED_CHANGE * cheaper.total) return []

  const functionsAmong = (owners: ReadonlySet<string>, shareMin: number): CostFunction[] => {
    const [more, fewer] = [dearer.chargeTo(owners), cheaper.chargeTo(owners)]
    const changes = [...owners].map((name) => ({
      name,
      size: mean(more(name)) - mean(fewer(name)),
    }))
    const isNew = (side: SideCounts) => (name: string) => side.find(name) === undefined
    const gains = changes.filter(
      ({ name, size }) =>
        size >= shareMin * totalChange && Math.min(...more(name)) > Math.max(...fewer(name)),
    )
    const isMove = ({ name }: Change, loss: Change): boolean =>
      isNew(cheaper)(name)
        ? isNew(dearer)(loss.name) || dearer.calls(loss.name, name) > 0
        : isNew(dearer)(loss.name) && cheaper.calls(name, loss.name) > 0
    return withoutMoved(gains, changes, isMove)
      .toSorted((a, b) => b.size - a.size)
      .map(({ name }) => {
        const [before, after] = sign > 0 ? [fewer, more] : [more, fewer]
        const described = describe(name, candidate.find(name) ? candidate : base)
        // What the base spent in the function into which a new one was inlined is not the new one's.
        const ofHost = described.isAdded && described.inlinedInto ? mean(before(name)) : 0
        return {
          ...described,
          phase,
          base: mean(before(name)) - ofHost,
          candidate: mean(after(name)) - ofHost,
          ...(callee && { unit: 'calls' as const, callee }),
        }
      })
  }
  const changed = functionsAmong(
    new Set([...base.changed, ...candidate.changed]),
    CHANGED_SHARE_MIN,
  )
  const innermost = functionsAmong(new Set([...base.innermost, ...candidate.innermost]), SHARE_MIN)
  const others = innermost.filter(({ name }) => !changed.some((one) => one.name === name))
  return [...changed, ...others].slice(0, FUNCTIONS_MAX)
}

function baseWithNewNames(
  { base, candidate }: Sides<readonly CountedPhase[]>,
  source: SideSource | undefined,
): readonly CountedPhase[] {
  if (!source?.newNames?.length) return base
  const nameOf = namingAsIn(
    candidate.flatMap(({ functions }) => functions),
    source.newNames,
  )
  const renamed = (byCaller: ReadonlyMap<string, number>): Map<string, number> =>
    new Map([...byCaller].map(([name, count]) => [nameOf(name), count]))
  return base.map(({ functions, work }) => ({
    work,
    functions: functions.map((one) => ({
      ...one,
      name: nameOf(one.name),
      callers: renamed(one.callers),
      ...(one.inclusive && { inclusive: renamed(one.inclusive) }),
    })),
  }))
}

/**
 * Leaves out the gains that are only another function's loss, because a function was renamed, inlined or no longer inlined.
 * Each loss explains one gain, and the closest pairs come first. There are few gains, so this takes linear time.
 */
function withoutMoved(
  gains: readonly Change[],
  all: readonly Change[],
  isMove: (gain: Change, loss: Change) => boolean,
): Change[] {
  const pairs = gains
    .flatMap((gain) =>
      all.flatMap((loss) => {
        const difference = Math.abs(gain.size / -loss.size - 1)
        return difference <= MOVED_DIFFERENCE_MAX && isMove(gain, loss)
          ? [{ gain, loss, difference }]
          : []
      }),
    )
    .sort((a, b) => a.difference - b.difference)
  const matched = new Set<Change>()
  for (const { gain, loss } of pairs) {
    if (!matched.has(gain) && !matched.has(loss)) matched.add(gain).add(loss)
  }
  return gains.filter((gain) => !matched.has(gain))
}

function describe(
  name: string,
  side: SideCounts,
): Pick<CostFunction, 'name' | 'file' | 'line' | 'isChanged' | 'isAdded' | 'inlinedInto'> {
  const edit = side.editIn(name)
  if (edit !== undefined)
    return {
      ...(isNamedAs(name, edit) ? { name } : { name: edit.name, inlinedInto: name }),
      ...placeOf(edit),
    }
  const { file = '', line = 0 } = side.find(name) ?? {}
  // Go places its wrappers in `<autogenerated>`.
  return file === '' || file.includes('<') ? { name } : { name, file: baseName(file), line }
}

export function placeOf(edit: Edit): Pick<CostFunction, 'file' | 'line' | 'isChanged' | 'isAdded'> {
  const place = { file: baseName(edit.path), line: firstChangedLine(edit) }
  return { ...place, isChanged: true, ...(edit.isAdded && { isAdded: true }) }
}

/** The counts of one side. */
class SideCounts {
  /** Per unit of work. */
  readonly total: number
  /** The functions with code that the commit changed. */
  readonly changed: ReadonlySet<string>
  /** The subject's functions, and those of libraries that none of them calls, such as a library's own threads. */
  readonly innermost: ReadonlySet<string>
  readonly #runs: readonly { readonly graph: CallGraph; readonly work: number }[]
  readonly #count: Count
  readonly #edits = new Map<string, Edit>()

  constructor(runs: readonly CountedPhase[], count: Count, source: SideSource | undefined) {
    const all = runs.flatMap(({ functions }) => functions)
    const executed = source && new ExecutedSource(source, all)
    this.#count = count
    this.#runs = runs.map(({ functions, work }) => ({ graph: new CallGraph(functions), work }))
    this.total = mean(runs.map(({ functions, work }) => sum(functions.map(count)) / work))
    const origin = ({ name, object }: CountedFunction) =>
      name === UNNAMED ? undefined : originOf(name, baseName(object))
    const own = all.filter((one) =>
      executed?.hasLines ? executed.isOwn(one) : origin(one) === 'own',
    )
    for (const counted of own) {
      const edit = executed?.editIn(counted)
      if (edit !== undefined) this.#edits.set(counted.name, edit)
    }
    const ownNames = own.map(({ name }) => name)
    const reached = new CallGraph(all).reachedFrom(ownNames)
    const unreached = all.filter((one) => !reached.has(one.name) && origin(one) !== 'stdlib')
    this.changed = new Set(this.#edits.keys())
    this.innermost = new Set([...ownNames, ...unreached.map(({ name }) => name)])
  }

  find(name: string): CountedFunction | undefined {
    return this.#runs.flatMap(({ graph }) => graph.find(name) ?? [])[0]
  }

  editIn(name: string): Edit | undefined {
    return this.#edits.get(name)
  }

  calls(caller: string, callee: string): number {
    return sum(this.#runs.map(({ graph }) => graph.calls(caller, callee)))
  }

  chargeTo(owners: ReadonlySet<string>): Owned {
    const charged = this.#runs.map(({ graph, work }) => ({
      owned: graph.charge(this.#count, (name) => owners.has(name)).owned,
      work,
    }))
    return (name) => charged.map(({ owned, work }) => (owned.get(name) ?? 0) / work)
  }
}

/** Each commit is built in a folder of its own. */
export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}
