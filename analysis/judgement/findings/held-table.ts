/** Holds the candidate to its base's table of exchanges, as rows of the comparison. What merely differs between the tables is a note. */
import { mean, sum } from 'simple-statistics'
import { formatNumber, formatPercent, listed } from '../../formatting/format.ts'
import { linksIn, starIn, totalOf } from '../../metrics/detection/member-links.ts'
import { isAbout, matchKinds } from '../../metrics/inference/match-kinds.ts'
import type { Row } from '../../records/comparison.ts'
import type { Exchange } from '../../records/round-trip.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { timedReplyRow, untimedReplyRow } from './held-replies.ts'
import { fallOf, heldRow, type Share, type Sides, shareOf, Z_MIN } from './share-row.ts'

type Runs = Sides<readonly RunRecord[]>
/** One exchange of the base or of the candidate, and its counterpart in each run. */
type Counterparts = Sides<readonly (Exchange | undefined)[]> & { readonly kind: Exchange }

/** A lower ratio of two rates is far fewer. A doubled interval is below it, and the scatter of short runs above. */
const RATE_RATIO_MIN = 0.6
/** With so many probes for each member, even random targets leave hardly any member below the share of an even split. */
const COVERAGE = { probesMin: 5, shareMin: 0.1 }

/** What the timed exchange must keep: the id and the name of its row, what the share is of, and that share in one run. */
// biome-ignore format: one row per line
const HABITS: readonly (readonly [string, string, string, (run: RunRecord) => Share | undefined])[] = [
  ['echoed', 'Replies that echo', 'runs have replies that echo their request', echoIn],
  ['probed', 'Members probed', 'members are probed', (run) => coverageIn(run, 'to')],
  ['probing', 'Members that probe', 'members send probes', (run) => coverageIn(run, 'from')],
  ['meshed', 'Members outside a star', 'members talk to more than the hub of a star', meshIn],
]

export function heldRows(runs: Runs): Row[] {
  if (isDisturbed(runs)) return []
  const timed = timedReplyRow(runs) ?? []
  if (!isOneProtocol(runs)) return [timed].flat()
  const untimed = counterpartsOf(runs.base, runs).flatMap(({ kind, base, candidate }, at) => {
    if (kind.isTimed || kind.isOneWay) return []
    // Any kind of about the same size or rate may be matched, and only requests of the same name or size can have lost their replies.
    const isSame = (one: Exchange | undefined): one is Exchange =>
      one !== undefined && (!one.isOneWay || one.name === kind.name || isAlike(one, kind))
    const kinds = { base: base.filter(isSame), candidate: candidate.filter(isSame) }
    return untimedReplyRow(kinds, `exchanges.${at}.answered`, kind.name) ?? []
  })
  return [timed, untimed, rateRow(runs), habitRows(runs)].flat()
}

/** A scenario's faults cost replies, as many as detection allows. */
function isDisturbed({ base }: Runs): boolean {
  return base.some(
    (run) => run.peers || (run.faults.length > 0 && run.config.scenario !== 'steady'),
  )
}

/** Two implementations, or two probe intervals that the user has set, have different tables on purpose. */
function isOneProtocol({ base: [base], candidate: [candidate] }: Runs): boolean {
  const [one, other] = [base?.implementation, candidate?.implementation]
  return (
    one?.name === other?.name &&
    one?.settings['probeIntervalS'] === other?.settings['probeIntervalS']
  )
}

function isAlike(one: Exchange, other: Exchange): boolean {
  return (
    isAbout(one.requestBytes ?? 0, other.requestBytes ?? 0) &&
    isAbout(60 * one.perSecond, 60 * other.perSecond)
  )
}

