/** The state that the untimed trials of one comparison share. */

import type { TracedProbes, UntimedTrial } from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Tail } from '../../../analysis/records/tail.ts'
import type { Deadline } from '../../measurements/experiment/deadline.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import type { Pairing } from '../blocks/round.ts'
import type { Reading, StackTable } from './instruments.ts'
import type { SteadyCluster } from './steady-cluster.ts'

/** A higher median RTT. `probesPerS` is the rate of one timed cluster. */
export type Slowdown = {
  readonly delayS: number
  readonly probesPerS: number
  /** The members' CPU use rose by about the delay, so the profile of all their work will show it too. */
  readonly isWork?: boolean
}

export const REPEAT_ADVICE = 'To repeat the untimed trials, resume the measurement with --resume.'

export type Sides = Pick<Pairing, 'folder' | 'builds' | 'runOptions'> & {
  readonly set: Pick<Pairing['set'], 'seed'>
  /** When a Go program's further clusters run, which show its leaks. Default: beside the traced ones. */
  readonly leakTrials?: 'beside' | 'afterwards' | 'never'
}

/** What the timed runs leave to be explained. */
export type OpenQuestion = {
  /** If this is a regression, the trials record what the members do during slow probes, instead of a profile and their memory. */
  readonly tail?: Tail | undefined
  /** Otherwise, with this they also record the typical round trips. */
  readonly slowdown?: Slowdown | undefined
  /** The timed runs have shown a gain, which only a leak can undo. No tool attaches. */
  readonly isMemoryOnly?: boolean | undefined
  readonly deadline?: Deadline | undefined
}

export type Surroundings = Pick<Context, 'signal' | 'observer'> & {
  /** One cluster at a time. */
  readonly isSerial?: boolean | undefined
  readonly deadline?: Deadline | undefined
}

/** What all trials share. */
export type Session = Surroundings & {
  readonly sides: Sides
  /** No tool attaches to a member before this resolves, because blocks may still be timed. It also resolves at an abort. */
  readonly question: Promise<OpenQuestion>
  /** Called with a trial's name when its members run, or when it has ended without them. */
  readonly started: (trial: string) => void
  readonly phases: Readonly<Record<'tracingMs' | 'profilingMs', number>>
  readonly table: StackTable
  /** Every cluster that was started. */
  readonly trials: UntimedTrial[]
  readonly warnings: Finding[]
  watch: Watch
  /** The CPU use of a cluster. It is measured once, so that all trials are profiled at the same frequency. */
  cores?: number
}

/** The clusters that run at the same time. They share one set of instruments, because perf's buffers are limited. */
export type Watch = {
  readonly watched: SteadyCluster[]
  /** The clusters whose memory is sampled. */
  readonly sampled: SteadyCluster[]
  readings?: Promise<Readings>
}

export type Readings = {
  readonly memory?: Reading | undefined
  readonly tools: readonly Reading[]
  readonly probes?: readonly TracedProbes[] | undefined
}

export function isForTail(question: OpenQuestion): question is { readonly tail: Tail } {
  return question.tail?.verdict === 'regression'
}

export function notComparedWarning(what: string, reason: string, advice: string | null): Finding {
  return { code: 'not-explained', message: `${what} were not compared: ${reason}`, advice }
}
