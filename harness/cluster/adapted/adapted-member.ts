/**
 * Drives one member process through its adapter: parses its output, polls it, runs its join step, and emits the events
 * defined in agent/contract.ts.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { messageOf } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { waitFor } from '../../machine/wait.ts'
import type { Adapter, Peer, Poll } from '../../subjects/adapter.ts'
import { POLL_INTERVAL_MS } from '../../subjects/from-adapter.ts'
import { groupNames, type LoggedRtt, peerIn, rttIn } from '../../subjects/log-patterns.ts'
import type { MemberDirectory } from '../members/member-directory.ts'
import type { ReceivedProbes } from '../members/member-rows.ts'
import type { MemberAccess } from './member-access.ts'
import { PeerReports, type Report } from './peer-reports.ts'
import { Watchdog } from './watchdog.ts'

export interface AdaptedListener {
  event(event: AgentEvent | ReceivedProbes): void
  /** A report that could not be used. */
  problem(text: string): void
  /** The adapter does not work, so this member's view cannot be trusted. */
  failure(message: string): void
}

const JOIN_RETRY_MS = 500
const WAITING_PUBLICATIONS_MAX = 1000

export class AdaptedMember implements AsyncDisposable {
  readonly watchdog: Watchdog
  readonly #adapter: Adapter
  readonly #access: MemberAccess
  readonly #directory: MemberDirectory
  readonly #listener: AdaptedListener
  readonly #reports: PeerReports
  readonly #ended = new AbortController()
  #pollNow = new AbortController()
  /** Reports wait here until the member is ready, because `ready` is the first event. */
  #pendingReports: Report[] | undefined = []
  #id: string | undefined
  #hasJoined = false
  #acks = 0
  #unknownPeer: string | undefined
  #lastPublication: Promise<void> = Promise.resolve()
  #waitingPublications = 0
  /** The ids of the updates in the last poll. */
  #heldUpdates = new Set<string>()

  constructor(
    adapter: Adapter,
    access: MemberAccess,
    directory: MemberDirectory,
    listener: AdaptedListener,
  ) {
    this.#adapter = adapter
    this.#access = access
    this.#directory = directory
    this.#listener = listener
    this.#reports = new PeerReports(directory)
    this.watchdog = new Watchdog(adapter.timeoutMs, listener.failure)
    if (adapter.poll !== undefined && adapter.ready === undefined) void this.#poll(adapter.poll)
  }

  /** For an adapter with patterns but no `ready`: the member is ready when it listens on its port. */
  async becomeReadyWhen(untilListening: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { signal } = this.#ended
    await untilListening(signal)
    if (!signal.aborted) this.#becomeReady(nowNs())
  }

