/** Shortens the names of benchmarks for a narrow table, and keeps the parts in which they differ. */

const PART_CHARS_MIN = 7

/** The short form of each name. No two are the same. */
export function shortNames(names: readonly string[], charsMax: number): Map<string, string> {
  const families = Map.groupBy(new Set(names), (name) => partsOf(name)[0])
  const shortened = [...families.values()].flatMap((family) => {
    const parted = family.map(partsOf)
    return family.map((name) => ({ name, short: withinFamily(name, parted, charsMax) }))
  })
  const taken = new Set(names.filter(({ length }) => length <= charsMax))
  const result = new Map<string, string>()
  for (const alike of Map.groupBy(shortened, ({ short }) => short).values()) {
    const from = commonLength(alike.map(({ name }) => name))
    for (const { name, short } of alike) {
      let text = alike.length === 1 || short === name ? short : fromDifference(name, from, charsMax)
      for (let count = 2; text !== name && taken.has(text); count += 1)
        text = cutMiddle(`${name} (${count})`, charsMax)
      taken.add(text)
      result.set(name, text)
    }
  }
  return result
}

function partsOf(name: string): string[] {
  return name.split(/(?=[/ ])/)
}

/** Drops the parts that all of a benchmark's variants share, and then shortens the longest of the others. */
function withinFamily(name: string, family: readonly string[][], charsMax: number): string {
  const parts = partsOf(name)
  const joined = (): string => parts.join('').replace(/([/ ]…)+/g, '$1')
  for (
    let at = parts.length - 1;
    at > 0 && family.length > 1 && joined().length > charsMax;
    at -= 1
  )
    if (family.every((other) => other[at] === parts[at])) parts[at] = `${parts[at]?.[0]}…`
  const whole = [...parts]
  while (joined().length > charsMax) {
    const longest = Math.max(...parts.map(({ length }) => length))
    if (longest <= PART_CHARS_MIN) break
    const at = parts.findIndex(({ length }) => length === longest)
    parts[at] = cutMiddle(whole[at] ?? '', longest - 1)
  }
  return cutMiddle(joined(), charsMax)
}

function fromDifference(name: string, from: number, charsMax: number): string {
  const start = Math.max(PART_CHARS_MIN, from - PART_CHARS_MIN)
  const text = `${name.slice(0, PART_CHARS_MIN)}${start > PART_CHARS_MIN ? '…' : ''}${name.slice(start)}`
  return text.length <= charsMax ? text : `${text.slice(0, charsMax - 1)}…`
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
