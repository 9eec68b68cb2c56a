/**
 * Guesses where messages of an unknown format have their fields. A field is a place to read: a byte at a fixed distance
 * from either end, the n-th word, or the word after a label. Most are meaningless, and only their values show which one
 * holds a message's type or its sequence number. The lowest byte stands for a binary number of any width and byte order.
 */
import { UNKNOWN_MEMBER } from '../../records/traffic.ts'
import type { Message, Transfer } from './pair-messages.ts'

/** Undefined if the message lacks the field. */
export type FieldValue = string | number | undefined
export type Field = (message: Message) => FieldValue
type Sized = Pick<Message, 'bytes'>

const [HEAD_BYTES, TAIL_BYTES, WORDS_MAX, LABELS_MAX] = [256, 48, 16, 48]
const SAMPLE_SIZE = 256
const [WORD, SEPARATOR] = ['[\\w.-]', '[^\\w.-]']
const LABEL = /(?<![\w.-])[A-Za-z_]{1,32}(?![\w.-])/g
/** Counters and addresses make messages of one kind differ by a few bytes. */
export const SIZE_STEP_MAX = 4
/** A type field has few values: the most frequent `KINDS_MAX` cover nearly all messages. */
export const KINDS_MAX = 8
const TYPED_SHARE_MIN = 0.85
const [TYPE_FIELDS_MAX, LIKELIEST_FIELDS] = [10, 3]

/** At most `countMax` items, spread over the list. Their spacing is uneven, because traffic repeats in short patterns. */
export function spreadSample<Item>(items: readonly Item[], countMax: number): readonly Item[] {
  if (items.length <= countMax) return items
  const step = items.length / countMax
  return Array.from({ length: countMax }, (_, at) => {
    const [first, end] = [Math.floor(at * step), Math.floor((at + 1) * step)]
    return items[first + Math.floor(((at * Math.SQRT2) % 1) * (end - first))] as Item
  })
}

/** The likeliest fields come first: words in text, and otherwise the bytes that are nearest to an end. */
export function contentFields(messages: readonly Message[]): Field[] {
  const contents = spreadSample(messages, SAMPLE_SIZE).flatMap(
    ({ transfer }) => transfer.content ?? [],
  )
  if (contents.length === 0) return []
  const labels = contents.flatMap((content) => [...new Set(content.match(LABEL))])
  const labelled = largestGroups(labels, (label) => label, LABELS_MAX)
    .filter(({ length }) => length > 2)
    .map(([label]) => wordField(`(?<!${WORD})${label}${SEPARATOR}+`))
  const numbered = Array.from({ length: WORDS_MAX }, (_, index) =>
    wordField(`^${SEPARATOR}*(?:${WORD}+${SEPARATOR}+){${index}}`),
  )
  const length = Math.min(HEAD_BYTES, Math.max(...contents.map((content) => content.length)))
  const offsets = Array.from({ length }, (_, at) => (at < TAIL_BYTES ? [at, -1 - at] : [at])).flat()
  const bytes = offsets.map(
    (offset): Field =>
      (one) =>
        one.transfer.content?.at(offset)?.charCodeAt(0),
  )
  if (!isText(contents)) return [...bytes, ...labelled]
  // A number is read whole. One of its digits would pass for a type, and the others for an echo.
  const numbers = [0, 1, 2, 3].map((index) =>
    wordField(`^\\D*(?:\\d+\\D+){${index}}`, '\\d[\\da-f]*'),
  )
  const letters = bytes.slice(1).map(
    (field): Field =>
      (one) => {
        const code = field(one) as number
        return code >= 0x30 && code <= 0x39 ? 0x30 : code
      },
  )
  return [
    ...numbered.slice(0, 2),
    ...bytes.slice(0, 1),
    ...labelled,
    ...numbered.slice(2),
    ...numbers,
    ...letters,
  ]
}

export function isText(contents: readonly string[]): boolean {
  const text = contents.join('')
  return text.replace(/[ -~\s]+/g, '').length < 0.1 * text.length
}

function wordField(prefix: string, word = `${WORD}+`): Field {
  const pattern = new RegExp(`${prefix}(${word})`)
  // Each trial of a type reads the same messages again.
  const values = new Map<Message, FieldValue>()
  return (one) => {
    if (!values.has(one)) values.set(one, pattern.exec(one.transfer.content ?? '')?.[1])
    return values.get(one)
  }
}

