/** Holds the candidate to its base's table of exchanges, as rows of the comparison. What merely differs between the tables is a note. */
import { mean, median } from 'simple-statistics'
import { formatNumber, listed } from '../../formatting/format.ts'
import { linksIn, starIn } from '../../metrics/detection/member-links.ts'
import { isAbout, matchKinds } from '../../metrics/inference/match-kinds.ts'
import { countOf, summed } from '../../metrics/latency/request-counts.ts'
import type { Row } from '../../records/comparison.ts'
import type { Exchange } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { attribute } from '../failures/attribute.ts'
import { timedReplyRow, untimedReplyRow } from './held-replies.ts'
import { heldRow, onEachSide, type Sides, Z_MIN } from './share-row.ts'

type Runs = Sides<readonly RunRecord[]>
/** One exchange of the base or of the candidate, and its counterpart in each run. */
type Counterparts = Sides<readonly (Exchange | undefined)[]> & { readonly kind: Exchange }

/** A lower ratio of two rates is far fewer. A doubled interval is below it, and the scatter of short runs above. */
const RATE_RATIO_MIN = 0.6
/** With so many probes for each member, even random targets leave hardly any member below the share of an even split. */
const COVERAGE = { probesMin: 5, shareMin: 0.1 }

/** What the timed exchange must keep: the id and the name of its row, the headline if it falls, and its share in one run. */
// biome-ignore format: one row per line
const HABITS: readonly (readonly [string, string, string, (run: RunRecord) => number | undefined])[] = [
  ['echoed', 'Replies that echo', "the candidate's replies no longer echo their requests", echoIn],
  ['probed', 'Members probed', 'some members of the candidate are no longer probed', (run) => coverageIn(run, 'to')],
  ['probing', 'Members that probe', 'some members of the candidate no longer probe', (run) => coverageIn(run, 'from')],
  ['meshed', 'Members outside a star', "the candidate's members form a star, unlike the base's", meshIn],
]

export function heldRows(runs: Runs): Row[] {
  if (isDisturbed(runs)) return []
  const timed = timedReplyRow(runs) ?? []
  if (!isOneProtocol(runs)) return [timed].flat()
  const untimed = counterpartsOf(runs.base, runs).flatMap(({ kind, ...sides }, at) => {
    if (kind.isTimed || kind.isOneWay) return []
    // A kind of about the same size or rate may be matched. Only one with the same name, or with both, can have lost its replies.
    const isSame = (one: Exchange): boolean =>
      !one.isOneWay ||
      one.name === kind.name ||
      (isAbout(one.requestBytes ?? 0, kind.requestBytes ?? 0) &&
        isAbout(60 * one.perSecond, 60 * kind.perSecond))
    const kinds = onEachSide(sides, (side) =>
      presentOf(side).filter((one) => isSame(one) && !mayHaveReplies(one, runs)),
    )
    return untimedReplyRow(kinds, `exchanges.${at}.answered`, kind.name) ?? []
  })
  return [timed, untimed, habitRows(runs), rateRow(runs)].flat()
}

/** Replies that could not be paired form a one-way kind beside their requests, which is about as frequent and is new. */
function mayHaveReplies(kind: Exchange, { base, candidate }: Runs): boolean {
  if (!kind.isOneWay) return false
  const table = [...base, ...candidate].find(({ exchanges }) =>
    exchanges?.includes(kind),
  )?.exchanges
  const isUsual = ({ name }: Exchange): boolean =>
    base.every(({ exchanges }) => exchanges?.some((one) => one.name === name))
  const isAsFrequent = ({ count }: Exchange): boolean =>
    Math.abs(count - kind.count) <= 1 + kind.count / 4
  return Boolean(
    table?.some((one) => one !== kind && one.isOneWay && isAsFrequent(one) && !isUsual(one)),
  )
}

/** A scenario's faults cost replies, as many as detection allows. */
function isDisturbed({ base }: Runs): boolean {
  return base.some(
    (run) => run.peers || (run.faults.length > 0 && run.config.scenario !== 'steady'),
  )
}

/** Two implementations have different tables on purpose. */
function isOneProtocol({ base, candidate }: Runs): boolean {
  return base[0]?.implementation.name === candidate[0]?.implementation.name
}

/** For each exchange of the run of `side` that has the most requests with replies. Runs may differ in length, so rates are matched. */
function counterpartsOf(side: readonly RunRecord[], runs: Runs): Counterparts[] {
  const sizeOf = (table: readonly Exchange[]): number =>
    table.length + 2 * table.filter(({ rtt }) => rtt).length
  const [usual = []] = side
    .map(({ exchanges = [] }) => exchanges)
    .sort((a, b) => sizeOf(b) - sizeOf(a))
  const perMinute = (one: Exchange) => ({ ...one, count: 60 * one.perSecond, one })
  const matched = onEachSide(runs, (all) =>
    all.map(({ exchanges }) => matchKinds(usual.map(perMinute), exchanges?.map(perMinute))),
  )
  return usual.map((kind, at) => ({
    kind,
    ...onEachSide(matched, (all) => all.map((kinds) => kinds[at]?.one)),
  }))
}

function presentOf<Value>(values: readonly (Value | undefined)[]): Value[] {
  return values.filter((one) => one !== undefined)
}

