/** Decompresses memberlist's LZW: least significant bits first, 8-bit literals, as in Go's compress/lzw. */

/** Lower codes are literals. */
const CLEAR = 256
const END = 257
const WIDTH_MIN = 9
const WIDTH_MAX = 12
const SLAB_BYTES = 65_536

/** Each code stands for a range of the output so far. */
const starts = new Int32Array(1 << WIDTH_MAX)
const lengths = new Int32Array(1 << WIDTH_MAX)
/** Results are cut from a shared buffer: allocating one for each datagram costs more than decompressing it. */
let slab = new Uint8Array(0)

/** Undefined if the input is damaged or expands to more than `sizeMax` bytes. Truncated input needs no end code. */
export function unpackLzw(
  packed: Uint8Array,
  sizeMax: number,
  isTruncated = false,
): Uint8Array | undefined {
  for (;;) {
    const capacity = Math.min(slab.length, sizeMax)
    const size = unpackInto(packed, slab, capacity, isTruncated)
    if (size === undefined || size > sizeMax) return undefined
    if (size <= capacity) {
      const unpacked = slab.subarray(0, size)
      slab = slab.subarray(size)
      return unpacked
    }
    slab = new Uint8Array(Math.max(SLAB_BYTES, Math.min(sizeMax, 4 * size)))
  }
}

/** Returns the output's size, or a number above `capacity` as soon as it does not fit. */
function unpackInto(
  packed: Uint8Array,
  output: Uint8Array,
  capacity: number,
  isTruncated: boolean,
): number | undefined {
  let [size, width, newestCode, lastLength, bits, bitCount] = [0, WIDTH_MIN, END, 0, 0, 0]
  for (let index = 0; index < packed.length; index++) {
    bits |= (packed[index] as number) << bitCount
    bitCount += 8
    if (bitCount < width) continue
    const code = bits & ((1 << width) - 1)
    bits >>>= width
    bitCount -= width
    if (code === END) return size
    if (code === CLEAR) {
      width = WIDTH_MIN
      newestCode = END
      lastLength = 0
      continue
    }
    if (code > newestCode) return undefined
    // The newest code is the previous code's bytes plus the first byte of this one.
    if (lastLength > 0) {
      starts[newestCode] = size - lastLength
      lengths[newestCode] = lastLength + 1
    }
    lastLength = code < CLEAR ? 1 : (lengths[code] as number)
    if (size + lastLength > capacity) return size + lastLength
    if (code < CLEAR) output[size++] = code
    else {
      const from = starts[code] as number
      for (let at = from; at < from + lastLength; at++) output[size++] = output[at] as number
    }
    if (++newestCode < 1 << width) continue
    if (width < WIDTH_MAX) width++
    else {
      // The table is full.
      newestCode--
      lastLength = 0
    }
  }
  return isTruncated ? size : undefined
}
