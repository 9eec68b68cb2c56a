/** Which runs can be held against each other: those that were made under the same circumstances. */
import type { Circumstances } from '../../records/comparison.ts'

export type Difference = {
  /** As in `Circumstances`. */
  readonly key: string
  /** Null if the run did not record the value. */
  readonly here: Circumstances[string] | null
  readonly there: Circumstances[string] | null
}

/**
 * Groups runs by their conditions, preserving order. An older run that lacks a newer setting joins the group it
 * does not contradict. If several groups fit, it stays with the runs that also lack the setting.
 */
export function groupComparable<R extends { readonly circumstances: Circumstances }>(
  runs: readonly R[],
): R[][] {
  const groups: { key: string; known: Circumstances; runs: R[] }[] = []
  const sizeOf = ({ circumstances }: R) => Object.keys(circumstances).length
  // Those that say most come first, so that the groups exist when those that say less look for theirs.
  const fullestFirst = [...runs].sort((a, b) => sizeOf(b) - sizeOf(a))
  for (const run of fullestFirst) {
    const known = run.circumstances
    const key = JSON.stringify(Object.entries(known).sort())
    const agreeing = groups.filter((group) => contradictions(group.known, known).length === 0)
    const group = groups.find((one) => one.key === key) ?? agreeing[0]
    if (group === undefined || (group.key !== key && agreeing.length > 1)) {
      groups.push({ key, known, runs: [run] })
    } else {
      group.runs.push(run)
      group.known = { ...group.known, ...known }
    }
  }
  const place = new Map(runs.map((run, index) => [run, index]))
  const placeOf = (run: R) => place.get(run) ?? 0
  return groups.map((group) => group.runs.sort((a, b) => placeOf(a) - placeOf(b)))
}

/** The conditions that differ between two runs. */
export function differences(here: Circumstances, there: Circumstances): Difference[] {
  return Object.keys({ ...here, ...there })
    .map((key) => ({ key, here: here[key] ?? null, there: there[key] ?? null }))
    .filter((difference) => difference.here !== difference.there)
}

/** Like `differences`, but ignores values that only one run recorded. */
export function contradictions(here: Circumstances, there: Circumstances): Difference[] {
  return differences(here, there).filter((each) => each.here !== null && each.there !== null)
}
