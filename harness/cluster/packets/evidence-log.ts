/** Collects the packet evidence that is stored with a run. */
import type { Evidence } from '../../../analysis/packets/evidence.ts'
import type { PacketEvidence } from '../../../analysis/records/packet-evidence.ts'

export type TimedEvidence = {
  readonly evidence: Extract<Evidence, { kind: PacketEvidence['kind'] }>
  readonly atNs: number
}

const ENTRIES_MAX = 10_000

export class EvidenceLog {
  /** The earliest are kept, because they show when a fault began. */
  readonly entries: TimedEvidence[] = []

  add(evidence: Evidence, atNs: number): void {
    const { kind } = evidence
    const isStored = kind === 'advertises' || kind === 'name-conflict' || kind === 'rejection'
    if (isStored && this.entries.length < ENTRIES_MAX) this.entries.push({ evidence, atNs })
  }
}

export function evidenceRows(
  entries: readonly TimedEvidence[],
  clock: { secondsAt(atNs: number): number },
): PacketEvidence[] {
  return entries.map(({ evidence, atNs }) => ({ ...evidence, atS: clock.secondsAt(atNs) }))
}