/** For each exchange of the run of `side` that has the most requests with replies. Runs may differ in length, so rates are matched. */
function counterpartsOf(side: readonly RunRecord[], runs: Runs): Counterparts[] {
  const sizeOf = (table: readonly Exchange[]): number =>
    table.length + 2 * table.filter(({ rtt }) => rtt).length
  const [usual = []] = side
    .map(({ exchanges = [] }) => exchanges)
    .sort((a, b) => sizeOf(b) - sizeOf(a))
  const perMinute = (exchange: Exchange) => ({
    ...exchange,
    exchange,
    count: 60 * exchange.perSecond,
  })
  const [base = [], candidate = []] = [runs.base, runs.candidate].map((all) =>
    all.map(({ exchanges }) => matchKinds(usual.map(perMinute), exchanges?.map(perMinute))),
  )
  return usual.map((kind, at) => ({
    kind,
    base: base.map((matched) => matched[at]?.exchange),
    candidate: candidate.map((matched) => matched[at]?.exchange),
  }))
}

function timedIn({ exchanges: [first] = [] }: RunRecord): Exchange | undefined {
  return first?.isTimed ? first : undefined
}

/** The mean rates, and whether the candidate's is far lower, beyond chance. */
function ratesOf({
  base,
  candidate,
}: Sides<readonly (Exchange | undefined)[]>): Sides<number> & { isRarer: boolean } {
  const [before = 0, after = 0] = [base, candidate].map((side) =>
    mean(side.map((one) => one?.perSecond ?? 0)),
  )
  const count = sum([...base, ...candidate].map((one) => one?.count ?? 0))
  const z = (Math.sqrt(count) * (before - after)) / (before + after)
  return {
    base: before,
    candidate: after,
    isRarer: after < RATE_RATIO_MIN * before && z >= Z_MIN.clear,
  }
}

function rateRow(runs: Runs): Row[] {
  const [base = [], candidate = []] = [runs.base, runs.candidate].map((side) =>
    side.flatMap((run) => timedIn(run) ?? []),
  )
  if (base.length === 0 || candidate.length === 0) return []
  const rates = ratesOf({ base, candidate })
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
  return HABITS.flatMap(([id, name, subject, shareIn]) => {
    const [base = [], candidate = []] = [runs.base, runs.candidate].map((side) =>
      side.flatMap((run) => shareIn(run) ?? []),
    )
    if (base.length === 0 || candidate.length === 0) return []
    const [before, after] = [shareOf(base), shareOf(candidate)]
    const isLost = fallOf({ base, candidate }) === 'fewer'
    return heldRow({ base: before, candidate: after }, isLost ? 'denied' : 'held', {
      id: `exchanges.${id}`,
      name,
      isMinor: !isLost,
      clause: `${formatPercent(after)} of the candidate's ${subject}, against ${formatPercent(before)} of the base's`,
    })
  })
}

function echoIn(run: RunRecord): Share | undefined {
  const isEchoed = timedIn(run)?.isEchoed
  return isEchoed === undefined ? undefined : { all: 1, good: Number(isEchoed) }
}

function coverageIn(run: RunRecord, end: 'from' | 'to'): Share | undefined {
  const links = linksIn([timedIn(run) ?? []].flat(), [end])
  const evenCount = totalOf(links) / run.config.nodes
  const counts = [...Map.groupBy(links, (link) => link[end]).values()].map(totalOf)
  const { length: good } = counts.filter((count) => count >= COVERAGE.shareMin * evenCount)
  return evenCount >= COVERAGE.probesMin ? { all: run.config.nodes, good } : undefined
}

function meshIn(run: RunRecord): Share | undefined {
  const { nodes } = run.config
  return linksIn(run.exchanges).length > 0
    ? { all: nodes, good: nodes - (starIn(run)?.leaves ?? 0) }
    : undefined
}

/** The name of an untimed exchange of the base that the candidate's runs often time. A few such runs only widen the interval. */
export function otherTimedKind(runs: Runs): string | undefined {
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
    const [names, known] = [sides.candidate, sides.base].map(
      (side) => new Set(side.flatMap((one) => one?.name ?? [])),
    )
    const [name] = names ?? []
    if (isRarer && !kind.isTimed)
      return name
        ? `sends ${kind.name} ${formatNumber(candidate)} times a second instead of ${formatNumber(base)}`
        : `no longer sends ${kind.name}`
    return name && names?.size === 1 && known?.size === 1 && name !== kind.name
      ? `sends ${name} in place of ${kind.name}`
      : []
  })
  return [...changed, ...added]
}
