/** A small cluster of a program whose output is not understood yet. It starts with one member, and keeps all they print. */

import { hostOf, portOf } from '../../analysis/readers/packets/address.ts'
import { contractSignIn } from '../cluster/adapted/event-watch.ts'
import { readMemberSockets } from '../cluster/members/member-sockets.ts'
import type { ProcessCluster } from '../cluster/processes/process-cluster.ts'
import { startsInTurn } from '../cluster/processes/start-order.ts'
import { completeRecipe } from '../cluster/recipe/choose-network.ts'
import type { Needs } from '../cluster/recipe/recipe.ts'
import { type ClusterSpec, type StartedCluster, startCluster } from '../cluster/start-cluster.ts'
import { canSeeSockets } from '../machine/port-owner.ts'
import { waitFor } from '../machine/wait.ts'
import type { Adapter } from '../subjects/adapter.ts'
import { plainLine } from '../subjects/log-patterns.ts'
import { takesSeedList } from './command-forms.ts'
import type { LogLine } from './patterns/trial-log.ts'
import type { Environment } from './starting-adapter.ts'

export type Trial = Pick<ClusterSpec, 'program' | 'protocol' | 'signal'> &
  Pick<Needs, 'network' | 'nodes' | 'basePort'>
export type TrialObserver = { note(text: string): void; line(text: string): void }
/** A way to start the program that may make it log more. */
export type Launch = { readonly environment: Environment; readonly prefix?: readonly string[] }

/** Prints an empty line first, so that a silent program counts as ready too. */
const ANNOUNCE = ['/bin/sh', '-c', 'echo; exec "$@"', 'sh']
const MATCHES_NOTHING = /(?<address>(?!))/
const START_MS = 30_000
/** Longer than any trial, so that no member is stopped because the patterns match nothing. */
const ADAPTER_TIMEOUT_MS = 600_000
/** How long a member that listens on some port may take to open its own. If sockets cannot be seen, to start. */
const OWN_PORT_MS = 2000
const POLL_MS = 100
const LINES_MAX = 200_000

export class LoggedCluster implements AsyncDisposable {
  readonly started: StartedCluster
  readonly cluster: ProcessCluster
  readonly seed: string
  /** The members' log lines so far. */
  readonly lines: readonly LogLine[]
  /** How long a member may take to start. */
  readonly startMs: number
  readonly signal: AbortSignal
  /** Whether it is a quoted command to which a restart passes several seeds. */
  readonly takesSeveralSeeds: boolean
  /** The number of members that it has once it has grown. */
  readonly size: number
  readonly #startsInTurn: boolean
  #victim: string | undefined

  static async start(
    trial: Trial,
    { environment, prefix = [] }: Launch,
    observer: Pick<TrialObserver, 'line'>,
  ): Promise<LoggedCluster> {
    const lines: LogLine[] = []
    const line = ({ name }: { name: string }, text: string, isEvent: boolean): void => {
      if (isEvent || text.trim() === '') return
      observer.line(text)
      if (lines.length < LINES_MAX)
        lines.push({ member: name, text: plainLine(text), atMs: performance.now() })
    }
    const { program } = trial
    const adapted = program.adapted && {
      ...program.adapted,
      adapter: lenient(program.adapted.adapter),
    }
    const launch = { prefix: [...ANNOUNCE, ...prefix], environment }
    const spec = { ...trial, program: { ...program, ...(adapted && { adapted }) }, launch }
    const recipe = await completeRecipe({ ...trial, nodes: 1 })
    const started = await startCluster({ ...spec, recipe, nodes: 1, seed: 1 }, { line })
    return new LoggedCluster(started, lines, trial)
  }

