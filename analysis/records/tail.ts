/** The tail of the RTT: what a run keeps of it, and what a comparison finds in it. */
import { z } from 'zod'
import { count, readonlyObject } from './schemas.ts'

/** The name of the share of slow probes. It needs two sides, so it is not in the catalogue of a run's metrics. */
export const TAIL_METRIC = 'rtt.slow'

const segmentName = z.enum(['send', 'peerWakeUp', 'peerHandling', 'reply', 'wakeUp', 'handling'])

/** Counts of durations by bin. Bin n begins at 2^(n/8) µs. */
const tailBins = z.record(z.string().regex(/^\d{1,3}$/), count)

export const rttTail = z.object({
  /** All RTTs. */
  bins: tailBins,
  /** The segments that alone took as long as the median RTT. Absent if no cycle could be split. */
  segments: z.partialRecord(segmentName, tailBins).exactOptional(),
})

const waitPurpose = z.enum(['disk', 'lock', 'timer', 'thread'])

/** A wait or a piece of work at one place in a member, which holds probes up. */
export const tailCause = readonlyObject({
  member: z.enum(['peer', 'prober']),
  activity: z.enum(['waits', 'works']),
  waitsFor: waitPurpose.optional(),
  /** The system call, or the function of the runtime or a library. */
  call: z.string().optional(),
  /** The program's innermost own function. */
  function: z.string().optional(),
})

export const tail = readonlyObject({
  /** A probe is slow if its RTT is at least this. */
  limitS: z.number(),
  /** Each side's share of slow probes, as the mean of its runs. */
  base: z.number(),
  candidate: z.number(),
  /** Candidate − base. The interval and the margin are differences of shares too. */
  change: z.number(),
  /** It allows for the choice among several limits. */
  interval: z.tuple([z.number(), z.number()]).readonly(),
  margin: z.number(),
  verdict: z.enum(['regression', 'improvement', 'equivalent', 'inconclusive']),
  /** The verdict is open, and there is enough of a hint of a regression to measure on. */
  looksWorse: z.boolean(),
  /** By how much the additional slow probes typically exceed their side's median. Null without a change or a hint of one. */
  delayS: z.number().nullable(),
  /** The segment of the RTT that has most of them. */
  segment: segmentName.optional(),
  cause: tailCause.optional(),
  /** Without a `cause`: the system calls that are new in the candidate, and about as frequent as its additional slow probes. */
  newCalls: z.array(z.string()).readonly().optional(),
})

export type TailBins = z.infer<typeof tailBins>
export type RttTail = z.infer<typeof rttTail>
export type WaitPurpose = z.infer<typeof waitPurpose>
export type TailCause = z.infer<typeof tailCause>
export type Tail = z.infer<typeof tail>
