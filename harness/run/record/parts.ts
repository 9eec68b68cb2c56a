/** Computes the parts of a record independently. A part that fails is omitted, with a warning. */
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { messageOf } from '../../machine/errors.ts'

export class Parts {
  readonly missing: Finding[] = []

  /** Returns `fallback` if `work` throws. */
  compute<T>(part: string, fallback: T, work: () => T): T {
    try {
      return work()
    } catch (error) {
      this.miss(part, error)
      return fallback
    }
  }

  miss(part: string, error: unknown): void {
    this.missing.push({
      code: 'part-missing',
      message: `${part} could not be produced: ${messageOf(error)}`,
      advice: 'The rest of the record is complete.',
    })
  }
}
