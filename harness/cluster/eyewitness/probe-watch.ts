/**
 * Tells probe cycles from their packets: which ping began one, and which answer ended it, by sequence number. How long
 * members wait for an answer is not to be seen; so a cycle is over when its prober begins the next one.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import type { Ping, RelayAttempt, Way } from './ping.ts'
import type { Testimony } from './testimony.ts'

type ProbesEvent = Extract<AgentEvent, { event: 'probes' }>

/** Is told of every cycle that is over: whose it was, its ping, and when it ended. */
export type CycleListener = (prober: string, ping: Ping, endedNs: number) => void

type Prober = {
  cycles: number
  /** The last ones, the newest at the end. */
  readonly pings: Ping[]
  /** What it was asked for and has not done yet. */
  readonly requests: RelayAttempt[]
}

const WAYS = { target: 'acked', relay: 'relayed', stream: 'byStream' } as const
/** Answers that come later are not seen as such. */
const PINGS_MAX = 16
const REQUESTS_MAX = 64
/** A relay that has not pinged after this time never will. */
const REQUEST_NS = 2e9

export class ProbeWatch {
  readonly #testimony: Testimony
  readonly #onCycle: CycleListener | undefined
  readonly #probers = new Map<string, Prober>()

  constructor(testimony: Testimony, onCycle?: CycleListener) {
    this.#testimony = testimony
    this.#onCycle = onCycle
  }

  /** Returns the cycle that is over with this ping. */
  ping(from: string, target: string, sequence: number, way: Way): ProbesEvent | undefined {
    const prober = this.#prober(from)
    const request = takeRequest(prober, target, way.sentNs)
    const ended = request === undefined ? this.#tellLast(from, way.sentNs, true) : undefined
    const cycle = request === undefined ? ++prober.cycles : null
    const state = { ack: undefined, relays: [], answer: undefined, isTold: false }
    const ping = { target, sequence, way, cycle, ...state }
    if (request !== undefined) request.ping = ping
    prober.pings.push(ping)
    if (prober.pings.length > PINGS_MAX) prober.pings.shift()
    return ended
  }

  /** Somebody asks `relay` to ping `target`, too. */
  request(from: string, relay: string, sequence: number, target: string, way: Way): void {
    const attempt = { relay, target, way, ping: undefined, answer: undefined }
    this.#pingOf(from, sequence)?.relays.push(attempt)
    if (way.arrivesNs === null) return
    const { requests } = this.#prober(relay)
    requests.push(attempt)
    if (requests.length > REQUESTS_MAX) requests.shift()
  }

  nack(from: string, to: string, sequence: number, way: Way): void {
    const ping = this.#pingOf(to, sequence)
    if (ping !== undefined) noteAnswer(ping, from, 'nack', way)
  }

  ack(from: string, to: string, sequence: number, way: Way, protocol: 'udp' | 'tcp'): void {
    const ping = this.#pingOf(to, sequence)
    if (ping === undefined) return
    const isDirect = from === ping.target && protocol === 'udp'
    if (!isDirect) noteAnswer(ping, from, 'ack', way)
    else if (ping.ack === undefined && ping.way.arrivesNs !== null) {
      ping.ack = way
      this.#testimony.answers.take(Math.max(0, way.sentNs - ping.way.arrivesNs) / 1e9)
    }
    if (way.arrivesNs === null) return
    if (ping.isTold) {
      if (isDirect && ping.answer?.by !== 'target') this.#testimony.cycles.lateAcks++
    } else if (ping.answer === undefined || way.arrivesNs < ping.answer.atNs) {
      const by = protocol === 'tcp' ? 'stream' : isDirect ? 'target' : 'relay'
      ping.answer = { atNs: way.arrivesNs, by }
    }
  }

  /** Cycles that have their answer by now, although the next ones have not begun. */
  report(nowNs: number): ProbesEvent[] {
    const events = [...this.#probers.keys()].map((from) => this.#tellLast(from, nowNs, false))
    return events.filter((event) => event !== undefined)
  }

  forget(member: string): void {
    this.#probers.delete(member)
  }

  #tellLast(agent: string, nowNs: number, isOver: boolean): ProbesEvent | undefined {
    const ping = this.#prober(agent).pings.findLast(({ cycle }) => cycle !== null)
    if (ping === undefined || ping.cycle === null || ping.isTold) return undefined
    const answer = ping.answer !== undefined && ping.answer.atNs <= nowNs ? ping.answer : undefined
    if (answer === undefined && !isOver) return undefined
    ping.isTold = true
    this.#onCycle?.(agent, ping, answer?.atNs ?? nowNs)
    if (answer === undefined) this.#testimony.timedOut({ prober: agent, ping })
    else {
      this.#testimony.cycles[WAYS[answer.by]]++
      // It had asked others: it had not read the answer by then.
      if (answer.by === 'target' && ping.relays.length > 0) {
        this.#testimony.keep({ prober: agent, ping })
      }
    }
    const { sentNs } = ping.way
    const outcome =
      answer === undefined ? 'timed-out' : answer.by === 'target' ? 'acked' : 'acked-indirect'
    const row = [ping.cycle, 0, sentNs, sentNs, answer?.atNs ?? null, outcome] as const
    return { event: 'probes', agent, timeNs: nowNs, targets: [ping.target], rows: [row] }
  }

  #pingOf(prober: string, sequence: number): Ping | undefined {
    return this.#probers.get(prober)?.pings.findLast((ping) => ping.sequence === sequence)
  }

  #prober(address: string): Prober {
    let prober = this.#probers.get(address)
    if (prober === undefined) {
      prober = { cycles: 0, pings: [], requests: [] }
      this.#probers.set(address, prober)
    }
    return prober
  }
}

/** What somebody has asked the prober for, if that was to ping this target; it is then done. */
function takeRequest(
  { requests }: Prober,
  target: string,
  nowNs: number,
): RelayAttempt | undefined {
  const index = requests.findIndex(
    (request) =>
      request.target === target && Math.abs(nowNs - (request.way.arrivesNs ?? 0)) < REQUEST_NS,
  )
  return index < 0 ? undefined : requests.splice(index, 1)[0]
}

function noteAnswer({ relays }: Ping, relay: string, kind: 'ack' | 'nack', way: Way): void {
  const attempt = relays.find((one) => one.relay === relay && one.answer === undefined)
  if (attempt !== undefined) attempt.answer = { kind, way }
}
