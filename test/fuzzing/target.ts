/** A fuzz target: a decoder or parser, sample inputs, and the invariants that its result must satisfy for any input. */
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'

export type Target = {
  readonly samples: readonly Buffer[]
  /** Whether to mutate JSON values as well as bytes. */
  readonly isJson: boolean
  /** Processes the input as the product does. */
  readonly read: (input: Buffer) => void
  /** Like `read`, but also throws if the result violates an invariant. */
  readonly check: (input: Buffer) => void
}

export function target<Result>(decoder: {
  readonly samples: readonly (Uint8Array | string)[]
  readonly isJson?: boolean
  readonly read: (input: Buffer) => Result
  /** Throws if the result violates an invariant. */
  readonly holds: (result: Result, input: Buffer) => void
}): Target {
  const { samples, isJson = false, read, holds } = decoder
  return {
    samples: samples.map((sample) => Buffer.from(sample)),
    isJson,
    read,
    check: (input) => holds(read(input), input),
  }
}

/** Reads a file relative to the repository root, and decompresses it if it is gzipped. */
export function fileText(path: string): string {
  const bytes = readFileSync(new URL(`../../${path}`, import.meta.url))
  return (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()
}

/** Splits the text into chunks, as a stream would. */
export function chunksOf(input: Buffer): string[] {
  return input.toString().match(/[\s\S]{1,1000}/g) ?? []
}

/** Returns the whole text and each of its lines, because a bug in one line is found sooner in isolation. */
export function withLines(text: string): string[] {
  return [text, ...text.split('\n').filter((line) => line !== '')]
}
