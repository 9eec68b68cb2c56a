/** Recognizes the handshakes with which applications open their TCP connections, such as a version check or TLS. */
import type { Transfer } from '../../../analysis/metrics/inference/infer-cycles.ts'

/** The client's writes to a connection, and the server's writes that follow them. */
export type Exchange = {
  /** Counted from 0 in each connection. */
  readonly index: number
  readonly request: Transfer
  readonly previous: Exchange | undefined
  isAnswered: boolean
  /** Whether the next exchange of the connection was answered. */
  isContinued: boolean
}

/** TLS 1.2 needs two exchanges. */
const SET_UP_EXCHANGES_MAX = 2
const SAME_INDEX_SHARE_MIN = 0.9

/** Groups the writes of one connection into exchanges. */
export class Connection {
  readonly #client: string
  #current: Exchange | undefined

  constructor(client: string) {
    this.#client = client
  }

  isServer(address: string): boolean {
    return address !== this.#client
  }

  /** Returns the exchange to which a write belongs, or undefined if the client has not written yet. */
  add(sender: string, write: Transfer): Exchange | undefined {
    const current = this.#current
    if (this.isServer(sender)) {
      if (current) current.isAnswered = true
      if (current?.previous) current.previous.isContinued = true
    } else if (current === undefined || current.isAnswered) {
      const index = (current?.index ?? -1) + 1
      // Later exchanges are not linked, so that a long connection does not keep them all in memory.
      const previous = index <= SET_UP_EXCHANGES_MAX ? current : undefined
      this.#current = { index, request: write, previous, isAnswered: false, isContinued: false }
    }
    return this.#current
  }
}

/**
 * The exchanges that set up a connection: requests of their size occur only at one position near its start, and it is
 * usually used again after them. The only exchange of a connection, or one that recurs in it, may be a probe.
 */
export function setUpExchanges(
  exchanges: ReadonlySet<Exchange>,
  sizeOf: (request: Transfer) => number,
): Set<Exchange> {
  const bySize = Map.groupBy(exchanges, ({ request }) => sizeOf(request))
  const setUps = [...bySize.values()].flatMap((sameSize) =>
    [...Map.groupBy(sameSize, ({ index }) => index)].flatMap(([index, alike]) =>
      index < SET_UP_EXCHANGES_MAX &&
      alike.length > 1 &&
      alike.length >= SAME_INDEX_SHARE_MIN * sameSize.length &&
      alike.filter(({ isContinued }) => isContinued).length >= alike.length / 2
        ? alike
        : [],
    ),
  )
  return new Set(setUps)
}
