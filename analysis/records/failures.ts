/** How often the runs of one subject failed through its own fault, as stored in comparisons, bisections and sweeps. */
import { z } from 'zod'
import { memberExit } from './member-exit.ts'
import { readonlyObject } from './schemas.ts'

/** The ways in which a subject can fail, worst first. `findings/run-kinds.ts` says what each command does with each. */
export const FAILURE_KINDS = [
  'exit',
  'thread-crash',
  'exit-on-stop',
  'thread-crash-on-stop',
  'race',
  'violation',
  'hung-on-stop',
  'flood',
  'growth',
  'not-formed',
  'not-converged',
  'peers-unknown',
  'hung',
  'probes-unanswered',
  'wrong-member-list',
  'fell-apart',
  'work-undone',
  'missed-expectation',
  'crashes-missed',
  'not-recovered',
  'saturated',
  'updates-damaged',
  'updates-unknown',
  'updates-repeated',
  'backlog',
  'overwhelmed',
  'false-deaths',
  'false-suspicions',
  'cpu-overload',
  'incomplete',
  'logged-error',
] as const

export type FailureKind = (typeof FAILURE_KINDS)[number]

/** The fields of a `Failure` that results store. They are enough to tell it from others, and to find it in the code. */
export const storedFailure = z.object({
  kind: z.enum(FAILURE_KINDS),
  /** Stays the same when the failure repeats. Its label is for people: code reads `kind`. */
  signature: z.string(),
  /** Whether a stack trace locates it. */
  hasStack: z.boolean(),
  /** Only in files of 0.7.0 to 0.15.0: its signatures in earlier releases. */
  formerSignatures: z.array(z.string()).readonly().optional(),
  /** The member's own words. Absent if there are none. */
  quote: z.array(z.string()).readonly().optional(),
  /** File and line. */
  location: z.string().optional(),
})

export type StoredFailure = Readonly<z.infer<typeof storedFailure>>

/** The stored summary of a run that had failures. */
export const failedRun = readonlyObject({
  /**
   * `exit`: a member exited by itself. `convergence`: members hung, or did not all see each other. `updates`: the
   * cluster saturated or missed too many updates.
   */
  name: z.enum(['exit', 'convergence', 'updates']),
  /** The run's folder name. */
  run: z.string(),
  nodes: z.number(),
  exits: z.array(memberExit).readonly(),
  /** For a failure other than an exit: a predicate such as `hung`, and what was observed. */
  symptom: z.string().optional(),
  detail: z.string().optional(),
  /** What stays the same when this failure repeats. Absent in files of earlier releases. */
  signature: z.string().optional(),
  /** All failures of the run, worst first. Absent in files of earlier releases, and if only the other side's runs show it. */
  shown: z.array(storedFailure).readonly().optional(),
  /** Whether the cluster failed before the measurement began. */
  isAtStart: z.boolean(),
  advice: z.string().nullable(),
})

/** Counts every attempt, including warm-ups and repeats. */
export const failureCount = readonlyObject({
  runs: z.number(),
  failed: z.number(),
  /** How many of the failed runs had an exit. */
  exited: z.number(),
  /** How many of them did not carry their updates. Absent if none. */
  undelivered: z.number().optional(),
  /** How many runs showed each signature, worst first. Absent in files of earlier releases. */
  shown: z
    .array(storedFailure.extend({ runs: z.number() }))
    .readonly()
    .optional(),
  /** The first exit, or else the first failure. */
  example: failedRun.optional(),
})

export const failures = readonlyObject({
  base: failureCount,
  candidate: failureCount,
  /** The part of the usual error rate at which a side is blamed, if several measurements share that rate. */
  errorShare: z.number().optional(),
  /**
   * The side that fails significantly more often, or `both` if failures on both sides prevented a verdict. Otherwise
   * null.
   */
  blamed: z.enum(['base', 'candidate', 'both']).nullable(),
})

export type FailedRun = z.infer<typeof failedRun>
export type FailureCount = z.infer<typeof failureCount>
export type FailureTally = Pick<FailureCount, 'runs' | 'failed' | 'exited' | 'shown'>
export type Failures = z.infer<typeof failures>
