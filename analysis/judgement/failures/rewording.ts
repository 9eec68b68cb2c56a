/** Tells an error message that was reworded from one that is new. */
import type { MemberError } from '../../records/member-errors.ts'

/** Words that most messages have say nothing about their meaning. */
const COMMON_WORDS: ReadonlySet<string> = new Set(
  'the and for from with was were not cannot could couldn can unable failed fail failure error err warn warning while when has have are this that'.split(
    ' ',
  ),
)
/** What a member can fail to do, or does instead. The words of one entry mean the same. */
const OPERATIONS = [
  'send sent transmit write written',
  'receive recv read',
  'decode parse unmarshal deserialize',
  'encode marshal serialize',
  'connect dial',
  'remove delete',
  'drop discard ignore',
  ...'encrypt decrypt compress decompress verify accept bind resolve'.split(' '),
]
const OTHER_SYNONYMS = ['packet datagram', 'message msg', 'node member peer']
/** From a word's stem to the stem of the first word that means the same. */
const MEANINGS: ReadonlyMap<string, string> = new Map(
  [...OPERATIONS, ...OTHER_SYNONYMS].flatMap((entry) => {
    const [first = '', ...others] = entry.split(' ').map(stemOf)
    return others.map((other) => [other, first] as const)
  }),
)
const KNOWN_OPERATIONS = new Set(OPERATIONS.flatMap((entry) => entry.split(' ').map(meaningOf)))
/** The grammar shows any other operation: `failed to merge`, `cannot merge` or `error merging`. */
const FAILED_VERB =
  /(?<=\b(?:(?:failed|unable) to|can(?:not|'t)|could(?: not|n't)) )\p{L}{3,}|(?<=\b(?:error|failed) (?:while |when )?)\p{L}{3,}ing\b/gu

/**
 * Each argument has one entry for each run that logged that message. A reworded message keeps its meaning, and occurs in
 * about as many runs, about as often in each.
 */
export function isRewording(
  added: readonly MemberError[],
  vanished: readonly MemberError[],
): boolean {
  return (
    haveSameMeaning(wordingOf(added), wordingOf(vanished)) &&
    isWithinFactor(2, added.length, vanished.length) &&
    isWithinFactor(3, linesOf(added), linesOf(vanished))
  )
}

type Wording = {
  /** The words that carry the meaning. */
  readonly words: ReadonlySet<string>
  /** The first of them that says what failed. Later ones belong to the cause, which unrelated messages can share. */
  readonly operation: string | undefined
}

/** They do not name different operations, and they share two words and at least half of the shorter message. */
function haveSameMeaning(one: Wording, other: Wording): boolean {
  if (lacksOperationOf(one, other) && lacksOperationOf(other, one)) return false
  const shared = [...one.words].filter((word) => other.words.has(word)).length
  // A message of one word can share no more, so it may gain or lose one: `timeout` and `ack timeout`.
  if (shared === 1) return one.words.size + other.words.size <= 3
  return shared > 1 && 2 * shared >= Math.min(one.words.size, other.words.size)
}

function lacksOperationOf({ words }: Wording, { operation }: Wording): boolean {
  return operation !== undefined && !words.has(operation)
}

/** The text before a first colon is often the name of the logger, which all messages share. */
function wordingOf([first]: readonly MemberError[]): Wording {
  const message = (first?.signature ?? '')
    .toLowerCase()
    .replace(/^\S+: /, '')
    .replaceAll('timed out', 'timeout')
  const words = (message.match(/\p{L}{3,}/gu) ?? [])
    .filter((word) => !COMMON_WORDS.has(word))
    .map(meaningOf)
  const verbs = new Set(message.match(FAILED_VERB)?.map(meaningOf))
  const operation = words.find((word) => verbs.has(word) || KNOWN_OPERATIONS.has(word))
  return { words: new Set(words), operation }
}

function meaningOf(word: string): string {
  const stem = stemOf(word)
  return MEANINGS.get(stem) ?? stem
}

/** The same for `drop` and `dropping`, or for `encrypt` and `encryption`. */
function stemOf(word: string): string {
  return word
    .replace(/(?<=.{3})(?:ing|ed|es|e|s)$/, '')
    .replace(/(.)\1$/, '$1')
    .slice(0, 6)
}

function linesOf(errors: readonly MemberError[]): number {
  return errors.reduce((sum, { count }) => sum + count, 0)
}

function isWithinFactor(factor: number, one: number, other: number): boolean {
  return one <= factor * other && other <= factor * one
}