/** Gossip that comes back can pass for a reply, but only to a few of the messages. */
function timedIn({ exchanges: [first] = [] }: RunRecord): Exchange | undefined {
  return first?.isTimed && (first.answeredShare ?? 1) > 0.5 ? first : undefined
}

/** Undefined unless most of the base's runs have a value, and some of the candidate's. */
function usualValues<Value>(
  runs: Runs,
  valueIn: (run: RunRecord) => Value | undefined,
): Sides<Value[]> | undefined {
  const values = onEachSide(runs, (side) => presentOf(side.map(valueIn)))
  const isUsual = 2 * values.base.length > runs.base.length
  return isUsual && values.candidate.length > 0 ? values : undefined
}

/** The mean rates, and whether the candidate's is far lower, beyond chance. */
function ratesOf(kinds: Omit<Counterparts, 'kind'>): Sides<number> & { isRarer: boolean } {
  const { base, candidate } = onEachSide(kinds, (side) =>
    mean(side.map((one) => one?.perSecond ?? 0)),
  )
  const count = countOf(presentOf([...kinds.base, ...kinds.candidate]))
  const z = (Math.sqrt(count) * (base - candidate)) / (base + candidate)
  return { base, candidate, isRarer: candidate < RATE_RATIO_MIN * base && z >= Z_MIN.clear }
}

function rateRow(runs: Runs): Row[] {
  const timed = usualValues(runs, timedIn)
  if (timed === undefined) return []
  const rates = ratesOf(timed)
  const row = heldRow(rates, rates.isRarer ? 'denied' : 'held', {
    id: 'exchanges.rate',
    name: 'Probes per second',
    unit: 'per-second',
    scale: 'ratio',
    change: rates.candidate / rates.base - 1,
    margin: 1 - RATE_RATIO_MIN,
    isMinor: !rates.isRarer,
    clause: `the candidate sends ${formatNumber(rates.candidate)} probes a second, and the base ${formatNumber(rates.base)}, so it detects a failure later`,
  })
  return [row]
}

function habitRows(runs: Runs): Row[] {
  return HABITS.flatMap(([id, name, clause, shareIn]) => {
    const shares = usualValues(runs, shareIn)
    if (shares === undefined) return []
    const usual = median(shares.base)
    const below = onEachSide(shares, (all) => ({
      runs: all.length,
      failed: all.filter((one) => one < usual).length,
    }))
    const isLost = attribute(below).status === 'new'
    const text = { id: `exchanges.${id}`, name, clause, isMinor: !isLost }
    return heldRow(onEachSide(shares, mean), isLost ? 'denied' : 'held', text)
  })
}

function echoIn(run: RunRecord): number | undefined {
  const isEchoed = timedIn(run)?.isEchoed
  return isEchoed === undefined ? undefined : Number(isEchoed)
}

function coverageIn(run: RunRecord, end: 'from' | 'to'): number | undefined {
  const members = summed(linksIn(presentOf([timedIn(run)]), [end]), (link) => link[end])
  const evenCount = countOf(members) / run.config.nodes
  const { length: good } = members.filter(({ count }) => count >= COVERAGE.shareMin * evenCount)
  return evenCount >= COVERAGE.probesMin ? good / run.config.nodes : undefined
}

function meshIn(run: RunRecord): number | undefined {
  const leaves = starIn(run)?.leaves ?? 0
  return linksIn(run.exchanges).length > 0 ? 1 - leaves / run.config.nodes : undefined
}

/** The name of an untimed exchange of the base that the candidate's runs often time. A few such runs only widen the interval. */
export function otherTimedKind(runs: Runs): string | undefined {
  if (!usualValues(runs, ({ exchanges }) => exchanges?.find((one) => one.isTimed))) return undefined
  const isOftenTimed = (side: readonly (Exchange | undefined)[]): boolean =>
    side.filter((one) => one?.isTimed).length > side.length / 4
  const [timed, ...others] = counterpartsOf(runs.base, runs).filter(
    ({ base, candidate }) => isOftenTimed(base) || isOftenTimed(candidate),
  )
  const names = [timed, ...others].flatMap((one) => one?.kind.name ?? [])
  return others.length > 0 && isOneProtocol(runs)
    ? `the runs are not timed by one exchange, but by ${listed(names)}`
    : undefined
}

/** The untimed exchanges that are new, renamed, rarer or gone. A rare kind is missing from some runs by chance. */
export function changedKinds(runs: Runs): string[] {
  if (isDisturbed(runs) || !isOneProtocol(runs)) return []
  const added = counterpartsOf(runs.candidate, runs).flatMap(({ kind, base, candidate }) =>
    !base.some(Boolean) && ratesOf({ base: candidate, candidate: base }).isRarer
      ? `also sends ${kind.name}`
      : [],
  )
  const changed = counterpartsOf(runs.base, runs).flatMap(({ kind, ...sides }) => {
    const { base, candidate, isRarer } = ratesOf(sides)
    const names = onEachSide(sides, (side) => [...new Set(presentOf(side).map(({ name }) => name))])
    const [name, other = names.base[1]] = names.candidate
    if (!isRarer || kind.isTimed)
      return name && !other && name !== kind.name ? `sends ${name} in place of ${kind.name}` : []
    if (name === undefined) return `no longer sends ${kind.name}`
    return `sends ${name} ${formatNumber(candidate)} times a second, and the base ${kind.name} ${formatNumber(base)} times`
  })
  return [...changed, ...added]
}
