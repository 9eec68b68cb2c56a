/** Tallies a process's traffic by file descriptor and by peer address. */

import type { DescriptorRow, PeerRow, Traffic } from '../../records/syscall-report.ts'
import { CappedMap } from './capped-map.ts'
import { type DescriptorKind, describedKind } from './descriptor-kinds.ts'

const DESCRIPTORS_MAX = 1024
const PEERS_MAX = 1024
/** The most descriptors, peers and threads that a report lists. The remainder is counted together. */
export const ROWS_MAX = 64

const OWN_ADDRESS = /^(?:UDP|TCP)[^[]*:\[(.*?)(?:->.*)?\]$/

export type Direction = 'sent' | 'received'

/** `datagrams` is NaN if it is unknown. */
export type TrafficSum = { calls: number; datagrams: number; bytes: number }

export function noTraffic(): TrafficSum {
  return { calls: 0, datagrams: 0, bytes: 0 }
}

/** A call that carried several datagrams is split fractionally among their peers, so the calls are rounded here. */
export function reported({ calls, datagrams, bytes }: TrafficSum): Traffic {
  return { calls: Math.round(calls), datagrams: Number.isNaN(datagrams) ? null : datagrams, bytes }
}

/** The totals of one file or socket. If its descriptor number is reused later, the new file gets its own tally. */
export class DescriptorTally {
  readonly fd: number
  readonly what: string
  /** The kind of descriptor that the description in `what` shows. */
  readonly described: DescriptorKind
  /** The local address: `127.0.0.1:9000` for `UDP:[127.0.0.1:9000->127.0.0.1:9001]`. Empty if unknown. */
  readonly ownAddress: string
  calls = 0
  errors = 0
  readonly sent = noTraffic()
  readonly received = noTraffic()

  constructor(fd: number, what: string) {
    this.fd = fd
    this.what = what
    this.described = describedKind(what)
    this.ownAddress = OWN_ADDRESS.exec(what)?.[1] ?? ''
  }
}

export class Descriptors {
  readonly #rest = new DescriptorTally(-1, '')
  /** By descriptor number: all files and sockets that it has referred to. */
  readonly #byNumber = new Map<number, Map<string, DescriptorTally>>()
  readonly #all: DescriptorTally[] = []

  at(fd: number, what: string): DescriptorTally {
    const known = this.#byNumber.get(fd)?.get(what)
    if (known !== undefined) return known
    if (this.#all.length >= DESCRIPTORS_MAX) return this.#rest
    const tally = new DescriptorTally(fd, what)
    this.#all.push(tally)
    this.#byNumber.set(fd, (this.#byNumber.get(fd) ?? new Map()).set(what, tally))
    return tally
  }

  /** Returns the busiest descriptors first. `rest` is the number of calls on the remaining ones. */
  rows(): { readonly rows: DescriptorRow[]; readonly rest: number } {
    const all = [...this.#all]
    all.sort((a, b) => b.calls - a.calls || a.fd - b.fd || (a.what < b.what ? -1 : 1))
    const rest = [...all.slice(ROWS_MAX), this.#rest].reduce((sum, { calls }) => sum + calls, 0)
    const rows = all.slice(0, ROWS_MAX).map(({ fd, what, calls, errors, sent, received }) => {
      return { fd, what, calls, errors, sent: reported(sent), received: reported(received) }
    })
    return { rows, rest }
  }
}

type PeerSums = Record<Direction, TrafficSum> & { address: string }

export class Peers extends CappedMap<string, PeerSums> {
  constructor() {
    super(PEERS_MAX, '', (address) => ({ address, sent: noTraffic(), received: noTraffic() }))
  }

  /** Returns the busiest peers first. `rest` is the number of calls for the remaining ones. */
  rows(): { readonly rows: PeerRow[]; readonly rest: number } {
    const calls = ({ sent, received }: PeerSums) => sent.calls + received.calls
    const all = this.values()
    all.sort((a, b) => calls(b) - calls(a) || (a.address < b.address ? -1 : 1))
    const rest = [...all.slice(ROWS_MAX), this.rest].reduce((sum, one) => sum + calls(one), 0)
    return { rows: all.slice(0, ROWS_MAX).map(rowOf), rest: Math.round(rest) }
  }
}

function rowOf({ address, sent, received }: PeerSums): PeerRow {
  return { address, sent: reported(sent), received: reported(received) }
}
