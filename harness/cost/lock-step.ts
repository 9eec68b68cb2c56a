/**
 * Keeps the peers in step with the member: each of their moves waits until the member has handled the last one. It also
 * adds up the time in which the member had work, and neither ran nor waited for a CPU.
 *
 * That time is sampled. It cannot be computed from the scheduler's totals, because on a busy machine one thread's wait for a
 * CPU overlaps another's sleep, and would hide it.
 */
import type { Peers, ScriptStatus } from '../cluster/members/peers.ts'
import { UserError } from '../machine/errors.ts'
import { isRunnable } from '../machine/process-info.ts'
import { waitFor } from '../machine/wait.ts'
import { WorkUndone } from './measured-phase.ts'
import type { Activity, Meter } from './meter.ts'

type Sample = Activity & {
  readonly atMs: number
  readonly status: ScriptStatus
  /** Neither the member nor the peers could run. */
  readonly isAsleep: boolean
}

/** What the member still owes the peers. */
export type PendingWork = (status: ScriptStatus) => boolean

type Wait = {
  readonly isPending?: PendingWork
  /** The member has finished if it has not run for this long. */
  readonly quietMs?: number
  /** The time without work and without progress after which the wait is given up. */
  readonly patienceMs?: number | undefined
}

/** A member that sleeps for longer than this within its work is recognized by what it owes. */
const QUIET_MS = 20
/** Samples cost CPU time, and only runs without Valgrind need many, to time the member's waits. */
const POLL_MS = { plain: 10, counted: QUIET_MS, max: 50, share: 0.2 }
/** While the member runs, the peers are asked for its progress this often. */
const ASK_MS = 500
/** A sample stands for the time since the last one, but not for more than this: the harness may have stalled. */
const SAMPLE_MS_MAX = 50
/** A member that sleeps for this long will not do what is still missing. */
const PATIENCE_MS = 4000
/** The same for one that spins. Under Valgrind, a state sync can take seconds. */
const SPINNING_S_MAX = 15
/** A member at rest that does not pause within this time has fast timers. */
const FIRST_PAUSE_MS = 500
/** A member need not gossip what it hears, so it gets less time for that. */
const ECHO_MS = 1500

export class LockStep {
  /** The time for which the member has been blocked so far. */
  blockedS = 0
  readonly #peers: Peers
  readonly #meter: Meter
  readonly #signal: AbortSignal
  /** Whether the member ever stops running between deliveries. If not, only the lack of a runnable thread shows that the member has finished. */
  #pauses = true
  #echoes = true
  /** The sleep with which the waits since the last delivery have ended. It was rest, unless work turns out to be left. */
  #restedS = 0
  #askedAtMs = 0

  constructor(peers: Peers, meter: Meter, signal: AbortSignal) {
    this.#peers = peers
    this.#meter = meter
    this.#signal = signal
  }

  /** Call it once, before the first phase. */
  async begin(): Promise<void> {
    await this.wait({ patienceMs: FIRST_PAUSE_MS })
    await this.settle()
  }