  private constructor(started: StartedCluster, lines: readonly LogLine[], trial: Trial) {
    this.started = started
    this.cluster = started.cluster
    this.seed = started.cluster.addresses[0] ?? ''
    this.lines = lines
    this.startMs = trial.program.adapted?.adapter.timeoutMs ?? START_MS
    this.signal = trial.signal
    this.takesSeveralSeeds = takesSeedList(trial.program.typedCommand)
    this.size = trial.nodes
    this.#startsInTurn = startsInTurn(trial.program)
  }

  /** A member has exited, or the trial was aborted. A restart of the victim may fail without ending the trial. */
  get isOver(): boolean {
    const { brokenBy, processes } = this.cluster
    if (this.signal.aborted) return true
    if (this.#victim === undefined) return brokenBy !== undefined
    return processes.some(({ name, condition }) => condition === 'died' && name !== this.#victim)
  }

  linesOf(member: string): string[] {
    return this.lines.filter((line) => line.member === member).map(({ text }) => text)
  }

  /** Starts more members, which join through the first one as in a run, and waits until they listen. */
  async grow(count: number): Promise<void> {
    for (let started = 0; started < count && !this.isOver; started++) {
      const address = await this.cluster.join({ seeds: [this.seed] })
      if (this.#startsInTurn) await this.untilListening(address)
    }
    await Promise.all(this.cluster.addresses.map((address) => this.untilListening(address)))
  }

  async crash(member: string): Promise<void> {
    this.#victim = member
    await this.cluster.kill(member)
  }

  /** The number of packets that were sent to the member so far. Always zero without a packet capture. */
  async packetsTo(address: string): Promise<number> {
    const received = (await this.started.network?.received()) ?? []
    const own = received.find(({ member }) => member === address || member === hostOf(address))
    return own === undefined ? 0 : own.udp.packets + own.tcp.packets
  }

  /** Ends early if the trial is over. */
  async wait(durationMs: number): Promise<void> {
    await this.until(() => false, durationMs)
  }

  /** False if the member listens on no port. */
  async untilListening(member: string): Promise<boolean> {
    if (!canSeeSockets()) {
      await this.until(() => this.linesOf(member).length > 0, OWN_PORT_MS)
      return !this.isOver
    }
    const ports = async (): Promise<number[]> => {
      const slots = this.cluster.slots.filter(({ address }) => address === member)
      return (await readMemberSockets(slots)).flatMap((one) =>
        one.listening.map(({ port }) => port),
      )
    }
    const listens = async (): Promise<boolean> => (await ports()).length > 0
    const isReady = (): boolean => this.linesOf(member).some(isContractEvent)
    await this.until(async () => isReady() || listens(), this.startMs)
    if (!(await listens())) return false
    await this.until(async () => (await ports()).includes(portOf(member)), OWN_PORT_MS)
    return !this.isOver
  }

  /** False if the time is up, or the trial is over. */
  async until(condition: () => unknown, timeoutMs: number, pollMs = POLL_MS): Promise<boolean> {
    // Polls are counted instead of time, so that a stall of the machine is not taken for a member's silence.
    for (let leftMs = timeoutMs; !this.isOver; leftMs -= pollMs) {
      const beganAtMs = performance.now()
      const outcome = condition()
      // The members go on while a long log is replayed, so that time counts too.
      leftMs -= performance.now() - beganAtMs
      if (await outcome) return true
      if (leftMs <= 0) break
      await waitFor(pollMs, this.signal)
    }
    return false
  }

  [Symbol.asyncDispose](): PromiseLike<void> {
    return this.started[Symbol.asyncDispose]()
  }
}

export function isContractEvent(line: string): boolean {
  const sign = contractSignIn(line)
  return sign === 'ready' || sign === 'peers'
}

/** Starts members as the adapter does, but takes every line as a plain log line and reports no peer. */
function lenient({ poll: _, ...adapter }: Adapter): Adapter {
  const patterns = { alive: MATCHES_NOTHING, dead: MATCHES_NOTHING }
  return { ...adapter, ready: /^/, patterns, timeoutMs: ADAPTER_TIMEOUT_MS }
}
