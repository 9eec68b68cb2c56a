/**
 * One trial of a program that prints plain logs. It finds the lines in which a member reports itself ready, a peer alive
 * or dead, and a round trip. It also shows whether members learn of each other by gossip.
 */

import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import type { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import type { Slot } from '../../cluster/processes/slot.ts'
import { QUIET_ADVICE } from '../../cluster/processes/startup-advice.ts'
import { UserError } from '../../machine/errors.ts'
import { boundSockets } from '../../machine/port-owner.ts'
import { waitFor } from '../../machine/wait.ts'
import {
  type Environment,
  type Example,
  type Examples,
  exampleIn,
  mentions,
  rttExampleIn,
  WORDS,
} from '../../subjects/starting-adapter.ts'

export type PlainLog = {
  /** The first member's address, and its first lines. */
  readonly address: string
  readonly lines: readonly string[]
  /** Has no example for an event that no log line mentions. */
  readonly examples: Examples
  /** The variables that set the log level in the trial. */
  readonly environment: Environment
  /**
   * Set if members that joined through one seed did not learn of each other. `all-peers`: a member that was given all
   * others as its seeds did. `none`: that did not help either.
   */
  readonly starRemedy?: 'all-peers' | 'none'
}

export type TrialObserver = { note(text: string): void; line(text: string): void }

/** The outcome of a trial that gave up, because the log says too little. */
export const QUIET = 'quiet'
export const FIX_EXIT = 'Fix the cause of the exit.'

/** Lines about a single probe or packet, which say nothing about the peer's state. */
const PROBE_FAILURE = /\b(?:ping|probe|ack|send|sending|connect|dial)/i
const LISTENING = /listen|bound|ready|serving|accepting/i
export const MATCHES_NOTHING = /(?<address>(?!))/
/** How long after it has begun to listen a member may print its first line. */
const FIRST_LINE_MS = 2000
const STEADY_MS = 3000
/** Gossip reaches three members within a few protocol periods. */
const GOSSIP_MS = 8000
/** The time that memberlist needs to declare a member dead when few others confirm the suspicion. */
const DETECTION_MS = 30_000
const POLL_MS = 100
const LINES_SHOWN = 5

/** Grows a cluster from one member, crashes one, and reads the examples from what they log meanwhile. */
export class LogTrial {
  readonly #cluster: ProcessCluster
  /** By member. The lists grow during the trial. */
  readonly #lines: ReadonlyMap<string, readonly string[]>
  readonly #startMs: number
  readonly #signal: AbortSignal
  readonly #seed: string

  constructor(
    cluster: ProcessCluster,
    lines: ReadonlyMap<string, readonly string[]>,
    startMs: number,
    signal: AbortSignal,
  ) {
    this.#cluster = cluster
    this.#lines = lines
    this.#startMs = startMs
    this.#signal = signal
    this.#seed = cluster.addresses[0] ?? ''
  }

  /** Undefined if the first member exits, or the trial is aborted. */
  async learn(
    givesUp: boolean,
    takesPeers: boolean,
    observer: TrialObserver,
  ): Promise<Omit<PlainLog, 'environment'> | typeof QUIET | undefined> {
    const [cluster, seed] = [this.#cluster, this.#seed]
    const hasListened = await this.#until(() => this.#allListen(), this.#startMs)
    const startUpMs = Math.round((cluster.nowNs() - cluster.startedAtNs) / 1e6)
    const firstLineMs = givesUp ? FIRST_LINE_MS : this.#startMs
    if (hasListened) await this.#until(() => this.#linesOf(seed).length > 0, firstLineMs)
    if (cluster.brokenBy !== undefined || this.#signal.aborted) return undefined
    if (this.#linesOf(seed).length === 0) {
      if (givesUp && hasListened) return QUIET
      throw new UserError(`the member printed nothing within ${this.#startMs / 1000} s`, {
        suggestion: `${QUIET_ADVICE} Also check that it flushes after each line.`,
      })
    }
    if (!hasListened) return { ...this.#firstLines(), examples: {} }

    // As in a run, members join through the first one.
    const bystander = await this.#join([seed])
    const victim = await this.#join([seed])
    await this.#until(() => false, STEADY_MS)
    const alive = (): Example | undefined => exampleIn(this.#linesOf(seed), victim, WORDS.alive)
    // A program that is slow to start, such as a JVM, is also slow to join.
    const reportsPeers = await this.#until(alive, 2 * startUpMs)
    const gossipMs = GOSSIP_MS + 2 * startUpMs
    const isStar =
      reportsPeers &&
      !takesPeers &&
      !(await this.#until(() => this.#knowEachOther(bystander, victim), gossipMs))
    if (cluster.brokenBy !== undefined)
      throw new UserError(cluster.brokenBy, { suggestion: FIX_EXIT })
    if (this.#signal.aborted) return undefined
    if (givesUp && !reportsPeers) return QUIET

    observer.note(
      `No member has printed an event. Crashing one of three, and waiting up to ${DETECTION_MS / 1000} s for a log line about it.`,
    )
    const beforeCrash = { ready: this.#readyExample(), alive: alive() }
    const afterCrash = await this.#crash(victim)
    const rtt = rttExampleIn([...this.#lines.values()].flat(), cluster.addresses)
    return {
      ...this.#firstLines(),
      examples: { ...beforeCrash, ...afterCrash, rtt },
      ...(isStar && { starRemedy: await this.#tryAllPeers([seed, bystander], gossipMs) }),
    }
  }

  #readyExample(): Example | undefined {
    const lines = this.#linesOf(this.#seed)
    const listening = lines.find((line) => LISTENING.test(line))
    return (
      exampleIn(lines, this.#seed, WORDS.ready) ??
      (listening === undefined ? undefined : { line: listening, address: this.#seed })
    )
  }

  async #crash(victim: string): Promise<Examples> {
    const linesBefore = this.#linesOf(this.#seed).length
    await this.#cluster.kill(victim)
    const example = (words: RegExp, excluded: RegExp): Example | undefined => {
      const lines = this.#linesOf(this.#seed).slice(linesBefore)
      return exampleIn(
        lines.filter((line) => !excluded.test(line)),
        victim,
        words,
      )
    }
    const dead = (): Example | undefined =>
      example(WORDS.dead, new RegExp(`${WORDS.suspect.source}|${PROBE_FAILURE.source}`, 'i'))
    await this.#until(dead, DETECTION_MS)
    return {
      suspect: example(WORDS.suspect, MATCHES_NOTHING),
      dead: dead() ?? example(WORDS.dead, WORDS.suspect),
    }
  }

  /** This comes last, because a program that takes only one seed may exit. */
  async #tryAllPeers(peers: readonly string[], timeoutMs: number): Promise<'all-peers' | 'none'> {
    const newcomer = await this.#join(peers)
    const knowsAll = (): boolean => peers.every((peer) => this.#knowEachOther(newcomer, peer))
    return (await this.#until(knowsAll, timeoutMs)) ? 'all-peers' : 'none'
  }

  async #join(seeds: readonly string[]): Promise<string> {
    this.#signal.throwIfAborted()
    const address = await this.#cluster.join({ seeds })
    await this.#until(() => this.#allListen(), this.#startMs)
    return address
  }

  #knowEachOther(one: string, other: string): boolean {
    const knows = (member: string, peer: string): boolean =>
      this.#linesOf(member).some((line) => mentions(line, hostOf(peer)))
    return knows(one, other) && knows(other, one)
  }

  async #allListen(): Promise<boolean> {
    const running = this.#cluster.slots.filter(({ process }) => process.isRunning)
    return running.length > 0 && (await Promise.all(running.map(isListening))).every(Boolean)
  }

  #firstLines(): Pick<PlainLog, 'address' | 'lines'> {
    return { address: this.#seed, lines: this.#linesOf(this.#seed).slice(0, LINES_SHOWN) }
  }

  #linesOf(member: string): readonly string[] {
    return this.#lines.get(member) ?? []
  }

  /** False if the time is up, a member has exited, or the trial is aborted. */
  async #until(condition: () => unknown, timeoutMs: number): Promise<boolean> {
    // Polls are counted instead of time, so that a stall of the machine is not taken for a member's silence.
    let leftMs = timeoutMs
    while (!this.#signal.aborted && this.#cluster.brokenBy === undefined) {
      if (await condition()) return true
      if (leftMs <= 0) break
      leftMs -= POLL_MS
      await waitFor(POLL_MS, this.#signal)
    }
    return false
  }
}

async function isListening({ address, process }: Slot): Promise<boolean> {
  return (await boundSockets(process.pid)).some(({ port }) => port === portOf(address))
}
