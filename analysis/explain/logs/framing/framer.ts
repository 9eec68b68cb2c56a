/** A framer splits a file into entries. It emits structured entries as one line of JSON, for the JSON envelope. */

import type { Section } from '../../../readers/logs/unwrap.ts'

export type EntrySink = {
  /** `line` is where the entry starts, counted from 1. */
  entry(text: string, line: number, section?: Section): void
  /** Called first for each line and each document. Returns true if it is a list of members or pods, not a log entry. */
  claims?(lineOrDocument: unknown, line: number): boolean
  /** An entry could not be read. */
  skip(reason: 'too-long' | 'malformed'): void
}

export type Framer = {
  push(text: string): void
  end(): void
}

/** Returns a framer if the first characters of a file are in this format. */
export type Framing = (head: string, sink: EntrySink) => Framer | undefined

/**
 * Matches Kubernetes objects. Other malformed documents are read line by line, but these are not, because a pod's
 * environment variables must never be read.
 */
export const KUBERNETES_OBJECT = /\b(?:apiVersion|containers)"?:/

/** A longer entry is skipped and counted. */
export const ENTRY_CHARS_MAX = 2 ** 16
