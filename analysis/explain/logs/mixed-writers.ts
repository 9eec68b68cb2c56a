/** Detects that one label covers the lines of several members, from patterns that a single process cannot log. */
import { factOf, isBanner, type LogEvent } from './log-event.ts'
import { hostOf } from './products/go-errors.ts'
import { differ, identityIn, splitAtStarts } from './writers.ts'

/** Gossip reaches most members within this time. */
const SPREAD_S = 2
/** A member probes one peer at a time, so it cannot log three failed probes of the same peer in one interval. */
const PROBE_INTERVAL_S = 1
const REPORTS_MIN = 3
/** The number of new member names that indicates several writers. A single one could be a replaced container. */
const NEW_NAMES_MIN = 2
/** Above this share of doubled lines, the log was collected twice, such as through both syslog and stdout. */
const DOUBLED_SHARE = 0.8
const SOCKET = /(?:tcp|udp)[46]? (\S{1,64}:\d+)->(\S{1,64}:\d+)/
/** A process logs these once per change of a member's state. */
const TRANSITION = /EventMember(?:Join|Failed)|^Notify|Marking /

/**
 * Whether lines from several members are interleaved. `events` must be oldest first. Complete logs that are
 * concatenated, each with its start banner, do not count as interleaved.
 */
export function hasSeveralWriters(events: readonly LogEvent[]): boolean {
  const runs = splitAtStarts(events)
  return (
    hasInterleavedStarts(runs) ||
    runs.some((run) => {
      const timedEvents = run
        .filter(({ record, facts }) => record.time && facts.length > 0)
        .sort((a, b) => a.atS - b.atS)
      return (
        probesItself(run) ||
        repeatsReports(timedEvents) ||
        repeatsTransitions(timedEvents) ||
        hasBothEnds(run)
      )
    })
  )
}

/** A key for a message's content, without any text that an unknown format appended to it. */
export function gistOf(event: LogEvent): string {
  const { text, facts, isWan } = event
  event.gist ??= `${text.slice(0, 16)} ${isWan} ${facts.map(({ kind, subject }) => kind + subject)}`
  return event.gist
}

/**
 * Whether different members start in chronological order without a stop in between. In concatenated logs, the time
 * would jump backwards instead.
 */
function hasInterleavedStarts(runs: readonly (readonly LogEvent[])[]): boolean {
  let newNames = 0
  let previous = { name: '', address: '' }
  let lastS = Number.NEGATIVE_INFINITY
  let hasStopped = false
  for (const run of runs) {
    const timesS = run.filter(({ record }) => record.time).map(({ atS }) => atS)
    if ((timesS[0] ?? lastS) < lastS - SPREAD_S) return false
    lastS = timesS.at(-1) ?? lastS
    const identity = identityIn(run)
    const isOtherMember =
      differ(identity.name, previous.name) || differ(identity.address, previous.address)
    const isSameAddress = identity.address !== '' && identity.address === previous.address
    if (isOtherMember && !isSameAddress && !hasStopped && timesS.length > 0) newNames += 1
    if (identity.name !== '' || identity.address !== '') previous = identity
    hasStopped = run.some((event) => factOf(event, 'stopping'))
  }
  return newNames >= NEW_NAMES_MIN
}

function probesItself(run: readonly LogEvent[]): boolean {
  const names = new Set(run.filter(isBanner).map((event) => factOf(event, 'self')?.subject || null))
  return run.some((event) => {
    const probe = factOf(event, 'suspicion') ?? factOf(event, 'probe')
    return probe !== undefined && names.has(probe.subject)
  })
}

/** Whether one membership change or failed probe is logged too often in a short time. */
function repeatsReports(events: readonly LogEvent[]): boolean {
  const recent = new Map<string, number[]>()
  for (const event of events) {
    const kind = event.facts.find(({ kind }) => /^(?:membership|probe|suspicion)$/.test(kind))?.kind
    if (kind === undefined) continue
    const key = gistOf(event)
    const sinceS = event.atS - (kind === 'membership' ? SPREAD_S : PROBE_INTERVAL_S)
    const recentTimesS = (recent.get(key) ?? []).filter((atS) => atS >= sinceS)
    // Ignore duplicates from overlapping exports, which have identical timestamps. Timestamps in whole seconds can also
    // be equal by chance, so more copies are counted for those.
    const copies = recentTimesS.filter((atS) => atS === event.atS).length
    if (copies >= (Number.isInteger(event.atS) ? REPORTS_MIN - 1 : 1)) continue
    if (recentTimesS.push(event.atS) >= REPORTS_MIN) return true
    recent.set(key, recentTimesS)
  }
  return false
}

/** Whether a member's state changes twice in the same way, and copied lines cannot explain it. */
function repeatsTransitions(events: readonly LogEvent[]): boolean {
  type RepeatGroup = { readonly first: LogEvent; count: number; isSpread: boolean }
  const groups: RepeatGroup[] = []
  const latestGroups = new Map<string, RepeatGroup>()
  const states = new Map<string, string>()
  for (const event of events) {
    const { subject = '', state = '' } = factOf(event, 'membership') ?? {}
    const key = gistOf(event) + event.record.logger
    const group = latestGroups.get(key)
    const isRepeat = group && event.atS - group.first.atS <= SPREAD_S
    if (isRepeat && states.get(subject) === state) {
      group.count += 1
      group.isSpread ||= event.atS !== group.first.atS
    } else {
      groups.push({ first: event, count: 1, isSpread: false })
      latestGroups.set(key, groups.at(-1) as RepeatGroup)
    }
    states.set(subject, state)
  }
  const doubledGroups = groups.filter(({ count }) => count % 2 === 0)
  if (doubledGroups.length > DOUBLED_SHARE * groups.length) return false
  const repeats = groups.filter(
    ({ first, count, isSpread }) =>
      count > 1 && TRANSITION.test(first.text) && (isSpread || Number.isInteger(first.atS)),
  )
  if (repeats.some(({ count, isSpread }) => isSpread || count >= REPORTS_MIN)) return true
  // Overlapping exports duplicate every line in the overlap, so a single line between repeats rules them out.
  const [fromS = 0, toS = 0] = [repeats[0]?.first.atS, repeats.at(-1)?.first.atS]
  return groups.some(({ first, count }) => count === 1 && fromS < first.atS && first.atS < toS)
}

/** Whether a host is the local end in one socket error and the remote end in another. */
function hasBothEnds(events: readonly LogEvent[]): boolean {
  const [locals, remotes] = [new Set<string>(), new Set<string>()]
  for (const { text } of events) {
    const [local = '', remote = ''] = SOCKET.exec(text)?.slice(1).map(hostOf) ?? []
    if (local === remote) continue
    locals.add(local)
    remotes.add(remote)
  }
  return [...locals].some((host) => remotes.has(host))
}
