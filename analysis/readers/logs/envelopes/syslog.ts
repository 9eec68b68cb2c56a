/** The headers of syslog and of journalctl. */
import { parseLogfmt } from '../fields.ts'
import { type Layer, parseLevel } from '../log-record.ts'
import { COMPLETENESS, leadingTimestamp } from '../timestamps.ts'

const RFC_5424_HEADER =
  /^(?:\d+ )?<\d{1,3}>1 (\S+) (\S+) (\S+) (\S+) \S+ (-|(?:\[(?:[^\]\\]|\\.)*\])+)/

/** RFC 5424 syslog. The priority is ignored: for redirected output it reflects the stream, not the message. */
export function rfc5424(text: string): Layer | undefined {
  const match = RFC_5424_HEADER.exec(text)
  if (match === null) return undefined
  const [header, time = '', host, logger = '', pid = '', data = ''] = match
  return {
    message: text.slice(header.length),
    time: leadingTimestamp(time)?.time,
    host: host === '-' ? undefined : host,
    logger,
    marks: new Map([['program', logger], ['pid', pid], ...parseLogfmt(data)]),
  }
}

/** BusyBox puts `facility.level` after the host; `journalctl --no-hostname` leaves the host out. */
const RFC_3164_HEADER =
  /^ (?:(\w[\w.:-]*(?<!:)) )?(?:[a-z\d]+\.[a-z]+ )?([\w./@-]+)(\[\d+\])?:(?: |$)/
const MAY_HAVE_HEADER = /^\[?[^[]{8,400}?(?:\[\d+\])?:(?: |$)/
const MONOTONIC = /^\[ *(\d+\.\d{6})(?: <[ \d.*]+>| +)?\]/
/** journalctl prints the month in the user's language. */
const LOCAL_DATE = /^[\p{L}\d]{2,5}\.? [ \d]\d (?=\d\d:)/u

/** Traditional syslog and the `short` modes of journalctl: `TIME host program[pid]: …`. */
export function rfc3164(entry: string): Layer | undefined {
  if (!/^[<[\p{L}\d]/u.test(entry) || !MAY_HAVE_HEADER.test(entry)) return undefined
  const text = entry.replace(/^<\d{1,3}>/, '')
  const start = leadingTimestamp(text) ?? undatedTimestamp(text)
  const match = start && RFC_3164_HEADER.exec(text.slice(start.length))
  if (!match) return undefined
  const [header, host, program, pid] = match
  // Reject `TIME WARN memberlist: …` and `TIME Node name: …`, which look like syslog headers but are not.
  if (
    pid === undefined &&
    (host === undefined || parseLevel(host) || /^(?:Node|Bind|Cluster)$/.test(host))
  )
    return undefined
  return {
    message: text
      .slice(start.length + header.length)
      .replaceAll('#012', '\n')
      .replaceAll('#011', '\t'),
    time: start.time,
    host,
    // The `[]` marks a program name. Otherwise a program named "serf" would be mistaken for the library's log prefix.
    logger: `${program}[]`,
    marks: new Map([
      ['program', program ?? ''],
      ['pid', pid?.slice(1, -1) ?? ''],
    ]),
  }
}

function undatedTimestamp(text: string): ReturnType<typeof leadingTimestamp> {
  const uptime = MONOTONIC.exec(text)
  if (uptime) {
    return {
      time: { atS: Number(uptime[1]), completeness: COMPLETENESS.noDate },
      length: uptime[0].length,
    }
  }
  const skipped = LOCAL_DATE.exec(text)?.[0].length
  if (skipped === undefined) return undefined
  const clock = leadingTimestamp(text.slice(skipped))
  return clock && { time: clock.time, length: skipped + clock.length }
}