/** A field that has one value for sizes that differ by only a few bytes. */
export function similarSize(messages: readonly Sized[]): (message: Sized) => FieldValue {
  const sizes = [...new Set(messages.map(({ bytes }) => bytes))].sort((a, b) => a - b)
  const smallestSimilar = new Map<number, number>()
  for (const [at, size] of sizes.entries()) {
    const previous = sizes[at - 1] ?? Number.NEGATIVE_INFINITY
    const similar = size - previous <= SIZE_STEP_MAX ? smallestSimilar.get(previous) : undefined
    smallestSimilar.set(size, similar ?? size)
  }
  return ({ bytes }) => smallestSimilar.get(bytes)
}

/**
 * The fields that may hold a message's type, each of which divides the messages differently. The size is among them,
 * because it also shows the type of an encrypted message.
 */
export function typeFields(messages: readonly Message[], fields: readonly Field[]): Field[] {
  const sample = spreadSample(messages, SAMPLE_SIZE)
  const bySender = [...Map.groupBy(sample, ({ from }) => from).values()]
  const byDivision = new Map<string, Field>()
  const hasManyValues = (field: Field): boolean => {
    const seen = new Set<FieldValue>()
    return sample.some(
      (one) => seen.add(field(one)).size > KINDS_MAX + (1 - TYPED_SHARE_MIN) * sample.length,
    )
  }
  const consider = (field: Field): void => {
    if (hasManyValues(field)) return
    const values = sample.map(field)
    const kinds = withoutAddresses(largestGroups(sample, field, KINDS_MAX))
    if (kinds.length < 2 || kinds.flat().length < TYPED_SHARE_MIN * sample.length) return
    // Types alternate, unlike a counter's high digits. They also recur, unlike two members' addresses that a growing counter moves.
    const changes = values.filter((value, at) => value !== values[at - 1]).length
    const endsAnew = (own: FieldValue[], count = own.length / 4): boolean =>
      bySender.length === 2 && own.slice(-count).every((one) => own.indexOf(one) > count)
    if (changes < 2 * kinds.length || bySender.some((sent) => endsAnew(sent.map(field)))) return
    const division = values.map((value) => values.indexOf(value)).join()
    if (!byDivision.has(division)) byDivision.set(division, field)
  }
  consider(({ transfer }) => transfer.method)
  // A word that few messages have, such as a name in the first gossip, must not crowd out the true type.
  // The likeliest fields keep their place, because replies are rare too if most requests are lost.
  const rare: Field[] = []
  for (const field of fields) {
    if (byDivision.size === TYPE_FIELDS_MAX) break
    if (hasManyValues(field)) continue
    const [commonest = []] = largestGroups(sample, field, 1)
    const isLikely = fields.indexOf(field) < LIKELIEST_FIELDS
    if (isLikely || commonest.length <= TYPED_SHARE_MIN * sample.length) consider(field)
    else if (commonest.length < sample.length) rare.push(field)
  }
  for (const field of rare) if (byDivision.size < TYPE_FIELDS_MAX) consider(field)
  consider(similarSize(messages))
  consider(({ bytes }) => bytes)
  // A ping and its pong may differ only in who opened their connection.
  consider(({ transfer }) => Number(transfer.isFromServer))
  return [...byDivision.values()]
}

/** Values that each belong to another sender, or to another recipient, are names or addresses. Those of one hub are not. */
export function withoutAddresses<One extends Transfer>(kinds: One[][]): One[][] {
  const addresses = (['from', 'to'] as const).flatMap((end) => {
    const ofOneMember = kinds.filter((kind) =>
      kind.every((one) => one[end] !== UNKNOWN_MEMBER && one[end] === kind[0]?.[end]),
    )
    const byMember = Map.groupBy(ofOneMember, ([first]) => first?.[end])
    // Beside a shared value, or two that one member uses in turn, they may also be those of a prober and its target.
    const hasTypes = ofOneMember.length < kinds.length || [...byMember.values()].some(overlapInTime)
    return byMember.size > (hasTypes ? 2 : 1) ? ofOneMember : []
  })
  return kinds.filter((kind) => !addresses.includes(kind))
}

function overlapInTime([a = [], b = []]: readonly Transfer[][]): boolean {
  const beginsBeforeEnd = (one: Transfer[], other: Transfer[]): boolean =>
    (one[0]?.sentNs ?? 0) < (other.at(-1)?.sentNs ?? 0)
  return beginsBeforeEnd(a, b) && beginsBeforeEnd(b, a)
}

export function largestGroups<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => unknown,
  countMax: number,
): Item[][] {
  return [...Map.groupBy(items, keyOf).values()]
    .sort((a, b) => b.length - a.length)
    .slice(0, countMax)
}
