/** A conformance case: faults to inject into a formed cluster, and what to expect after each. */
import type { Trial } from '../trial.ts'

export interface Case {
  /** One line, shown by --list. */
  readonly summary: string
  /** The initial cluster size, if less than `CASE_MEMBERS`. */
  readonly members?: number
  /** Slow cases start first. */
  readonly isSlow?: boolean
  /** The case isolates a member and does not require it to rejoin. */
  readonly mayEndSplit?: boolean
  run(trial: Trial): Promise<void>
}
