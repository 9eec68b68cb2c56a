/** Simulates TCP pings between members: the TCP handshake, and then the four segments of the authenticated stream. */
import type { Input, TcpPingStep } from '../../../../agent/protocol/input.ts'
import type { ExternalEffect, SimulatedMember } from './simulated-member.ts'
import type { SimulatedNetwork } from './simulated-network.ts'

export class SimulatedTcpPings {
  readonly #network: SimulatedNetwork
  /**
   * The pings that await a reply, by stream number. The numbers are negative, to keep them distinct from state syncs.
   */
  readonly #waiting = new Map<number, { readonly prober: SimulatedMember; readonly id: number }>()
  #stream = 0

  constructor(network: SimulatedNetwork) {
    this.#network = network
  }

  send(
    prober: SimulatedMember,
    target: SimulatedMember | undefined,
    { id, members, checksUdpPort }: Extract<ExternalEffect, { kind: 'tcp-ping' }>,
    nowMs: number,
  ): void {
    if (target === undefined) return
    const network = this.#network
    const report = (step: TcpPingStep, atMs: number) =>
      network.deliver(prober, { kind: 'tcp-ping-step', id, step }, atMs)
    // A lost SYN is not retried: TCP retransmits it after a second, and with the usual settings the ping has ended by
    // then.
    const openedMs = network.kernelAnswerMs(prober, target, 'tcp', nowMs)
    if (openedMs === undefined) return
    if (!target.isRunning) {
      report('refused', openedMs)
      if (!checksUdpPort) return
      const closedMs = network.kernelAnswerMs(prober, target, 'udp', openedMs)
      if (closedMs !== undefined) report('port-closed', closedMs)
      return
    }
    report('connected', openedMs)
    const requestMs = network.segmentsMs([prober, target, prober, target], openedMs)
    if (requestMs === undefined) return
    const stream = --this.#stream
    this.#waiting.set(stream, { prober, id })
    const request: Input = { kind: 'exchange-request', stream, from: prober.address, members }
    network.deliver(target, request, requestMs)
  }

  /** Returns whether the reply belongs to a TCP ping. */
  reply(
    target: SimulatedMember,
    { stream, members }: Extract<ExternalEffect, { kind: 'exchange-reply' }>,
    nowMs: number,
  ): boolean {
    const waiting = this.#waiting.get(stream)
    if (waiting === undefined) return false
    this.#waiting.delete(stream)
    const { prober, id } = waiting
    const atMs = this.#network.segmentsMs([target, prober], nowMs)
    const answer: Input = { kind: 'tcp-ping-answer', id, from: target.address, members }
    if (atMs !== undefined) this.#network.deliver(prober, answer, atMs)
    return true
  }
}
