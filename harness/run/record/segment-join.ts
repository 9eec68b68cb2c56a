/**
 * Joins the two halves of a probe cycle: the prober's record of the ack and the peer's record of its reply. They come
 * from two processes, in any order and up to minutes apart, so both are stored as numbers (about 100 bytes a cycle) and
 * joined in batches. Sequence numbers restart with each process, so a reply matches only if it was sent between the
 * ping and the ack.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { splitRoundTrip } from '../../../analysis/metrics/latency/segments.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { NumberRows } from './number-rows.ts'

type Answers = Extract<AgentEvent, { event: 'answers' }>
type Arrivals = NonNullable<Extract<AgentEvent, { event: 'probes' }>['arrivals']>

/** Receives the duration of each segment of a cycle, in seconds. */
export type SplitSink = (cycle: number, prober: string, durationsS: readonly number[]) => void

/** A directly acked cycle. */
export type AckedCycle = {
  readonly number: number
  readonly prober: string
  readonly target: string
  readonly sentNs: number
  readonly ackNs: number
  readonly arrival: NonNullable<Arrivals[number]>
}

/** Columns of both tables; the first two are the key. */
const [PAIR, SEQUENCE] = [0, 1]
const [NUMBER, SENT, KERNEL, AWAKE, ACK] = [2, 3, 4, 5, 6]
const [PEER_KERNEL, PEER_AWAKE, PEER_SENT] = [2, 3, 4]

/** Encodes prober and peer as one number, exactly for any supported cluster size. */
const PAIR_BASE = 2 ** 26
/** The number of new rows that triggers a join. */
const NEW_ROWS_MAX = 2 ** 16

export class SegmentJoin {
  readonly #sink: SplitSink
  readonly #indexByAddress = new Map<string, number>()
  readonly #addressByIndex: string[] = []
  #acks = new NumberRows(7)
  #answers = new NumberRows(5)
  /** Rows left over from the previous join. They are dropped after the next one. */
  #oldAcks = 0
  #oldAnswers = 0

  constructor(sink: SplitSink) {
    this.#sink = sink
  }

  /** The number of unmatched rows. */
  get waiting(): number {
    return this.#acks.length + this.#answers.length
  }

  takeAck({ number, prober, target, sentNs, ackNs, arrival }: AckedCycle): void {
    const [sequence, kernelNs, awakeNs] = arrival
    this.#acks.push(this.#pair(prober, target), sequence, number, sentNs, kernelNs, awakeNs, ackNs)
    if (this.#acks.length - this.#oldAcks >= NEW_ROWS_MAX) this.join()
  }

  /** Keeps the answers whose send time passes `isWanted`. */
  takeAnswers({ agent, peers, rows }: Answers, isWanted: (sentNs: number) => boolean): void {
    const pairs = peers.map((prober) => this.#pair(prober, agent))
    for (const [peer, sequence, kernelNs, awakeNs, sentNs] of rows) {
      if (!isWanted(sentNs)) continue
      this.#answers.push(pairs[peer] ?? Number.NaN, sequence, kernelNs, awakeNs, sentNs)
    }
    if (this.#answers.length - this.#oldAnswers >= NEW_ROWS_MAX) this.join()
  }

  /** Joins the rows in the order of the acks. New rows without a match are kept for one more join. */
  join(): void {
    const answersTo = this.#index()
    this.#acks = this.#acks.filter((ack) => {
      const split = this.#split(ack, answersTo)
      if (split === undefined) return ack >= this.#oldAcks
      const prober = this.#addressByIndex[Math.floor(this.#acks.at(ack, PAIR) / PAIR_BASE)] ?? ''
      const durationsS = split.map((ns) => ns / 1e9)
      this.#sink(this.#acks.at(ack, NUMBER), prober, durationsS)
      return false
    })
    this.#answers = this.#answers.filter((answer) => answer >= this.#oldAnswers)
    this.#oldAcks = this.#acks.length
    this.#oldAnswers = this.#answers.length
  }

  #split(ack: number, answersTo: (ack: number) => Iterable<number>): number[] | undefined {
    const [acks, answers] = [this.#acks, this.#answers]
    for (const answer of answersTo(ack)) {
      const split = splitRoundTrip({
        sentNs: acks.at(ack, SENT),
        peerKernelNs: answers.at(answer, PEER_KERNEL),
        peerAwakeNs: answers.at(answer, PEER_AWAKE),
        peerSentNs: answers.at(answer, PEER_SENT),
        kernelNs: acks.at(ack, KERNEL),
        awakeNs: acks.at(ack, AWAKE),
        ackNs: acks.at(ack, ACK),
      })
      if (split !== undefined) return split
    }
    return undefined
  }

  /** A hash table over the answers, in two typed arrays: the first row of each bucket, and the one after each row. */
  #index(): (ack: number) => Iterable<number> {
    const [acks, answers] = [this.#acks, this.#answers]
    const size = 2 ** Math.ceil(Math.log2(Math.max(1, answers.length)))
    const first = new Int32Array(size).fill(-1)
    const next = new Int32Array(answers.length)
    const bucketOf = (rows: NumberRows, row: number) =>
      bucket(rows.at(row, PAIR), rows.at(row, SEQUENCE)) & (size - 1)
    for (let row = answers.length - 1; row >= 0; row -= 1) {
      const at = bucketOf(answers, row)
      next[row] = first[at] as number
      first[at] = row
    }
    return function* (ack) {
      for (let row = first[bucketOf(acks, ack)] as number; row !== -1; row = next[row] as number) {
        const isSame =
          answers.at(row, PAIR) === acks.at(ack, PAIR) &&
          answers.at(row, SEQUENCE) === acks.at(ack, SEQUENCE)
        if (isSame) yield row
      }
    }
  }

  #pair(prober: string, peer: string): number {
    return this.#indexOf(prober) * PAIR_BASE + this.#indexOf(peer)
  }

  #indexOf(address: string): number {
    return getOrInsert(this.#indexByAddress, address, () => this.#addressByIndex.push(address) - 1)
  }
}

/** A 32-bit hash of both numbers. */
function bucket(pair: number, sequence: number): number {
  const high = Math.imul(Math.floor(pair / PAIR_BASE) + 1, 0x9e3779b1)
  const low = Math.imul((pair % PAIR_BASE) + 1, 0x85ebca6b)
  const mixed = Math.imul(high ^ low ^ sequence, 0xc2b2ae35)
  return mixed ^ (mixed >>> 15)
}
