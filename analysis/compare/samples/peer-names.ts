/** Finds the names of rows that only seem to contain a unit, as `gossip-us`, `seed.example.us` and `ns1` do. */
import type { TableColumn } from './table-column.ts'
import { isFiller, meaningOf, withoutUnit } from './units.ts'

/** A metric's name sets its unit apart in other ways: `join_ms`, `joinMs`, `join (ms)` or `ops/s`. */
const HOST_NAME = /^(?:[a-z\d.:-]+|[A-Z\d.:-]+|[A-Za-z\d]+[.-][A-Za-z\d.:-]+)$/
/** A country and a name server. */
const PLACE = /^[un]s$/i

/** Returns the test for a cell. Most tables never need it, so the names are examined only on demand. */
export function falseUnitTest(columns: readonly TableColumn[]): (name: string) => boolean {
  let names: Set<string> | undefined
  return (name) => {
    if (meaningOf(name).unit === undefined) return false
    const naming = columns.filter(({ role }) => role === 'key' || role === 'note')
    names ??= new Set(naming.flatMap(({ cells }) => falseUnitsAmong([...new Set(cells)])))
    return names.has(name)
  }
}

function falseUnitsAmong(names: readonly string[]): string[] {
  const { withUnit = [], without = [] } = Object.groupBy(names.filter(Boolean), (name) =>
    meaningOf(name).unit ? 'withUnit' : 'without',
  )
  const stems = new Set(without.map(stemOf))
  return withUnit.filter((name) => {
    // `rtt-us` says what it measures.
    const rest = withoutUnit(name)
    const { unit, better } = meaningOf(rest)
    if (!isFiller(rest) && unit === undefined && better !== undefined) return false
    const hasPlace = name.split(/[^A-Za-z]+/).some((word) => PLACE.test(word))
    // `East US`, or `gossip_us` beside `gossip_eu`.
    if (!HOST_NAME.test(name)) return / US$/.test(name) || (hasPlace && stems.has(stemOf(name)))
    return (hasPlace && (rest !== '' || names.length > 1)) || without.length > 0
  })
}

/** The name without a last word of two letters. */
function stemOf(name: string): string {
  return name.replace(/[ _][A-Za-z]{2}$/, '_')
}
