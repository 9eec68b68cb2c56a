/** The mutations of a byte-level fuzzer. They need no knowledge of the format, and leave their input unchanged. */

/** Uniform in [0, 1). */
export type Random = () => number

const BOUNDARY_BYTES = [0, 1, 0x7f, 0x80, 0xfe, 0xff]

export function below(limit: number, random: Random): number {
  return Math.floor(random() * limit)
}

export function oneOf<T>(choices: readonly T[], random: Random): T {
  return choices[below(choices.length, random)] as T
}

/** From 1 to `max`, and more often small than large. */
export function smallCount(max: number, random: Random): number {
  return Math.floor((max + 1) ** random())
}

/** Types, counts and lengths come first, and a decoder may assume that they are present and small. */
export function mutateHeader(bytes: Uint8Array, random: Random, how: 'cut' | 'change'): Uint8Array {
  const at = smallCount(Math.min(16, bytes.length), random) - 1
  if (how === 'cut' || bytes.length === 0) return bytes.subarray(0, at)
  return bytes.with(at, oneOf([...BOUNDARY_BYTES, below(16, random), below(256, random)], random))
}

export function mutateBytes(bytes: Uint8Array, random: Random): Uint8Array {
  // Headers decide how the rest is read, so a quarter of the mutations go to the first bytes.
  const at = below(random() < 0.25 ? Math.min(8, bytes.length) : bytes.length, random)
  const byte = bytes[at] ?? 0
  const range = bytes.subarray(at, at + smallCount(32, random))
  const replace = (count: number, ...inserted: number[]) =>
    Buffer.concat([bytes.subarray(0, at), Uint8Array.from(inserted), bytes.subarray(at + count)])
  const boundary = oneOf(BOUNDARY_BYTES, random)
  const mutations = [
    () => bytes.subarray(0, at),
    () => bytes.subarray(0, -smallCount(4, random)),
    () => replace(1, byte ^ (1 << below(8, random))),
    () => replace(1, byte + smallCount(16, random)),
    () => replace(1, byte - smallCount(16, random)),
    () => replace(1, below(256, random)),
    () => replace(1, boundary),
    () => replace(2, boundary, boundary),
    () => replace(range.length),
    () => replace(0, ...range),
  ]
  return oneOf(mutations, random)()
}
