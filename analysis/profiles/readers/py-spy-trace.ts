/**
 * Reads what py-spy writes with `--format chrometrace --threads --idle`, its only format with times. That has only the samples
 * in which a thread's stack or line had changed.
 */
import type { Profile } from '../../stacks/profile.ts'
import type { FrameInput } from '../../stacks/profile-builder.ts'
import { finite, record } from './json-values.ts'
import type { Period } from './perf-script.ts'
import { periodProfile, type TimedSample } from './period-profile.ts'

/** A stretch of this many mean intervals has a sample with a probability of 99 %. */
const SURELY_SAMPLED = 5
/** The time that py-spy needs to write its log line. Without it, the earliest samples were 30 to 250 µs ahead of the truth. */
const LOGGING_NS = 150_000n

export type StackChange = Omit<TimedSample, 'weightS'>

/**
 * When the trace's clock was 0, in nanoseconds since 1970. The trace does not say, but py-spy starts that clock directly after
 * it has logged its configuration.
 */
export function traceOriginNs(log: string): bigint | undefined {
  const [, seconds, nanoseconds] =
    /^\[([\dT:-]{19})\.(\d{9})Z INFO +py_spy::config\]/m.exec(log) ?? []
  const wholeMs = Date.parse(`${seconds}Z`)
  if (nanoseconds === undefined || Number.isNaN(wholeMs)) return undefined
  return BigInt(wholeMs) * 1_000_000n + BigInt(nanoseconds) + LOGGING_NS
}

/** Undefined if the trace is incomplete. Before Python 3.11 it has only the address of each thread, which `tidAt` translates. */
export function readStackChanges(
  text: string,
  originS: number,
  tidAt: (address: number) => number | undefined,
): StackChange[] | undefined {
  const events = parseEvents(text)
  if (events === undefined) return undefined
  const changes: StackChange[] = []
  for (const [address, ofThread] of Map.groupBy(events, (event) => finite(event['tid']))) {
    // The outermost frame stands for the thread. A later thread may have the same address.
    const open: FrameInput[] = []
    let tid: number | undefined
    for (const [index, { ph: phase, ts: timeUs, name, args }] of ofThread.entries()) {
      if (phase === 'B' && open.length === 0) {
        const digits = /^thread \((\d+)\)/.exec(textOf(name))?.[1]
        tid = digits === undefined ? tidAt(address) : Number(digits)
      }
      if (phase === 'B')
        open.push({ name: textOf(name), file: textOf(record(args)['filename']), line: 0 })
      else open.pop()
      const endsSample = ofThread[index + 1]?.['ts'] !== timeUs
      if (endsSample && tid !== undefined)
        changes.push({ tid, atS: originS + finite(timeUs) / 1e6, stack: open.slice(1) })
    }
  }
  return changes
}

/**
 * Each stack counts until the next change, and a period's last one until its end plus one interval. py-spy samples at random
 * times, so on average that interval makes up for the time before the first sample, and for the periods that have none.
 *
 * The stack from before a period counts only if it must have been sampled again. Otherwise most short periods would show the
 * wait for the packet, which had already ended.
 */
export function profileOfChanges(
  changes: readonly StackChange[],
  periods: readonly Period[],
  intervalS: number,
): Profile {
  const samples = changes.map((change) => ({ ...change, weightS: intervalS }))
  return periodProfile('wall', samples, periods, (inside, { fromS, toS }, previous) => {
    const unchangedS = (inside[0]?.atS ?? toS) - fromS
    const seen =
      previous && unchangedS > SURELY_SAMPLED * intervalS
        ? [{ ...previous, atS: fromS + intervalS }, ...inside]
        : inside
    return seen
      .map((one, index) => ({
        ...one,
        weightS: (seen[index + 1]?.atS ?? toS + intervalS) - one.atS,
      }))
      .filter(({ stack }) => stack.length > 0)
  })
}

function parseEvents(text: string): Record<string, unknown>[] | undefined {
  try {
    const events: unknown = JSON.parse(text)
    return Array.isArray(events) ? events.map(record) : undefined
  } catch {
    return undefined
  }
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : ''
}
