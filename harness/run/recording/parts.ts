/** Parts of a record, each worked out by itself: one that fails is left out, and the record says so. */
import type { Warning } from '../../../analysis/records/run-record.ts'
import { messageOf, UserError } from '../../machine/errors.ts'

export class Parts {
  readonly missing: Warning[] = []

  /** `without` stands in for what could not be worked out. */
  workOut<T>(part: string, without: T, work: () => T): T {
    try {
      return work()
    } catch (error) {
      this.#miss(part, error)
      return without
    }
  }

  /** The same for what takes time. What a person has to do something about, such as a full disk, is thrown. */
  async make<T>(part: string, without: T, work: () => Promise<T>): Promise<T> {
    try {
      return await work()
    } catch (error) {
      if (error instanceof UserError) throw error
      this.#miss(part, error)
      return without
    }
  }

  #miss(part: string, error: unknown): void {
    this.missing.push({
      code: 'part-missing',
      message: `${part} could not be produced: ${messageOf(error)}`,
      advice: 'The rest of the record is complete.',
    })
  }
}
