/** Follows what the real members and the peers send each other, and feeds it to each member's `MemberConduct` and to the `AckLog`. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { suspicionTimeoutMs } from '../../agent/protocol/suspicion-timeout.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { getOrInsert } from '../../analysis/records/get-or-insert.ts'
import { readText } from '../machine/process-info.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { readTreeTimes, type TreeTimes } from '../machine/thread-times.ts'
import { waitFor } from '../machine/wait.ts'
import { type Conditions, combine, NO_FAULTS } from '../network/conditions/conditions.ts'
import type { AckLog, Activity } from './ack-log.ts'
import { type Limits, MemberConduct, type Step } from './member-conduct.ts'
import type { Exchanges } from './process/control.ts'

/** What the watch needs to know about the peers. */
export type WatchedPeers = {
  readonly count: number
  readonly isPaced: boolean
  protocol(): ProtocolConfig
  /** How late we may learn of a change in a member's list, because its adapter polls it. */
  readonly pollMs: number
  exchanges(): Promise<Exchanges>
  /** Whether the peer runs, and the member knows that. It may ignore the pings of others. */
  isAcquainted(member: string, peer: string): boolean
  listsGone(member: string, peer: string): boolean
  unlistedBy(member: string): string[]
  hasDropped(member: string, peer: string): boolean
}

/** A member that runs, and that no scenario has paused. */
export type WatchedMember = { readonly address: string; readonly pid: number }

const STEP_MS = 250
/** A longer step means that the harness, the peers or the machine stalled. A member may then block on its output. */
const STEP_MS_MAX = 1.5 * STEP_MS
/** If the harness has not read a member's output for this long, a full pipe may have held up its acks. */
const STALL_MS_MIN = 1000
/** No member gets less time than this for an ack, and for an update. Valgrind makes everything slower. */
const ANSWER_MS_MIN = { plain: 2000, paced: 5000 }
const UPDATE_MS_MIN = 5000
/** With more unsent broadcasts than this, a member may not have been told of a join yet. */
const BACKLOG_MAX = 100

export class ConductWatch {
  ackLog: AckLog | undefined
  /** The network faults that were in force at any time since the previous step. */
  readonly #faults = new Set<{ readonly conditions: Conditions; hasEnded: boolean }>()
  readonly #peers: WatchedPeers
  /** By process, because a member that is restarted begins anew. */
  readonly #conducts = new Map<number, MemberConduct>()
  readonly #times = new Map<number, TreeTimes | undefined>()
  readonly #ended = new AbortController()

  constructor(peers: WatchedPeers) {
    this.#peers = peers
  }

