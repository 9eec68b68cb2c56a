/** Parses single lines of `perf script` output: the header of an event, and a frame of the stack below it. */

export type PerfHead = {
  readonly comm: string
  readonly tid: number
  readonly timeS: number
  /** Events since the last sample; nanoseconds for the clocks. */
  readonly period: number | undefined
  /** `cpu-clock:ppp`, `sched:sched_switch`, `PERF_RECORD_SWITCH IN`. */
  readonly event: string
  /** The fields of a tracepoint: `prev_comm=… ==> next_comm=…`. */
  readonly detail: string
}

/** The rest of a longer line is not needed, and would only slow down the regular expression. */
const HEAD_CHARACTERS_MAX = 2048

const HEAD =
  /^(.{0,40}?) +(\d{1,10}|-1)(?:\/(-?\d{1,10}))? +(?:\[\d+\] +)?(\d{1,10}\.\d{1,9}): +(?:(\d{1,18}) +)?(?:(PERF_RECORD_\w+(?: (?:IN|OUT)\b)?)|([^\s]+):(?= |$))(.*)$/

/** `node  4711/4712 [001] 22758.190611:    1003009 cpu-clock:ppp: `; the first number may be absent. An exiting thread is −1. */
export function perfHead(line: string): PerfHead | undefined {
  const match = HEAD.exec(` ${line.trimStart().slice(0, HEAD_CHARACTERS_MAX)}`)
  if (match === null) return undefined
  const [, comm = '', first, second, time, period, recordType, event, detail = ''] = match
  return {
    comm: comm.trim(),
    tid: Number(second ?? first),
    timeS: Number(time),
    period: period === undefined ? undefined : Number(period),
    event: recordType ?? event ?? '',
    detail: detail.trim(),
  }
}

/** `perf script -F` leaves out any field that it is not given. perf pads a period to ten places. */
const PARTIAL_HEAD =
  /^(?<comm>.{0,40}?)(?: {1,7}(?<first>\d{1,7}|-1)(?:\/(?<second>-?\d{1,10}))?(?<![ \d]{11}))?(?: +\[\d+\])?(?: +(?<time>\d{1,10}\.\d{1,9}):)?(?: +(?<period>\d{1,18}))?(?: +(?<event>[a-z][\w./,=:-]*):)?(?: +(?<detail>[0-9a-f]{4,16} .*))?$/

/**
 * Parses a header that lacks some of the default fields. A missing time or thread is 0 or −1, and a missing event is
 * empty. Almost any short line fits, so it is a header only if a frame follows.
 */
export function partialPerfHead(line: string): PerfHead | undefined {
  const padded = line.slice(0, HEAD_CHARACTERS_MAX).trimEnd()
  // Without a command name, only its padding tells a period from a thread.
  const text = padded.replace(/^\s+(?!\s|\d+(?: |$))/, '').replace(/ {12,}/g, ' '.repeat(11))
  const fields = PARTIAL_HEAD.exec(` ${text}`)?.groups
  if (fields === undefined) return undefined
  const {
    comm = '',
    first = -1,
    second = first,
    time = 0,
    period,
    event = '',
    detail = '',
  } = fields
  return {
    comm: comm.trim(),
    tid: Number(second),
    timeS: Number(time),
    period: period === undefined ? undefined : Number(period),
    event,
    detail,
  }
}

/** Whether a line can only be a frame of perf: it has an address and an object, or is indented as perf does it. */
export function hasPerfFrame(line: string): boolean {
  return /(?:^|\s)[0-9a-f]{1,16} \S.{0,2000} \([/[].*\)\s*$|^\t[ 0-9a-f]{15}[0-9a-f] \S/.test(
    line.slice(0, HEAD_CHARACTERS_MAX),
  )
}

export type PerfFrame = {
  readonly symbol: string
  readonly object: string
  readonly isHigh: boolean
  /** In a call chain, the offset in the object's file. */
  readonly address: number
}

/** Parses `⇥ 108d6d epoll_pwait2+0x4d (/usr/lib/libc.so.6)`. Both names may contain spaces and parentheses. */
export function perfFrame(line: string): PerfFrame | undefined {
  const match = /^\s*([0-9a-f]+) (.*)$/.exec(line)
  if (match === null) return undefined
  const [, address = '', rest = ''] = match
  // The upper half of the address space is the kernel's, even where its symbols are hidden.
  const isHigh = address.length === 16 && /^[89a-f]/.test(address)
  const body = rest.trim()
  const open = body.endsWith(')') ? objectStart(body) : -1
  const symbol = open < 0 ? body : body.slice(0, Math.max(0, open - 1))
  const object = open < 0 ? '' : body.slice(open + 1, -1)
  return {
    symbol: symbol.replace(/\+0x[0-9a-f]+$/, ''),
    object,
    isHigh,
    address: Number.parseInt(address, 16),
  }
}

/** The index of the last opening parenthesis before a path or a `[name]`, or failing that of the last one. */
function objectStart(body: string): number {
  const start = Math.max(body.lastIndexOf(' (/'), body.lastIndexOf(' (['))
  if (start >= 0) return start + 1
  return /^\([/[]/.test(body) ? 0 : body.lastIndexOf('(')
}
