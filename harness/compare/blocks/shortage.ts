/**
 * Decides whether a run that was short of CPU enters its block. A shortage that both sides share only widens the
 * intervals, and a shared runner may never be quiet. A run that was short of CPU on one side only is repeated.
 */
import { findingOf } from '../../../analysis/judgement/findings/assess-run.ts'
import { judgeCpuDelay } from '../../../analysis/metrics/cpu-shortage.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import type { BlockSet } from './block-set.ts'

/** Delays of the whole machine. These affect simultaneous runs equally, even if only one reading exceeds its limit. */
const MACHINE_SOURCES: readonly string[] = ['steal', 'throttling', 'harness']

export class Shortages {
  readonly #latestRunBySide = new Map<SideName, RunRecord>()
  readonly #acceptedRunIds: Set<string | null>
  /** The names of the trials in which at least one attempt was short of CPU. */
  readonly #trialsShortOfCpu = new Set<string>()

  /** The runs that stored blocks accepted stay accepted. */
  constructor({ blocks }: Pick<BlockSet, 'blocks'>) {
    const blocksShortOfCpu = blocks.filter(({ isShortOfCpu }) => isShortOfCpu)
    this.#acceptedRunIds = new Set(
      blocksShortOfCpu.flatMap((block) => SIDES.map((side) => block[side])),
    )
  }

  /** Decides which of these simultaneous attempts to accept despite a CPU shortage. */
  take(
    attempts: readonly {
      readonly trial: { readonly name: string; readonly arm: SideName }
      readonly record?: RunRecord | undefined
    }[],
  ): void {
    for (const { trial, record } of attempts)
      if (record) this.#latestRunBySide.set(trial.arm, record)
    for (const { trial, record } of attempts) {
      if (!record?.cpuDelay?.isShort) continue
      const isRepeat = this.#trialsShortOfCpu.has(trial.name)
      this.#trialsShortOfCpu.add(trial.name)
      // A pool repeats the run among fewer clusters, which usually ends the shortage.
      if (record.parallel && !isRepeat) continue
      // Clusters that lose real-time priority starve each other, which would hide a change in the other blocks.
      if (findingOf(record, 'realtime-lost') && !isRepeat) continue
      const oppositeRun = this.#latestRunBySide.get(trial.arm === 'base' ? 'candidate' : 'base')
      const isShared =
        oppositeRun?.cpuDelay?.isShort || (attempts.length > 1 && isMachineWideShortage(record))
      // A side whose own load keeps causing a CPU shortage is slow, and discarding its runs would hide that.
      if (isShared || (isRepeat && record.cpuDelay.isOwnLoad)) this.#acceptedRunIds.add(record.id)
    }
  }

  accepts(record: RunRecord | undefined): boolean {
    return record !== undefined && this.#acceptedRunIds.has(record.id)
  }
}

function isMachineWideShortage({ cpuDelay }: RunRecord): boolean {
  const machineDelays =
    cpuDelay?.delays.filter(({ source }) => MACHINE_SOURCES.includes(source)) ?? []
  return cpuDelay !== undefined && judgeCpuDelay(machineDelays, cpuDelay.limits).isShort
}
