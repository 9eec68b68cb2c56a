/** Shortens the names of benchmarks for a narrow table, and keeps the parts in which they differ. */

import { getOrInsert } from '../records/get-or-insert.ts'

const PART_CHARS_MIN = 7
const WORD_START = /(?=[/ ._-])/

/** The names that begin with the same parts, by their next part. */
type Branch = { names: number; readonly next: Map<string, Branch> }

/** The short form of each name. No two are the same. */
export function shortNames(names: readonly string[], charsMax: number): Map<string, string> {
  const families = Map.groupBy(new Set(names), (name) => partsOf(name)[0])
  const shortened = [...families.values()].flatMap((family) => {
    const parted = family.map(partsOf)
    const implied = impliedParts(parted)
    const shared = (parted[0] ?? []).flatMap((part, at) =>
      at > 0 && family.length > 1 && parted.every((other) => other[at] === part) ? at : [],
    )
    return family.map((name, index) => ({
      name,
      short: withoutParts(name, [...(implied[index] ?? []), ...shared], charsMax),
    }))
  })
  const taken = new Set(names.filter(({ length }) => length <= charsMax))
  const result = new Map<string, string>()
  for (const alike of Map.groupBy(shortened, ({ short }) => short).values()) {
    const whole = alike.map(({ name }) => name)
    const forms = [
      alike.map(({ short }) => short),
      byDifferentWords(whole, charsMax),
      fromDifference(whole, charsMax),
    ]
    const isUsable = (text: string): boolean => text.length <= charsMax && !taken.has(text)
    const distinct = forms.find((texts) => new Set(texts.filter(isUsable)).size === alike.length)
    for (const [index, name] of whole.entries()) {
      let text = name.length <= charsMax ? name : ((distinct ?? forms.at(-1))?.[index] ?? name)
      // `(2)` would mean a second benchmark with the same name.
      for (let count = 2; text !== name && taken.has(text); count += 1)
        text = cutMiddle(`${name}~${count}`, charsMax)
      taken.add(text)
      result.set(name, text)
    }
  }
  return result
}

function partsOf(name: string): string[] {
  return name.split(/(?=[/ ])/)
}

/** For each name, the positions of the parts that follow from those before them: several names begin so, and all continue alike. */
function impliedParts(names: readonly string[][]): number[][] {
  const root: Branch = { names: names.length, next: new Map() }
  const paths = names.map((parts) => {
    let branch = root
    return parts.map((part) => {
      branch = getOrInsert(branch.next, part, (): Branch => ({ names: 0, next: new Map() }))
      branch.names += 1
      return branch
    })
  })
  return paths.map((path) =>
    path.flatMap(({ names }, at) => (names > 1 && names === path[at - 1]?.names ? at : [])),
  )
}

/** Drops as many of the `spare` parts as necessary, the last one first, and then shortens the longest of the others. */
function withoutParts(name: string, spare: readonly number[], charsMax: number): string {
  const parts = partsOf(name)
  const joined = (): string => parts.join('').replace(/([/ ]…)+/g, '$1')
  for (const at of spare.toReversed())
    if (joined().length > charsMax) parts[at] = `${parts[at]?.[0]}…`
  const whole = [...parts]
  while (joined().length > charsMax) {
    const longest = Math.max(...parts.map(({ length }) => length))
    if (longest <= PART_CHARS_MIN) break
    const at = parts.findIndex(({ length }) => length === longest)
    parts[at] = cutMiddle(whole[at] ?? '', longest - 1)
  }
  return cutMiddle(joined(), charsMax)
}

/** The start of each name, and then the words in which it differs from the others. The result may be too long. */
function byDifferentWords(names: readonly string[], charsMax: number): string[] {
  const worded = names.map((name) => name.split(WORD_START))
  const shared = new Set(worded[0]?.filter((word) => worded.every((one) => one.includes(word))))
  return worded.map((words) => {
    const first = words.findIndex((word) => !shared.has(word))
    if (first === -1) return cutMiddle(words.join(''), charsMax)
    const rest = words.slice(first).map((word) => (shared.has(word) ? '…' : word))
    const end = rest.join('').replace(/…+/g, '…')
    const room = Math.max(PART_CHARS_MIN, charsMax - end.length)
    return cutMiddle(words.slice(0, first).join(''), room) + end
  })
}

function fromDifference(names: readonly string[], charsMax: number): string[] {
  const start = Math.max(PART_CHARS_MIN, commonLength(names) - PART_CHARS_MIN)
  return names.map((name) => {
    const text = `${name.slice(0, PART_CHARS_MIN)}${start > PART_CHARS_MIN ? '…' : ''}${name.slice(start)}`
    return text.length <= charsMax ? text : `${text.slice(0, charsMax - 1)}…`
  })
}

function commonLength([first = '', ...others]: readonly string[]): number {
  let length = 0
  while (length < first.length && others.every((other) => other[length] === first[length]))
    length += 1
  return length
}

function cutMiddle(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text
  const head = Math.floor((charsMax - 1) / 2)
  return `${text.slice(0, head)}…${text.slice(head + 1 - charsMax)}`
}
