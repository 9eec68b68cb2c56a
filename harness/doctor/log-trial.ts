/**
 * The experiment that shows what a program's log lines mean. A healthy cluster and a short pause are the controls, and
 * then a member is crashed and restarted. `patterns/` draws the conclusions.
 */

import { hostname } from 'node:os'
import { UserError } from '../machine/errors.ts'
import { type Restart, tryRestart } from './command-forms.ts'
import type { LoggedCluster, TrialObserver } from './logged-cluster.ts'
import { type Choice, chooseExamples, isStar } from './patterns/choose-examples.ts'
import { meaningOf } from './patterns/line-meaning.ts'
import { outageMs } from './patterns/outage-length.ts'
import {
  pausedMemberOf,
  peersIn,
  type Stall,
  type TrialLog,
  victimOf,
} from './patterns/trial-log.ts'

export type LearntLog = Choice & {
  /** The first member's address, and its first lines. */
  readonly address: string
  readonly lines: readonly string[]
  /** With three, one usually learns of the crash by gossip, which a program may word differently. */
  readonly survivors: number
  /** How long the victim was down. */
  readonly outageMs: number
  /** Undefined if the experiment ended before it. */
  readonly restart: Restart | undefined
  /** How a survivor exited after the crash, which ended the experiment. */
  readonly survivorExit?: string
  /**
   * Set if members that joined through one seed did not learn of each other. `all-peers`: a member that was given all
   * others as its seeds did. `none`: that did not help either.
   */
  readonly starRemedy?: 'all-peers' | 'none'
}

export const FIX_EXIT = 'Fix the cause of the exit.'

/** It costs about one probe at the usual intervals, and is shorter than the usual suspicion timeouts. */
export const PAUSE_MS = 1000
const RECOVERY_MS = 1500
const HEALTHY_MS = 3000
const FIRST_JOIN_MS = 1500
/** Gossip reaches four members within a few protocol periods. */
const GOSSIP_MS = 8000
/** The time between two replays of the log, as a multiple of the time that one takes. */
const REPLAY_REST = { factor: 10, msMax: 2500 }
const STALL_MS = 200
const POLL_MS = 500
const LINES_SHOWN = 5

export class LogTrial {
  readonly #members: LoggedCluster
  /** What this program needs beyond our fixed waits. */
  readonly #patienceMs: number
  readonly #addresses: readonly string[]
  readonly #formedAtMs = performance.now()
  readonly #steps = { pausedAtMs: Infinity, crashedAtMs: Infinity, restartedAtMs: Infinity }
  readonly #contactsAtMs: number[] = []
  readonly #stalls: Stall[] = []
  #recent: { readonly choice: Choice; readonly untilMs: number } | undefined

  /** Grows the cluster. `contactMs` is how long members take to send to each other. Undefined if the first member exits. */
  static async start(members: LoggedCluster, contactMs: number): Promise<LogTrial | undefined> {
    const { cluster, seed } = members
    const hasListened = await members.untilListening(seed)
    if (members.isOver) return undefined
    if (!hasListened) {
      throw new UserError(`${seed} listens on no port after ${members.startMs / 1000} s`, {
        suggestion: [
          'Run the command by hand to see what it waits for.',
          ...firstLines(members),
        ].join('\n'),
      })
    }
    // A program that is slow to start, such as a JVM, is also slow to join.
    const patienceMs = contactMs + (cluster.nowNs() - cluster.startedAtNs) / 1e6
    await members.grow(members.size - 1)
    return new LogTrial(members, patienceMs)
  }

  private constructor(members: LoggedCluster, patienceMs: number) {
    this.#members = members
    this.#patienceMs = patienceMs
    this.#addresses = members.cluster.addresses
  }

  /** Whether the members promptly log something that looks like a join. Throws if one exits. */
  async logsPeers(): Promise<boolean> {
    const isLogged = ({ examples, isBuffered }: Choice): boolean =>
      examples.alive !== undefined && !isBuffered
    await this.#until(isLogged, FIRST_JOIN_MS + this.#patienceMs)
    this.#requireMembers()
    return isLogged(this.#choose())
  }

  async stayHealthy(): Promise<void> {
    await this.#members.wait(this.#formedAtMs + HEALTHY_MS - performance.now())
    const joinsDueAtMs = this.#formedAtMs + FIRST_JOIN_MS + this.#patienceMs
    await this.#until(
      ({ examples }) => examples.alive !== undefined,
      joinsDueAtMs - performance.now(),
    )
    const isSettled = ({ examples, unseen }: Choice): boolean =>
      !examples.alive || unseen.length === 0
    await this.#until(isSettled, GOSSIP_MS + this.#patienceMs)
    this.#requireMembers()
  }