  read(line: string, timeNs: number): void {
    const { ready, patterns, poll } = this.#adapter
    const isReady = this.#pendingReports && ready?.exec(line)
    if (isReady) {
      this.#id = isReady.groups?.['id'] ?? this.#id
      this.#becomeReady(timeNs)
      if (poll !== undefined) void this.#poll(poll)
    }
    if (poll?.trigger?.test(line)) this.#pollNow.abort()
    const peer = peerIn(line, patterns)
    for (const report of this.#resolve(peer ? [peer] : [])) this.#report(report, timeNs)
    if (peer?.state === 'suspect' || peer?.state === 'dead')
      this.#directory.timedLines.noteExample(peer.state, line, patterns?.[peer.state])
    else if (patterns?.firstSuspicion) this.#readSuspicion(line, patterns.firstSuspicion, timeNs)
    const rtt = rttIn(line, patterns?.rtt)
    if (rtt !== undefined && this.#pendingReports === undefined) this.#reportRtt(rtt, timeNs)
    const payload = patterns?.update?.exec(line)?.groups?.['payload']
    if (payload !== undefined) this.#reportUpdate(payload, timeNs)
  }

  /** Calls are made in order, so that an older update never overwrites a newer one. False if too many are waiting. */
  publish(payload: string): boolean {
    if (this.#waitingPublications >= WAITING_PUBLICATIONS_MAX) return false
    const { publishing } = this.#directory
    publishing.hasBegun = true
    this.#waitingPublications++
    this.#lastPublication = this.#lastPublication.then(async () => {
      const { signal } = this.#ended
      try {
        signal.throwIfAborted()
        await this.#adapter.publish?.(this.#access.member, payload)
        publishing.hasSucceeded = true
      } catch (error) {
        if (signal.aborted) return
        const problem = `the adapter's publish failed: ${messageOf(error)}`
        // A single member may be overloaded or stopping. If none has ever published, the adapter is at fault.
        if (publishing.hasSucceeded) this.#listener.problem(problem)
        else this.#listener.failure(problem)
      } finally {
        this.#waitingPublications--
      }
    })
    return true
  }

  /** Runs the adapter's join step until it succeeds. */
  async join(): Promise<void> {
    const { signal } = this.#ended
    while (this.#adapter.join !== undefined && !signal.aborted) {
      if (await this.#attempt('join', async () => this.#adapter.join?.(this.#access.member))) return
      await waitFor(JOIN_RETRY_MS, signal)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort()
    this.#pollNow.abort()
    this.watchdog.stop()
    await this.#access[Symbol.asyncDispose]()
  }

  async #poll(poll: Poll): Promise<void> {
    const { signal } = this.#ended
    while (!signal.aborted) {
      this.#pollNow = new AbortController()
      await this.#attempt('poll.members', async () => {
        const peers = await poll.members(this.#access.member)
        if (signal.aborted) return
        const timeNs = nowNs()
        for (const report of this.#reports.changes(this.#resolve(peers)))
          this.#report(report, timeNs)
        this.#becomeReady(timeNs)
      })
      if (poll.updates !== undefined && this.#directory.publishing.hasBegun) {
        await this.#attempt('poll.updates', () => this.#pollUpdates(poll))
      }
      await waitFor(poll.intervalMs ?? POLL_INTERVAL_MS, this.#pollNow.signal)
    }
  }

  async #pollUpdates(poll: Poll): Promise<void> {
    const payloads = (await poll.updates?.(this.#access.member)) ?? []
    if (this.#ended.signal.aborted) return
    // A command's output usually ends with a line feed, which is no damage.
    const held = new Set(payloads.map((payload) => payload.trimEnd()))
    const timeNs = nowNs()
    for (const payload of held)
      if (!this.#heldUpdates.has(payload)) this.#reportUpdate(payload, timeNs)
    this.#heldUpdates = held
  }

  #reportUpdate(payload: string, timeNs: number): void {
    if (this.#pendingReports !== undefined) return
    this.#listener.event({ event: 'update', agent: this.#access.member.address, timeNs, payload })
  }

  async #attempt(step: string, action: () => Promise<unknown>): Promise<boolean> {
    const watch = this.watchdog.watch(step, () => 'it did not return')
    try {
      await action()
      this.watchdog.clear(step)
      return true
    } catch (error) {
      watch.reason = () => messageOf(error)
      return false
    }
  }

  #readSuspicion(line: string, suspect: RegExp, timeNs: number): void {
    const reported = peerIn(line, { suspect })
    const report = reported && this.#reports.resolve(reported)
    if (report === undefined) return
    this.#directory.timedLines.noteExample('suspect', line, suspect)
    this.#directory.timedLines.noteSuspicion(report.peer, timeNs)
  }

  #resolve(peers: readonly Peer[]): Report[] {
    return peers.flatMap((peer) => {
      const report = this.#reports.resolve(peer)
      if (report !== undefined) return [report]
      this.#unknownPeer = `a peer that is not in the cluster: ${JSON.stringify(peer)}`
      this.#listener.problem(this.#unknownPeer)
      return []
    })
  }

  #becomeReady(timeNs: number): void {
    const pendingReports = this.#pendingReports
    if (pendingReports === undefined) return
    this.#pendingReports = undefined
    const { address: agent, name, version, seeds } = this.#access.member
    const { patterns, poll, publish, updates } = this.#adapter
    const groups = patterns?.alive ? groupNames(patterns.alive) : []
    if (groups.includes('name') && !groups.includes('id')) this.#id ??= name
    const implementation = { name: this.#adapter.name, ...(version && { version }) }
    this.#listener.event({
      event: 'ready',
      agent,
      timeNs,
      implementation,
      ...(this.#id && { id: this.#id }),
      ...(publish && { updates: updates?.delivery ?? 'each' }),
    })
    for (const report of pendingReports) this.#report(report, timeNs)
    if (seeds.length === 0 || (patterns?.alive ?? poll) === undefined) return
    // A single member may be cut off. If no member ever sees a peer, the adapter is at fault.
    this.watchdog.watch(patterns?.alive ? 'patterns.alive' : 'poll', () =>
      this.#directory.reportedStates.has('alive')
        ? undefined
        : `the members reported ${this.#unknownPeer ?? 'no peer. Either it does not fit their output, or they did not join'}`,
    )
  }

  /** The time at which the line arrived is used as the time of the ack. */
  #reportRtt(logged: LoggedRtt, timeNs: number): void {
    if ('problem' in logged) {
      this.#listener.problem(logged.problem)
      return
    }
    const { address, name, id } = logged.peer
    const directory = this.#directory
    const target = address ? directory.memberAt(address) : directory.addressOf(name ?? id ?? '')
    const sentNs = timeNs - logged.rttNs
    this.#listener.event({
      event: 'probes',
      agent: this.#access.member.address,
      timeNs,
      targets: [target ?? 'unknown'],
      rows: [[++this.#acks, 0, sentNs, sentNs, timeNs, 'acked']],
      source: 'log',
      isAnsweredOnly: true,
    })
  }

  #report(report: Report, timeNs: number): void {
    const { address: agent } = this.#access.member
    const { peer, state, id } = report
    // A member lists itself before it learns of any earlier process at its address, so the first id that it reports for
    // itself is its current identity.
    if (peer === agent && state === 'alive' && id !== undefined && this.#id === undefined) {
      this.#id = id
      this.#directory.identify(agent, id)
    }
    if (this.#pendingReports !== undefined) {
      this.#pendingReports.push(report)
      return
    }
    this.#listener.event({ event: 'member', agent, timeNs, ...report })
    if (peer === agent) return
    this.#directory.reportedStates.add(state)
    if (state !== 'alive' || this.#hasJoined) return
    this.#hasJoined = true
    this.#listener.event({ event: 'joined', agent, timeNs })
  }
}
