/**
 * Notices a running member that another declares dead, or suspects for long, although no fault was injected. One of the
 * two has frozen, or keeps a wrong list. A tracer or a busy machine can cause the same, so it is never a failure.
 */
import type { MemberLine } from '../../../agent/contract.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { isRunning, type Slot } from './slot.ts'

type Watched = { readonly isDisturbed: boolean; readonly slots: readonly Slot[] }

/** A member that runs refutes a suspicion well within the longer of these. */
const REFUTATION = { ms: 5000, probeIntervals: 5 }

export class DroppedMembers {
  readonly #refutationMs: number
  /** Since when each suspicion has stood, by its reporter and its target. */
  readonly #suspectedAtNs = new Map<string, number>()
  /** The first finding about each member. */
  readonly #findings = new Map<Slot, string>()

  constructor(probeIntervalMs: number) {
    this.#refutationMs = Math.max(REFUTATION.ms, REFUTATION.probeIntervals * probeIntervalMs)
  }

  take(line: MemberLine, cluster: Watched): void {
    const finding =
      cluster.isDisturbed || line.agent === line.peer ? undefined : this.#findingIn(line)
    if (finding === undefined) return
    const running = cluster.slots.filter(isRunning)
    const slot = running.find(({ address }) => address === line.peer)
    // A member that is leaving may report all its peers as gone.
    if (slot && running.some(({ address }) => address === line.agent))
      getOrInsert(this.#findings, slot, () => finding)
  }

  warnings(): Finding[] {
    // A peer may notice an exit before we do, and the exit is reported by itself.
    const [, finding] =
      [...this.#findings].find(([{ process }]) => process.condition !== 'died') ?? []
    if (finding === undefined) return []
    const advice =
      'Look for a member that freezes or keeps a wrong member list. A tracer, a profiler or a busy machine can cause this too; `swimbench run` measures without a tool.'
    return [
      { code: 'members-dropped', message: `${finding}, although no fault was injected`, advice },
    ]
  }

  #findingIn({ agent, peer, state, timeNs }: MemberLine): string | undefined {
    const pair = `${agent} ${peer}`
    const sinceNs = this.#suspectedAtNs.get(pair) ?? timeNs
    if (state === 'suspect') this.#suspectedAtNs.set(pair, sinceNs)
    else this.#suspectedAtNs.delete(pair)
    if (state === 'dead') return `${agent} declared the running member ${peer} dead`
    const suspectedMs = (timeNs - sinceNs) / 1e6
    if (state !== 'alive' || suspectedMs <= this.#refutationMs) return undefined
    return `${agent} suspected the running member ${peer} for ${Math.floor(suspectedMs / 1000)} s`
  }
}
