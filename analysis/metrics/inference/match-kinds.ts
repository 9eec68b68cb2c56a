/**
 * Finds the same kind of request in different runs. A kind is known by its name, its sizes and its rate. A commit may change any
 * two of them, and may give one kind the number that another had.
 */
import { plainQuantity, type Quantity } from '../../records/quantity.ts'
import type { Exchange, RequestKind } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { SIZE_STEP_MAX } from './message-fields.ts'

type WithKinds = Pick<RunRecord, 'requestKinds'>
type Kind = Pick<Exchange, 'count'> &
  Partial<Pick<RequestKind, 'name' | 'transport' | 'requestBytes' | 'replyBytes'>>
type KindMetric = Quantity & { readonly of: (run: WithKinds) => number | null }

/** Sizes or rates are alike within this ratio. */
const ALIKE = 1.25
/** Kinds that are alike in both are listed in the order of their types. Their counts differ by less than this by chance. */
const ORDER_WEIGHT = 0.1
const NAME_WEIGHT = 0.3

/** Whether two sizes may be those of one kind of message. */
export function isAbout(bytes: number, otherBytes: number): boolean {
  const [smaller, larger] = [Math.min(bytes, otherBytes), Math.max(bytes, otherBytes)]
  return larger <= Math.max(smaller + SIZE_STEP_MAX, ALIKE * smaller)
}

/** The kinds of a typical run. Others may have had too few requests of a rare kind, or an episode of another. */
export function usualKinds(runs: readonly WithKinds[]): readonly RequestKind[] {
  const lists = runs.flatMap(({ requestKinds }) => (requestKinds ? [requestKinds] : []))
  return lists.sort((a, b) => a.length - b.length)[lists.length >> 1] ?? []
}

/** The run's counterpart of each of the `usual` kinds. The closest two are matched first. */
export function matchKinds<One extends Kind>(
  usual: readonly Kind[],
  kinds: readonly One[] = [],
): (One | undefined)[] {
  const candidates = usual.flatMap((known, at) =>
    kinds.flatMap((kind, position) => {
      const apart = (field: 'requestBytes' | 'replyBytes' | 'count'): number =>
        Math.abs(Math.log(((kind[field] ?? 0) + 1) / ((known[field] ?? 0) + 1)))
      const [size, rate] = [(apart('requestBytes') + apart('replyBytes')) / 2, apart('count')]
      if (kind.name !== undefined && kind.name === known.name)
        return { at, kind, distance: Math.min(2 * size + rate, 2 * NAME_WEIGHT) }
      if (kind.transport !== known.transport || Math.min(size, rate) > Math.log(ALIKE)) return []
      const order = at === position ? 0 : ORDER_WEIGHT
      return { at, kind, distance: 2 * size + rate + order + NAME_WEIGHT }
    }),
  )
  const matched: (One | undefined)[] = usual.map(() => undefined)
  for (const { at, kind } of candidates.sort((a, b) => a.distance - b.distance))
    if (!matched.includes(kind)) matched[at] ??= kind
  return matched
}

/** The median response time of each of the `usual` kinds beside that of the RTT. The id is its place among those. */
export function otherKindMetrics(usual: readonly RequestKind[] = []): KindMetric[] {
  return [...usual.keys()].slice(1).map((at) => ({
    ...plainQuantity(`requestKinds.${at}.p50`),
    title: `requests of ${kindName(usual, at)}`,
    unit: 'seconds',
    of: (run) => matchKinds(usual, run.requestKinds)[at]?.p50 ?? null,
  }))
}

/** Up to version 0.16.0 a kind has no name, and is called `32 B over UDP`. Those of one size are numbered. */
export function kindName(kinds: readonly RequestKind[], at: number): string {
  const names = kinds.map(
    (one) => one.name ?? `${one.requestBytes} B over ${one.transport.toUpperCase()}`,
  )
  const name = names[at] ?? ''
  return names.indexOf(name) === names.lastIndexOf(name) ? name : `${name}, kind ${at + 1}`
}
