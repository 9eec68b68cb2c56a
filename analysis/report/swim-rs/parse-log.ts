/**
 * Parses swim-rs logs: the RTT of each probe, the statistics that swim-rs prints, and member state changes. It never
 * throws. Irrelevant lines are skipped, and relevant lines that cannot be parsed are reported as problems.
 */
import stripAnsi from 'strip-ansi'
import { type LineProblem, ProblemList } from '../../records/csv.ts'
import { withMicroSigns } from '../../records/text-decoding.ts'
import { linesOf } from '../../records/text-lines.ts'

export type SwimRsLog = {
  readonly samples: readonly SwimRsSample[]
  readonly states: readonly SwimRsState[]
  readonly ticks: readonly SwimRsTick[]
  /** The first few parse errors; `problemCount` is the total. */
  readonly problems: readonly LineProblem[]
  readonly problemCount: number
}

type SwimRsSample = {
  /** When the ack came, in seconds since 1970. */
  readonly atS: number
  readonly from: string
  readonly rttS: number
}

type SwimRsState = {
  readonly atS: number
  readonly member: string
  readonly status: 'alive' | 'suspect' | 'dead'
}

/** A line of the statistics that swim-rs prints by itself. It shows that the member still ran. */
type SwimRsTick = { readonly atS: number }

const LEADER = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d+)?(Z|[+-]\d\d:?\d\d)\s+(.*)$/s
const ACK = /Received ACK seq=\d+ from (\S+) \(RTT: ([^()]*)\)/
const STATE = /Member (\S+) is now (ALIVE|SUSPECT|DEAD)\b/
const TICK_START = 'RTT: min='
const TICK = /^RTT: (min=.*) \(n=\d+\)/
const STATISTIC = /^[a-z]\w*=(.+)$/
const DURATION = /^(\d+(?:\.\d+)?)(ns|µs|μs|us|ms|s)$/

const UNIT_SECONDS: Readonly<Record<string, number>> = {
  ns: 1e-9,
  µs: 1e-6,
  // This is the Greek letter mu, and the key above is the micro sign. Both occur in logs and look the same.
  μs: 1e-6,
  us: 1e-6,
  ms: 1e-3,
  s: 1,
}

export function parseSwimRsLog(text: string): SwimRsLog {
  const samples: SwimRsSample[] = []
  const states: SwimRsState[] = []
  const ticks: SwimRsTick[] = []
  const problems = new ProblemList()
  for (const [index, raw] of linesOf(stripAnsi(withMicroSigns(text))).entries()) {
    const line = raw.trim()
    if (line === '') continue
    const [, date = '', fraction = '', zone = '', message = ''] = LEADER.exec(line) ?? []
    const atS = Date.parse(date + zone) / 1000 + Number(fraction === '' ? 0 : fraction)
    const parsed = readMessage(message === '' ? line : message, atS)
    if (parsed === undefined) continue
    if (typeof parsed === 'string') problems.add(index + 1, parsed)
    else if (Number.isNaN(atS)) problems.add(index + 1, 'the line has no valid timestamp')
    else if ('rttS' in parsed) samples.push(parsed)
    else if ('status' in parsed) states.push(parsed)
    else ticks.push(parsed)
  }
  return { samples, states, ticks, problems: problems.kept, problemCount: problems.count }
}

/** Returns undefined for an irrelevant message, and the reason for a relevant one that cannot be parsed. */
function readMessage(
  message: string,
  atS: number,
): SwimRsSample | SwimRsState | SwimRsTick | string | undefined {
  const ack = ACK.exec(message)
  if (ack !== null) {
    const [, from = '', duration = ''] = ack
    const rttS = parseDuration(duration)
    if (rttS === undefined) return `"${duration}" is not a duration`
    return { atS, from, rttS }
  }
  const state = STATE.exec(message)
  if (state !== null) {
    const [, member = '', word = ''] = state
    return { atS, member, status: word.toLowerCase() as SwimRsState['status'] }
  }
  const tickAt = message.indexOf(TICK_START)
  const tick = tickAt < 0 ? null : TICK.exec(message.slice(tickAt))
  if (tick === null) return undefined
  const isInvalid = (figure: string): boolean =>
    parseDuration(STATISTIC.exec(figure)?.[1] ?? '') === undefined
  const invalid = tick[1]?.split(/\s+/).find(isInvalid)
  return invalid === undefined ? { atS } : `"${invalid}" is not a valid name=duration pair`
}

/** As Rust's `Debug` for `Duration` prints it: `234.56µs`, `1.5ms`, `2s`. */
function parseDuration(text: string): number | undefined {
  const [, digits = '', unit = ''] = DURATION.exec(text) ?? []
  const scale = UNIT_SECONDS[unit]
  return scale === undefined ? undefined : Number(digits) * scale
}