  /** Delivers all changes, stage by stage, and empties the member's broadcast queue after each. */
  async settle(): Promise<void> {
    do {
      await this.deliver()
      // In production, rounds of gossip empty the queue. One keeps their code in the count.
      if (this.#meter.tell('gossip')) await this.wait()
      await this.drain()
    } while ((await this.status()).backlog > 0)
  }

  /** Delivers one stage. */
  async deliver(): Promise<void> {
    do {
      this.#peers.pace({ kind: 'deliver' })
      this.#restedS = 0
      await this.wait()
    } while (((await this.status()).outstanding?.datagrams ?? 0) > 0)
  }

  /**
   * Returns whether the member has gossiped every delivered change. If it has not, it may be asleep under a lock, so it is
   * pinged again whenever it has run. Pings by the clock would add work that depends on the machine. It may also have woken
   * just after the last ping, so it gets one more before it is given up.
   */
  async drain(): Promise<boolean> {
    let progress = { unechoed: Number.POSITIVE_INFINITY, atMs: 0, blockedS: 0 }
    let isLastPing = false
    for (;;) {
      this.#peers.drain(true)
      await this.require(({ isDraining }) => isDraining, 'did not answer every probe')
      const { unechoed = 0 } = (await this.status()).outstanding ?? {}
      if (unechoed === 0) return true
      if (unechoed < progress.unechoed) {
        progress = { unechoed, atMs: performance.now(), blockedS: this.blockedS }
        isLastPing = !this.#echoes
      }
      if (isLastPing) break
      this.blockedS += this.#restedS
      this.#restedS = 0
      const { usedS } = this.#meter.activity()
      const isPending = (): boolean => this.#meter.activity().usedS === usedS
      isLastPing =
        performance.now() >= progress.atMs + ECHO_MS ||
        !(await this.wait({ isPending, patienceMs: ECHO_MS }))
    }
    this.#echoes = false
    this.blockedS = progress.blockedS
    this.#peers.pace({ kind: 'give-up' })
    return false
  }

  /** `symptom` is a predicate, such as "did not answer a state sync". */
  async require(isPending: PendingWork, symptom: string, extraMs = 0): Promise<void> {
    if (await this.wait({ isPending, patienceMs: PATIENCE_MS + extraMs })) return
    throw new WorkUndone(symptom, 'it was idle, and the peers were still waiting')
  }

  /** Waits until the member owes nothing and has come to rest. Returns false if it still owes something. */
  async wait(wait: Wait = {}): Promise<boolean> {
    const { isPending = () => false, quietMs = QUIET_MS, patienceMs = PATIENCE_MS } = wait
    // The peers answer in order, so they have sent everything when they have answered.
    const status = await this.status()
    const first = { ...this.#meter.activity(), atMs: performance.now(), status, isAsleep: false }
    let [last, progress, quietSinceMs] = [first, first, first.atMs]
    let [blockedMs, unconfirmedMs] = [0, 0]
    const pollMsMin = POLL_MS[this.#meter.isCounted ? 'counted' : 'plain']
    for (;;) {
      const elapsedMs = last.atMs - first.atMs
      const pollMs = Math.min(POLL_MS.max, Math.max(pollMsMin, POLL_MS.share * elapsedMs))
      await waitFor(pollMs, this.#signal)
      const now = await this.#sample(last)
      const owes = isPending(now.status)
      const hasRun = now.isRunnable || (this.#pauses && now.usedS !== last.usedS)
      // A sleep was part of the work if the member runs again soon, or still owes something.
      if (owes || hasRun) {
        blockedMs += unconfirmedMs
        unconfirmedMs = 0
        quietSinceMs = now.atMs
      }
      if (now.isAsleep) unconfirmedMs += Math.min(SAMPLE_MS_MAX, now.atMs - last.atMs)
      if (now.status.outstanding?.steps !== progress.status.outstanding?.steps) progress = now
      last = now
      if (!owes && !hasRun && now.atMs - quietSinceMs >= quietMs) break
      const idleMs = now.atMs - progress.atMs - busyMs(progress, now)
      const isStuck = idleMs > patienceMs && !now.isRunnable
      if (!isStuck && now.usedS - progress.usedS < SPINNING_S_MAX) continue
      // A shorter wait can end just as the member finishes, which does not show that it never pauses.
      if (!owes && patienceMs < FIRST_PAUSE_MS) break
      if (!owes) this.#pauses = false
      return !owes
    }
    this.blockedS += blockedMs / 1000
    this.#restedS += unconfirmedMs / 1000
    return true
  }

  /** Waits only until the member owes nothing, which takes far less time than to see that it rests. */
  async hurry(isPending: PendingWork): Promise<void> {
    const untilMs = performance.now() + ECHO_MS
    while (isPending(await this.status()) && performance.now() < untilMs)
      await waitFor(1, this.#signal)
  }

  /** Throws if the peers have failed, which is never the member's fault. */
  async status(): Promise<ScriptStatus> {
    this.#signal.throwIfAborted()
    const status = await this.#peers.status()
    this.#askedAtMs = performance.now()
    if (status.unreadable !== null) {
      throw new UserError(
        `the scripted peers could not read a message (${status.unreadable.reason})`,
      )
    }
    if (status.dropped > 0) throw new UserError('the scripted peers dropped a datagram')
    return status
  }

  /** The member is read before and after the peers, so that a packet which passes between them is not missed. */
  async #sample({ status }: Sample): Promise<Sample> {
    this.#signal.throwIfAborted()
    const atMs = performance.now()
    const activity = this.#meter.activity()
    // A member that still runs has not finished, whatever the peers say. Only running timers need the time of each probe.
    if (activity.isRunnable && this.#meter.hasStoppedTimers && atMs < this.#askedAtMs + ASK_MS)
      return { ...activity, atMs, isAsleep: false, status }
    const mayBeAsleep = !this.#meter.isCounted && !activity.isRunnable && !isRunnable(status.pid)
    const again = mayBeAsleep ? this.#meter.activity() : undefined
    const isAsleep = again?.isRunnable === false && again.usedS === activity.usedS
    return { ...activity, atMs, isAsleep, status: await this.status() }
  }
}

/** The time between two samples in which the member ran, or waited for a CPU. */
function busyMs(from: Sample, to: Sample): number {
  return 1000 * (to.usedS + to.waitedS - from.usedS - from.waitedS)
}
