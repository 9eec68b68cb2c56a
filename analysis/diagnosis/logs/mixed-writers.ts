/** Recognizes unlabelled lines of several members by what a single process cannot log. */
import type { LogEvent } from './log-event.ts'
import { hostOf } from './products/go-errors.ts'

/** Gossip reaches most members within this time. */
const SPREAD_S = 2
/** A member probes its peers in turn, so it cannot miss the same one three times in an interval. */
const PROBE_INTERVAL_S = 1
const REPORTS_MIN = 3
const SOCKET = /(?:tcp|udp)[46]? (\S{1,64}:\d+)->(\S{1,64}:\d+)/

export function hasSeveralWriters(events: readonly LogEvent[]): boolean {
  const timed = events.filter(({ record }) => record.time).sort((a, b) => a.atS - b.atS)
  return repeatsReports(timed) || hasBothEnds(events)
}

/** Whether one membership change or failed probe is logged too often in a short time. */
function repeatsReports(events: readonly LogEvent[]): boolean {
  const recent = new Map<string, LogEvent[]>()
  for (const event of events) {
    for (const { kind, subject } of event.facts) {
      if (kind !== 'membership' && kind !== 'probe' && kind !== 'suspicion') continue
      const key = `${kind} ${event.isWan} ${subject}`
      const sinceS = event.atS - (kind === 'membership' ? SPREAD_S : PROBE_INTERVAL_S)
      const same = (recent.get(key) ?? []).filter(
        ({ atS, text }) => atS >= sinceS && text === event.text,
      )
      // Overlapping exports repeat a line with its timestamp. Only whole seconds coincide by chance.
      const copies = same.filter(({ atS }) => atS === event.atS).length
      if (copies >= (Number.isInteger(event.atS) ? REPORTS_MIN - 1 : 1)) continue
      if (same.push(event) >= REPORTS_MIN) return true
      recent.set(key, same)
    }
  }
  return false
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
