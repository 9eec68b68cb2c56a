/** On a short TCP connection, the client's first message after any handshake is the request. Later steps, such as a receipt, are left out. */
import { largestGroups } from '../../../analysis/metrics/inference/message-fields.ts'
import { isNamedProbe } from '../../../analysis/metrics/inference/message-names.ts'
import { messagesOf } from './split-messages.ts'
import type { LoggedTransfer as Write } from './unknown-senders.ts'

/** The client's writes to a connection, and the server's writes that follow them. */
export type Exchange = {
  readonly connection: Connection
  /** Counted from 0 in each connection. A greeting and TLS's own records have -1. */
  readonly index: number
  readonly request: Write
  lastReply?: Write
}

const [SET_UP_EXCHANGES_MAX, SHORT_WRITES_MAX, SAMPLE_SIZE] = [2, 12, 24]
const SAME_INDEX_SHARE_MIN = 0.9
// biome-ignore lint/suspicious/noControlCharactersInRegex: a handshake or an alert, unless a request follows `Finished` in its write
const TLS_HANDSHAKE = /^(?!\x14.{9}(?:\x35.{54}|\x45.{70}))[\x14-\x16]\x03[\0-\x03]/s
const TLS_BYTES = { beforeFinished: 6, closeNotify: 24, versionCheckMax: 48 }

/** Groups the writes of one connection into exchanges. */
export class Connection {
  isShort = false
  isTls = false
  lastAnsweredIndex = -1
  #current: Exchange | undefined
  #previous: Write | undefined
  #writeCount = 0

  /** A connection is short if it closes after a few writes. HTTP/2 under TLS has steps of its own. */
  close(): void {
    this.isShort = this.#writeCount <= SHORT_WRITES_MAX && !this.#previous?.frames
  }

  add(write: Write): Exchange {
    const outside = { connection: this, index: -1, request: write }
    const isHandshake =
      TLS_HANDSHAKE.test(write.content ?? '') || this.#previous?.bytes === TLS_BYTES.beforeFinished
    if (this.#previous === undefined) this.isTls = isHandshake && !write.frames
    this.#previous = write
    if (this.isTls && isHandshake) return outside
    const mayBeShort = ++this.#writeCount <= SHORT_WRITES_MAX
    if (this.isTls && mayBeShort && write.bytes === TLS_BYTES.closeNotify) return outside
    const current: Exchange = this.#current ?? outside
    if (write.isFromServer) {
      current.lastReply = write
      this.lastAnsweredIndex = current.index
    } else if (current === outside || current.lastReply)
      this.#current = { ...outside, index: current.index + 1 }
    return this.#current ?? outside
  }
}

/** The messages that `writes` make, without the steps around the requests and their replies. */
export function withoutOtherSteps(writes: Write[], exchangeOf: WeakMap<Write, Exchange>): Write[] {
  const messages = messagesOf(writes.filter((one) => !isOverhead(one, exchangeOf.get(one))))
  const exchanges = [...messages.keys()].map((first) => exchangeOf.get(first))
  const all = [...new Set(exchanges)].filter((one) => one !== undefined)
  const setUps = setUpExchanges(all, (first) => (messages.get(first) ?? first).bytes)
  const later = laterSteps(all.filter((one) => one.connection.isShort && !setUps.has(one)))
  const others = new Set<Exchange | undefined>([...setUps, ...later])
  return [...messages.values()].filter((_, at) => !others.has(exchanges[at]))
}

/** A greeting, or a write of TLS itself, whose session tickets can also come between a request and its reply. */
function isOverhead(write: Write, exchange: Exchange | undefined): boolean {
  if (!exchange?.connection.isShort) return false
  if (exchange.index < 0) return !isNamedProbe({ transfer: write })
  return exchange.connection.isTls && write.isFromServer === true && write !== exchange.lastReply
}

/** The exchanges after the first of each connection, unless they call themselves probes, or most repeat its size. */
function laterSteps(exchanges: readonly Exchange[]): Exchange[] {
  const byConnection = [...Map.groupBy(exchanges, ({ connection }) => connection).values()]
  const repeats = byConnection.filter(([a, b]) => a?.request.bytes === b?.request.bytes)
  const later = byConnection.flatMap((inOrder) => inOrder.slice(1))
  if (repeats.length > byConnection.length / 2) return []
  return later.filter(({ request }) => !isNamedProbe({ transfer: request }))
}

/** The handshakes: requests of their size occur only at one position near a connection's start, and an answered one usually follows. */
function setUpExchanges(exchanges: Exchange[], sizeOf: (request: Write) => number): Set<Exchange> {
  const bySize = Map.groupBy(exchanges, ({ request }) => sizeOf(request))
  const setUps = [...bySize.values()].flatMap((sameSize) => {
    const [alike = []] = largestGroups(sameSize, ({ index }) => index, 1)
    const early = alike.filter(({ index }) => index < SET_UP_EXCHANGES_MAX)
    const continued = early.filter((one) => one.connection.lastAnsweredIndex > one.index)
    const isAtOnePosition = alike.length >= Math.max(2, SAME_INDEX_SHARE_MIN * sameSize.length)
    return isAtOnePosition && continued.length >= alike.length / 2 ? alike : []
  })
  const short = setUps.filter(({ connection }) => connection.isShort)
  const requests = [...Map.groupBy(short, ({ index }) => index).values()].filter(carryState)
  return new Set(setUps).difference(new Set(requests.flat()))
}

/** Four steps look like a handshake and two more. But a handshake repeats itself or has a nonce, whereas counters change a few bytes. */
function carryState(exchanges: readonly Exchange[]): boolean {
  const contents = exchanges.map(({ request }) => request.content ?? '')
  const earlier = new Set(contents.slice(0, contents.length / 2))
  const latest = contents.slice(-SAMPLE_SIZE)
  // A digit for each byte, which is 1 if it differs. Five in a row are a nonce.
  const changes = (a: string, b: string): string => [...a].map((x, at) => +(x !== b[at])).join('')
  const hasCounted = (one: string): boolean =>
    exchanges[0]?.connection.isTls
      ? one.length > TLS_BYTES.versionCheckMax
      : !earlier.has(one) && latest.some((other) => /^(?!.*1{5}).*1/.test(changes(one, other)))
  return latest.filter(hasCounted).length > latest.length / 4
}
