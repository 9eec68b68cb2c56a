/** Former names in stored files. The baseline RTT was once called the floor. */

const CURRENT: ReadonlyMap<string, string> = new Map([
  ['floor.p50', 'bareRtt.p50'],
  // The value of a comparison's `normalizeBy`, and the unit of normalized metrics.
  ['floor', 'bare-rtt'],
  ['floors', 'bare-rtts'],
])

/** Maps a former name to its current name. */
export function currentName(name: string): string {
  return CURRENT.get(name) ?? name
}
