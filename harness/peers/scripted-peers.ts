/** A cluster's scripted peers, as the harness sees them: it decides who runs, and follows what the real members report. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { type Departure, type Pace, paceBetween } from '../../analysis/metrics/capacity/pace.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { Acks, PeerChanges } from '../../analysis/records/peers.ts'
import type { ReceivedEvent } from '../cluster/members/member-rows.ts'
import type { PacedInput, Peers, ScriptStatus } from '../cluster/members/peers.ts'
import type { PeerView } from '../cluster/members/reported-views.ts'
import { nowNs } from '../machine/now-ns.ts'
import { refuse } from '../machine/option.ts'
import type { Conditions } from '../network/conditions/conditions.ts'
import { isPeerAddress, PEER_HOSTS, peerHost } from '../network/lan.ts'
import { AckLog } from './ack-log.ts'
import { ConductWatch, type WatchedMember } from './conduct-watch.ts'
import type { DepartedHosts } from './departed-hosts.ts'
import { hostNamed } from './formats/peer-names.ts'
import { PeerViews } from './peer-views.ts'
import type { PeersProcess } from './peers-process.ts'
import type { PeersSetup } from './process/control.ts'
import type { PeerChange } from './script/messages.ts'

type Script = Pick<PeersProcess, 'send' | 'ask' | 'failed'>
type Setup = Pick<PeersSetup, 'count' | 'port' | 'protocol' | 'isPaced'>

export class ScriptedPeers implements Peers {
  readonly count: number
  readonly changes: PeerChanges = { joins: 0, leaves: 0, crashes: 0, pauses: 0, updates: 0 }
  readonly failed: Promise<never>
  updatesReceived = 0
  changedAtNs: number | undefined
  readonly #script: Script
  readonly #setup: Setup
  readonly #views: PeerViews
  /** The pauses in force, by peer. */
  readonly #pauses = new Map<string, Set<symbol>>()
  readonly #hosts: DepartedHosts
  /** Resolves when the changes so far have been sent. Undefined if none is waiting for its host. */
  #sending: Promise<void> | undefined
  readonly #watch: ConductWatch
  #protocol: ProtocolConfig
  #addressesTaken = 0
  #departures: { readonly first: Departure; readonly last: Departure } | undefined

  constructor(script: Script, setup: Setup, hosts: DepartedHosts, pollMs = 0) {
    this.#hosts = hosts
    this.#script = script
    this.#setup = setup
    this.count = setup.count
    this.failed = script.failed
    this.#views = new PeerViews(Array.from({ length: setup.count }, () => this.#nextAddress()))
    this.#protocol = setup.protocol
    const views = this.#views
    this.#watch = new ConductWatch({
      hasDropped: (member, peer) => views.hasDropped(member, peer) && !this.#pauses.has(peer),
      count: setup.count,
      isPaced: setup.isPaced === true,
      protocol: () => this.#protocol,
      pollMs,
      async exchanges() {
        const exchanges = await script.ask('exchanges')
        hosts.depart(exchanges.silenced)
        return exchanges
      },
      isAcquainted: (member, peer) => views.running.has(peer) && views.lists(member, peer),
      listsGone: (member, peer) => !views.running.has(peer) && views.lists(member, peer),
      unlistedBy: (member) => this.#unlistedBy(member),
    })
  }

  get running(): readonly string[] {
    return [...this.#views.running]
  }

  get known(): number {
    return this.#views.known
  }

  get missing(): number {
    return this.#views.missing
  }

  get outdated(): number {
    const views = this.#views
    const counts = views.members.map(
      (member) => this.#unlistedBy(member).length + views.countListedGone(member),
    )
    return Math.max(0, ...counts)
  }

  get rolloutPace(): Pace | undefined {
    return this.#departures && paceBetween(this.#departures.first, this.#departures.last)
  }

  get probeIntervalMs(): number {
    return this.#protocol.probeIntervalMs
  }

  isGone(peer: string): boolean {
    return this.#views.isGone(peer)
  }

  viewOf(member: string): PeerView[] {
    return this.#views.of(member)
  }

  join(peer: string = this.#freeAddress()): string {
    if (this.#views.running.has(peer)) refuse(`${peer} is already running`)
    this.#views.setRunning(peer, true)
    this.changes.joins++
    this.#change('join', peer)
    return peer
  }

  stop(how: 'crash' | 'leave', peer: string): void {
    this.#requireRunning(peer)
    this.#views.setRunning(peer, false)
    this.#pauses.delete(peer)
    this.changes[how === 'crash' ? 'crashes' : 'leaves']++
    const last = { atS: nowNs() / 1e9, changes: { ...this.changes } }
    this.#departures = { first: this.#departures?.first ?? last, last }
    this.#change(how, peer)
  }

  pause(peer: string): () => void {
    this.#requireRunning(peer)
    const pause = Symbol()
    const pauses = this.#pauses.get(peer) ?? new Set()
    this.#pauses.set(peer, pauses.add(pause))
    if (pauses.size === 1) {
      this.changes.pauses++
      this.#change('pause', peer)
    }
    return () => {
      const wasLast = this.#pauses.get(peer)?.delete(pause) && pauses.size === 0
      if (wasLast) this.#change('resume', peer)
    }
  }

  publish(payload: string): void {
    this.changes.updates++
    this.#script.send({ kind: 'publish', payload })
  }

  sync(): void {
    this.#script.send({ kind: 'sync' })
  }

  drain(isOn: boolean): void {
    this.#script.send({ kind: 'drain', isOn })
  }

  pace(input: PacedInput): void {
    this.#script.send(input)
  }

  status(): Promise<ScriptStatus> {
    return this.#script.ask('status')
  }

  /** Judges the conduct of these members from now on. */
  watch(members: () => readonly WatchedMember[]): void {
    void this.#watch.watch(members)
  }

  misconduct(): Finding[] {
    return this.#watch.warnings()
  }

  timeAcks(): () => Acks {
    const log = new AckLog(nowNs() / 1e6, this.#protocol.probeTimeoutMs)
    this.#watch.ackLog = log
    return () => log.summary()
  }

  allowFor(conditions: Conditions): () => void {
    return this.#watch.allowFor(conditions)
  }

  endWatch(): void {
    this.#watch.end()
  }

  resolve(text: string): string | undefined {
    const address = hostNamed(text) ?? text
    return isPeerAddress(address) ? `${address.split(':')[0]}:${this.#setup.port}` : undefined
  }

  take(event: ReceivedEvent): boolean {
    if (event.event === 'update') this.updatesReceived++
    if (event.event === 'ready') {
      this.#views.add(event.agent)
      this.#adoptSettings(event.settings ?? {})
    }
    if (event.event !== 'member' || !isPeerAddress(event.peer)) return false
    this.#views.take(event)
    return true
  }

  forget(member: string): void {
    this.#views.forget(member)
    this.#script.send({ kind: 'change', change: 'crash', peer: member })
  }

  /** A peer returns only once its host can be reached again, and later changes wait for it. */
  #change(change: PeerChange, peer: string): void {
    this.changedAtNs = nowNs()
    const send = (): void => this.#script.send({ kind: 'change', change, peer })
    const isReturn = change === 'join' || change === 'resume'
    if (!isReturn) this.#hosts.expect(peer, change === 'leave' ? 'vacant' : 'silent')
    const restoring = isReturn ? this.#hosts.restore(peer) : undefined
    if (restoring === undefined && this.#sending === undefined) return void send()
    const sending: Promise<void> = Promise.all([this.#sending, restoring]).then(() => {
      send()
      if (this.#sending === sending) this.#sending = undefined
    })
    this.#sending = sending
  }

  /** A paused peer may rightly be missing. */
  #unlistedBy(member: string): string[] {
    return this.#views.unlistedBy(member).filter((peer) => !this.#pauses.get(peer)?.size)
  }

  /** The peers stand for copies of the member, so its own defaults apply to them too. */
  #adoptSettings(reported: Readonly<Record<string, number | boolean>>): void {
    const entries = Object.entries(this.#setup.protocol).map(([name, value]) => [
      name,
      typeof reported[name] === typeof value ? reported[name] : value,
    ])
    const protocol: ProtocolConfig = Object.fromEntries(entries)
    // All of the script's timers need a probe interval.
    if (!(protocol.probeIntervalMs >= 1)) return
    this.#protocol = protocol
    this.#script.send({ kind: 'configure', protocol })
  }

  /** When all addresses have been used, those of peers that have gone are used again. */
  #freeAddress(): string {
    for (let tries = 0; tries < PEER_HOSTS; tries++) {
      const address = this.#nextAddress()
      if (!this.#views.running.has(address)) return address
    }
    return refuse(
      `the virtual network has addresses for ${PEER_HOSTS} peers`,
      'Let fewer peers join.',
    )
  }

  #nextAddress(): string {
    return `${peerHost(this.#addressesTaken++ % PEER_HOSTS)}:${this.#setup.port}`
  }

  #requireRunning(peer: string): void {
    if (this.#views.running.has(peer)) return
    refuse(`${peer} is not a running peer`, 'With --peers, faults hit the peers in stage.members.')
  }
}
