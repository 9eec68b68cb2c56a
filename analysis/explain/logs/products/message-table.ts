/**
 * The types for a product's message table, which maps log messages to facts. A table sees only the message and its
 * fields, not the envelope that a log collector adds.
 */
import type { ObservationWithout, Product } from '../../../records/observation.ts'

/** The content of a message, without its writer and time. */
export type Fact = ObservationWithout<'atS' | 'observer' | 'ref'>

export type Message = {
  /** The message, followed by its `err` or `error` field. */
  readonly text: string
  /** Whether the message is known to come from the gossip layer. Needed for wording that any program could log. */
  readonly isGossipLogger: boolean
  /** Empty if the message has no such field. */
  field(name: string): string
}

/** A fact as a table states it. Without a `subject`, it is about the observer itself, or the message names no member. */
export type Stated = ObservationWithout<'atS' | 'observer' | 'ref' | 'subject'> & {
  readonly subject?: string
}
type Content = Stated | readonly Stated[]

/** Parses a matched message. Returns undefined to let later rows try. Unmatched capture groups are empty strings. */
export type MessageParser = (
  groups: readonly [string, string, string],
  message: Message,
) => Content | undefined

/** A message that always means the same needs no parser. */
export type Row = readonly [pattern: RegExp, content: Content | MessageParser]

export type MessageTable = {
  readonly product: Product
  /** A cheap, case-sensitive test of the raw line. Lines that match no table's hint are not parsed. */
  readonly hint: RegExp
  /** Loggers that identify the product. */
  readonly logger?: RegExp
  /** A field with a value that identifies the product's gossip layer, whose unknown warnings are reported. */
  readonly field?: readonly [name: string, value: string]
  /** Loggers of its gossip layer, whose unknown warnings are reported. */
  readonly gossipLogger?: RegExp
  /**
   * Marks a warning of any other logger as being about gossip, the ring or membership. It is tested without regard to
   * case on the loggers, a tab, and the message without its fields.
   */
  readonly topic?: RegExp
  /** The patterns and their parsers, tried in order. A match also identifies the product. */
  readonly rows: readonly Row[]
  /** Explanations of `harmless` messages that are logged as errors. */
  readonly notes?: readonly (readonly [pattern: RegExp, explanation: string])[]
  /** Rows whose wording other programs share. */
  readonly sharedRows?: readonly Row[]
}

/** A known message that is not evidence of a fault. */
export const harmless: Content = []

const JOIN_COUNTS = 'joined_nodes reached_nodes number_of_nodes num_agents initial_servers peers'

/** Reads a completed join. Some programs report one even if it reached no member. */
export const joined: MessageParser = (_, { field, text }) => {
  const count =
    JOIN_COUNTS.split(' ').map(field).find(Boolean) ??
    /(?:joined:|Synced with) (\d+)/.exec(text)?.[1]
  if (count === '0') return []
  const join = { kind: 'stream', purpose: 'join', outcome: 'ok' } as const
  return count === '1' ? { ...join, mayBeSelf: true } : join
}

/** The version in a start banner. */
export function versionIn(text: string): Stated[] {
  const version = /(?:^|[\s='"])v?(\d{1,3}\.\d{1,3}\.\d{1,4})(?!\.?\d)/.exec(text)?.[1]
  return version === undefined ? [] : [{ kind: 'self', version }]
}

export const startedWithVersion: MessageParser = (_, { field, text }) => [
  { kind: 'started' },
  ...versionIn(field('version') || text),
]

/** The observer did not start, because it has no address to advertise. */
export const noAdvertiseAddress: Stated = { kind: 'unroutable', isFatal: true }

export const invalidKey: Stated = { kind: 'rejection', reason: 'key', isInvalid: true }

/** Clustering is on, and the observer has found no peers. */
export const FOUND_NO_PEERS = { kind: 'cluster-size', size: 1, isUnintended: true } as const

/** memberlist accepted a message, and the program cannot decode its content. */
export const undecodableState: Stated = { kind: 'foreign-state', reason: 'format' }

export function membership(
  state: Extract<Fact, { kind: 'membership' }>['state'],
  subject: string,
  address = '',
): Fact | undefined {
  return subject === ''
    ? undefined
    : { kind: 'membership', state, subject, address: address || undefined }
}

const SEEDS_MAX = 8

/** Parses the seeds from a list as Go prints it: separated by commas, or by spaces within brackets. */
export function seedsIn(list: string): string[] {
  return list
    .replace(/^\[(?![\da-f:]+\])(.*)\]$/, '$1')
    .split(/[\s,]+/, SEEDS_MAX)
    .filter((seed) => seed !== '')
}
