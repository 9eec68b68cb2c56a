/** Reassembles IP fragments, which may be reordered or captured more than once. */
import { RecentMap } from './recent-map.ts'

export type Fragment = {
  /** The same for all fragments of a datagram. */
  readonly key: string
  readonly offset: number
  readonly isLast: boolean
}

type Datagram = { readonly atS: number; readonly parts: Map<number, Uint8Array>; length: number }

const DATAGRAMS_MAX = 256
const PARTS_MAX = 256
const BYTES_MAX = 65_535
/** Linux's `ipfrag_time`. */
const TIMEOUT_S = 30

export class Reassembler {
  readonly #datagrams = new RecentMap<string, Datagram>(DATAGRAMS_MAX)

  /** Returns the whole IP payload once its last missing part has been added. */
  add({ key, offset, isLast }: Fragment, bytes: Uint8Array, atS: number): Uint8Array | undefined {
    let datagram = this.#datagrams.get(key)
    if (datagram === undefined || atS - datagram.atS > TIMEOUT_S) {
      datagram = this.#datagrams.set(key, { atS, parts: new Map(), length: Infinity })
    }
    if (offset + bytes.length > BYTES_MAX || datagram.parts.size >= PARTS_MAX) return undefined
    datagram.parts.set(offset, new Uint8Array(bytes))
    if (isLast) datagram.length = offset + bytes.length
    const payload = assemble(datagram)
    if (payload !== undefined) this.#datagrams.delete(key)
    return payload
  }
}

function assemble({ parts, length }: Datagram): Uint8Array | undefined {
  if (length === Infinity) return undefined
  let end = 0
  for (const [offset, part] of [...parts].sort(([one], [other]) => one - other)) {
    if (offset > end) return undefined
    end = Math.max(end, offset + part.length)
  }
  const payload = new Uint8Array(end)
  for (const [offset, part] of parts) payload.set(part, offset)
  return payload.subarray(0, length)
}