  /** False if the pause has spoilt the cluster for a crash: a member has exited, or seems to be declared dead. */
  async pause(): Promise<boolean> {
    const members = this.#members
    const paused = pausedMemberOf(this.#log)
    this.#steps.pausedAtMs = performance.now()
    members.cluster.pause(paused)
    await members.cluster.wait(PAUSE_MS, members.signal)
    members.cluster.resume(paused)
    await members.wait(RECOVERY_MS)
    const log = this.#log
    const [firstDeath] = log.lines.filter(
      (line) => peersIn(log, line).length > 0 && meaningOf(line.text) === 'dead',
    )
    return !members.isOver && (firstDeath === undefined || firstDeath.atMs < log.pausedAtMs)
  }

  /** `spentMs` is how long `doctor` has taken so far. */
  async crashAndRestart(spentMs: number, observer: TrialObserver): Promise<LearntLog> {
    const members = this.#members
    const victim = victimOf(this.#log)
    observer.note(
      `Crashing one of ${this.#addresses.length} members, to see which line reports its death.`,
    )
    this.#steps.crashedAtMs = performance.now()
    await members.crash(victim)
    await this.#watchOutage(victim, spentMs)
    members.signal.throwIfAborted()
    const survivors = this.#addresses.length - 1
    const trial = {
      survivors,
      address: members.seed,
      lines: firstLines(members),
      outageMs: performance.now() - this.#steps.crashedAtMs,
    }
    const { brokenBy: survivorExit } = members.cluster
    if (survivorExit !== undefined) {
      const { examples, ...choice } = this.#choose()
      return {
        ...trial,
        ...choice,
        examples: { rtt: examples.rtt },
        restart: undefined,
        survivorExit,
      }
    }

    const { dead, alive } = this.#choose().examples
    const rejoins = (): number => this.#recentChoice().rejoinSeenBy.length
    this.#steps.restartedAtMs = performance.now()
    const restart = await tryRestart(members.cluster, victim, {
      signal: members.signal,
      patienceMs: this.#patienceMs,
      takesSeveralSeeds: members.takesSeveralSeeds,
      hasRejoined: dead && alive && (() => rejoins() > 0),
    })
    if (dead && rejoins() > 0)
      await members.until(() => rejoins() === survivors, HEALTHY_MS, POLL_MS)

    const choice = this.#choose()
    const learnt = { ...trial, ...choice, restart }
    if (!isStar(this.#log, choice)) return learnt
    // The restarted member was given all others as its seeds.
    const helps =
      members.takesSeveralSeeds &&
      restart.kind === 'works' &&
      choice.rejoinSeenBy.length === survivors
    return { ...learnt, starRemedy: helps ? 'all-peers' : 'none' }
  }

  async #watchOutage(victim: string, spentMs: number): Promise<void> {
    const members = this.#members
    let packetCount = await members.packetsTo(victim)
    while (!members.isOver) {
      await members.wait(POLL_MS)
      const newCount = await members.packetsTo(victim)
      if (newCount > packetCount) this.#contactsAtMs.push(performance.now())
      packetCount = newCount
      const log = this.#log
      const isEnough = (choice: Choice): boolean =>
        log.nowMs - log.crashedAtMs >= outageMs(log, choice, spentMs)
      if (isEnough(this.#recentChoice()) && isEnough(this.#choose())) return
    }
  }

  get #log(): TrialLog {
    return {
      ...this.#steps,
      members: this.#addresses,
      lines: this.#members.lines,
      hostname: hostname(),
      nowMs: performance.now(),
      stalls: this.#stalls,
      contactsAtMs: this.#contactsAtMs,
    }
  }

  /** No line is read during a replay, so replays of a long log are kept rare. They would distort the lines' times. */
  #recentChoice(): Choice {
    const recent = this.#recent
    return recent !== undefined && performance.now() < recent.untilMs
      ? recent.choice
      : this.#choose()
  }

  #choose(): Choice {
    const fromMs = performance.now()
    const choice = chooseExamples(this.#log)
    const toMs = performance.now()
    if (toMs - fromMs > STALL_MS) this.#stalls.push({ fromMs, toMs })
    const restMs = Math.min(REPLAY_REST.msMax, REPLAY_REST.factor * (toMs - fromMs))
    this.#recent = { choice, untilMs: toMs + restMs }
    return choice
  }

  #until(condition: (choice: Choice) => boolean, timeoutMs: number): Promise<boolean> {
    return this.#members.until(() => condition(this.#recentChoice()), timeoutMs, POLL_MS)
  }

  #requireMembers(): void {
    const { signal, cluster } = this.#members
    signal.throwIfAborted()
    if (cluster.brokenBy !== undefined)
      throw new UserError(cluster.brokenBy, { suggestion: FIX_EXIT })
  }
}

function firstLines(members: LoggedCluster): string[] {
  return members.linesOf(members.seed).slice(0, LINES_SHOWN)
}
