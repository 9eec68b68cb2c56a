/** A pool of fixed-size slots for copies of delayed packets, from which the kernel can send them directly. */
import { addressOf } from './system-calls.ts'

const SLOT_BYTES = 1536
const SLOTS_PER_SLAB = 1024
/** 96 MiB, enough for two seconds at 32,000 packets per second. */
const SLABS_MAX = 64

export type Slot = { readonly bytes: Uint8Array; readonly pointer: number }

export class PacketStore {
  readonly #free: Slot[] = []
  #slabs = 0

  /** Copies a packet; undefined when there is no room left. */
  keep(from: Buffer, start: number, sizeBytes: number): Slot | undefined {
    if (this.#free.length === 0) this.#addSlab()
    const slot = this.#free.pop()
    if (slot !== undefined) from.copy(slot.bytes, 0, start, start + sizeBytes)
    return slot
  }

  free(slot: Slot): void {
    this.#free.push(slot)
  }

  #addSlab(): void {
    if (this.#slabs === SLABS_MAX) return
    this.#slabs++
    const slab = new Uint8Array(SLOTS_PER_SLAB * SLOT_BYTES)
    const pointer = addressOf(slab)
    for (let slot = 0; slot < SLOTS_PER_SLAB; slot++) {
      const start = slot * SLOT_BYTES
      const bytes = slab.subarray(start, start + SLOT_BYTES)
      this.#free.push({ bytes, pointer: pointer + start })
    }
  }
}
