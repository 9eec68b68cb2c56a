/**
 * Reads what py-spy writes with `--format chrometrace --threads --idle`, its only format with times. That has only the samples
 * in which a thread's stack or line had changed.
 */

import { sum } from 'simple-statistics'
import { parseJson } from '../../readers/logs/fields.ts'
import type { ThreadsPeriod } from '../../round-trips/trip-stacks.ts'
import type { Profile } from '../../stacks/profile.ts'
import type { FrameInput } from '../../stacks/profile-builder.ts'
import { finite, record } from './json-values.ts'
import type { Period } from './perf-script.ts'
import { periodProfile, type TimedSample } from './period-profile.ts'

/** A stretch of this many mean intervals has a sample with a probability of 99 %. */
const SURELY_SAMPLED = 5
/** A stack that stays for this many has been sampled again with a probability of 95 %. */
const LASTING = 3
/**
 * A sample gets its time after all threads have been read. If py-spy manages only one in this time, that is too late to say whether
 * the idle stack was seen inside a round trip, or a busy one during all of it.
 */
const LATE_INTERVAL_S = 5e-3
/** The time that py-spy needs to write its log line. Without it, the earliest samples were 30 to 250 µs ahead of the truth. */
const LOGGING_NS = 150_000n

export type StackChange = Omit<TimedSample, 'weightS'>
/** `lengthS` is the time until the thread's next change. */
type Stretch = StackChange & { readonly lengthS: number; readonly isIdle: boolean }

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

/**
 * The mean time between two samples of a thread. On a busy machine that is far longer than was asked for, and a stack that seems
 * unchanged was only not sampled. py-spy's last lines count the samples of all threads. Undefined without them.
 */
export function sampledIntervalS(log: string, changes: readonly StackChange[]): number | undefined {
  const count = Number(/\bSamples: (\d+)/.exec(log)?.[1])
  const livesS = [...Map.groupBy(changes, ({ tid }) => tid).values()].map(
    (own) => (own.at(-1)?.atS ?? 0) - (own[0]?.atS ?? 0),
  )
  return count > 0 ? sum(livesS) / count : undefined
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
 * wait for the packet, which had already ended. A busy stack may have been sampled outside the period: where py-spy shares a core
 * with the member, each of its samples cuts a long piece of work into another period, or it waits until that work is done.
 */
export function profileOfChanges(
  changes: readonly StackChange[],
  periods: readonly Period[],
  intervalS: number,
  isLate = intervalS > LATE_INTERVAL_S,
): Profile {
  const samples = [...Map.groupBy(changes, ({ tid }) => tid).values()]
    .flatMap(stretchesOf)
    .map((stretch) => ({ ...stretch, weightS: intervalS }))
  return periodProfile('wall', samples, periods, (inside, period, previous) => {
    const { fromS, toS, isWork }: ThreadsPeriod = period
    const unchangedS = (inside[0]?.atS ?? toS) - fromS
    const seen = inside.map((one, index) => ({
      ...one,
      weightS: (inside[index + 1]?.atS ?? toS + intervalS) - one.atS,
    }))
    const isSure = unchangedS > SURELY_SAMPLED * intervalS
    if (isLate && !isSure) return seen.filter(({ stack, isIdle }) => stack.length > 0 && !isIdle)
    if (previous && isSure && !(isWork && previous.isIdle))
      seen.unshift({ ...previous, weightS: unchangedS - (inside.length > 0 ? intervalS : 0) })
    else if (previous && !previous.isIdle && previous.lengthS > LASTING * intervalS)
      seen.unshift({ ...previous, weightS: unchangedS })
    return seen.filter(({ stack }) => stack.length > 0)
  })
}

/** `changes` are those of one thread, which is idle in the stack that lasts longest in all. */
export function stretchesOf(changes: readonly StackChange[]): Stretch[] {
  const stretches = changes.map((change, at) => ({
    ...change,
    lengthS: (changes[at + 1] ?? change).atS - change.atS,
  }))
  const keyOf = ({ stack }: StackChange): string => stack.map(({ name }) => name).join()
  const [idle] = [...Map.groupBy(stretches, keyOf)]
    .map(([key, some]) => ({ key, totalS: sum(some.map(({ lengthS }) => lengthS)) }))
    .sort((one, other) => other.totalS - one.totalS)
  return stretches.map((one) => ({ ...one, isIdle: keyOf(one) === idle?.key }))
}

function parseEvents(text: string): Record<string, unknown>[] | undefined {
  const events = parseJson(text)
  return Array.isArray(events) ? events.map(record) : undefined
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : ''
}
