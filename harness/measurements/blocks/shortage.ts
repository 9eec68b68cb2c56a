/**
 * Decides whether a run that was short of CPU enters its block. A shortage that both sides share only widens the
 * intervals, and a shared runner may never be quiet. A run that was short of CPU on one side only is repeated.
 */
import { judgeCpuDelay } from '../../../analysis/metrics/cpu-shortage.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { type BlockSet, SIDES, type SideName } from './block-set.ts'

/** Delays of the whole machine. Simultaneous runs suffer them alike, even if only one reading exceeds its limit. */
const MACHINE_SOURCES: readonly string[] = ['steal', 'throttling', 'harness']

export class Shortages {
  readonly #latest = new Map<SideName, RunRecord>()
  readonly #accepted: Set<string | null>
  /** The names of the trials that have had a short attempt. */
  readonly #wereShort = new Set<string>()

  /** The runs that stored blocks accepted stay accepted. */
  constructor({ blocks }: Pick<BlockSet, 'blocks'>) {
    const short = blocks.filter(({ isShortOfCpu }) => isShortOfCpu)
    this.#accepted = new Set(short.flatMap((block) => SIDES.map((side) => block[side])))
  }

  /** Takes attempts that were made at the same time. */
  take(
    attempts: readonly {
      readonly trial: { readonly name: string; readonly arm: SideName }
      readonly record?: RunRecord | undefined
    }[],
  ): void {
    for (const { trial, record } of attempts) if (record) this.#latest.set(trial.arm, record)
    for (const { trial, record } of attempts) {
      if (!record?.cpuDelay?.isShort) continue
      const isRepeat = this.#wereShort.has(trial.name)
      this.#wereShort.add(trial.name)
      // A pool repeats the run among fewer clusters, which usually ends the shortage.
      if (record.parallel && !isRepeat) continue
      const other = this.#latest.get(trial.arm === 'base' ? 'candidate' : 'base')
      const isShared = other?.cpuDelay?.isShort || (attempts.length > 1 && isOfMachine(record))
      // A side that keeps starving itself is slow, and discarding its runs would hide that.
      if (isShared || (isRepeat && record.cpuDelay.isOwnLoad)) this.#accepted.add(record.id)
    }
  }

  accepts(record: RunRecord | undefined): boolean {
    return record !== undefined && this.#accepted.has(record.id)
  }
}

function isOfMachine({ cpuDelay }: RunRecord): boolean {
  const ofMachine = cpuDelay?.delays.filter(({ source }) => MACHINE_SOURCES.includes(source)) ?? []
  return cpuDelay !== undefined && judgeCpuDelay(ofMachine, cpuDelay.limits).isShort
}