  /** Resolves after `end`, or when the peers' process has failed. */
  async watch(members: () => readonly WatchedMember[]): Promise<void> {
    const { signal } = this.#ended
    for (let lastMs = performance.now(); !signal.aborted; await waitFor(STEP_MS, signal)) {
      const ended = [...this.#faults].filter(({ hasEnded }) => hasEnded)
      const exchanges = await this.#peers.exchanges().catch(() => undefined)
      if (exchanges === undefined || signal.aborted) return
      const elapsedMs = performance.now() - lastMs
      lastMs += elapsedMs
      const conditions = [...this.#faults].map((fault) => fault.conditions)
      for (const fault of ended) this.#faults.delete(fault)
      this.#stepAll(members(), exchanges, elapsedMs, conditions)
    }
  }

  /** Returns the function that ends the fault. It still excuses the pings of the step in which it ends. */
  allowFor(conditions: Conditions): () => void {
    const fault = { conditions, hasEnded: false }
    this.#faults.add(fault)
    return () => {
      fault.hasEnded = true
    }
  }

  end(): void {
    this.#ended.abort()
  }

  /** One warning of each kind, about the first member that has it. */
  warnings(): Finding[] {
    const all = [...this.#conducts.values()].flatMap((conduct) => conduct.warnings())
    return all.filter(({ code }, index) => all.findIndex((one) => one.code === code) === index)
  }

  #stepAll(
    members: readonly WatchedMember[],
    exchanges: Exchanges,
    elapsedMs: number,
    conditions: readonly Conditions[],
  ): void {
    const peers = this.#peers
    const pings = exchanges.pings.filter(
      ({ member, from }) => peers.isPaced || peers.isAcquainted(member, from),
    )
    const activity = new Map<string, Activity>()
    for (const member of members) {
      const spent = this.#readActivity(member.pid)
      activity.set(member.address, spent)
      const ownMs = this.#ownMs(member.pid, spent, elapsedMs)
      this.#step(member, { ...exchanges, pings }, ownMs, conditions)
    }
    // Under a network fault, the time until an ack is not the member's own.
    const timed = pings.filter(({ member }) => conditions.length === 0 && activity.has(member))
    const { atMs } = exchanges
    const stalls =
      elapsedMs > STALL_MS_MIN ? [{ fromMs: atMs - elapsedMs, toMs: atMs }] : exchanges.stalls
    this.ackLog?.take({ ...exchanges, pings: timed, stalls, activity })
  }

  #step(
    { address, pid }: WatchedMember,
    { pings, acks, departures, backlog }: Exchanges,
    ownMs: number,
    conditions: readonly Conditions[],
  ): void {
    const peers = this.#peers
    const { lossChance, delayMs } = effectOf(conditions)
    const step: Step = {
      pings: pings.filter(({ member }) => member === address),
      acks,
      // In a cost run, a member may hold its reports back until the end of a phase, which then checks its departures.
      departures: peers.isPaced ? [] : departures.filter(({ member }) => member === address),
      ownMs,
      lossChance,
      listsGone: (peer) => peers.listsGone(address, peer),
      unlisted: backlog > (peers.isPaced ? 0 : BACKLOG_MAX) ? [] : peers.unlistedBy(address),
      hasDropped: (peer) => peers.hasDropped(address, peer),
    }
    const conduct = getOrInsert(this.#conducts, pid, () => new MemberConduct(address))
    conduct.take(step, this.#limits(delayMs))
  }

  #limits(delayMs: number): Limits {
    const { isPaced, count } = this.#peers
    const protocol = this.#peers.protocol()
    // Paced members get long timeouts to keep their timers out of the work, and not as a promise.
    const answerMs = isPaced
      ? ANSWER_MS_MIN.paced
      : Math.max(ANSWER_MS_MIN.plain, protocol.probeTimeoutMs)
    return {
      answerMs: answerMs + delayMs,
      updateMs:
        Math.max(UPDATE_MS_MIN, 2 * protocol.probeIntervalMs) + delayMs + this.#peers.pollMs,
      suspicionMs: suspicionTimeoutMs(protocol, count, 0),
      isPaced,
    }
  }

  #readActivity(pid: number): Activity {
    const [before, after] = [this.#times.get(pid), readTreeTimes(pid)]
    this.#times.set(pid, after)
    const spentMs = (key: 'usedS' | 'waitedS'): number =>
      before && after ? Math.max(0, after[key] - before[key]) * 1000 : 0
    return { usedMs: spentMs('usedS'), waitedMs: spentMs('waitedS') }
  }

  /**
   * The part of a step in which the member did not wait for a CPU. If a tool slows it, only its idle time counts: a
   * member that is stopped or deadlocked does not run at all.
   */
  #ownMs(pid: number, { usedMs, waitedMs }: Activity, elapsedMs: number): number {
    // The time in a tracer's hands looks like sleep.
    if (usedMs > 0 && pidsOfTree(pid).some(isTraced)) return 0
    const excusedMs = waitedMs + (this.#peers.isPaced ? usedMs : 0)
    return Math.max(0, Math.min(STEP_MS_MAX, elapsedMs - excusedMs))
  }
}

function isTraced(pid: number): boolean {
  return /^TracerPid:\s+[1-9]/m.test(readText(`/proc/${pid}/status`))
}

/** What injected faults do to a ping and its ack. A fault whose effect has no bound counts as a certain loss. */
function effectOf(conditions: readonly Conditions[]): { lossChance: number; delayMs: number } {
  const link = conditions.reduce(combine, NO_FAULTS)
  const isUnbounded =
    link.cut ||
    Number.isFinite(link.bytesPerSecond) ||
    conditions.some(({ interfaceDown, hold, starvedMs }) => interfaceDown || hold || starvedMs)
  return {
    lossChance: isUnbounded ? 1 : 1 - ((1 - link.loss) * (1 - link.damage)) ** 2,
    // Over TCP, each direction also needs a handshake.
    delayMs: 6 * (link.delayMs + link.jitterMs),
  }
}
