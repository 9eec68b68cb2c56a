/** Former names that stored files and scripts may still use. The baseline RTT was once called the floor. */

const CURRENT: ReadonlyMap<string, string> = new Map([
  ['floor.p50', 'bareRtt.p50'],
  // What a comparison is normalized by, and the unit of what was.
  ['floor', 'bare-rtt'],
  ['floors', 'bare-rtts'],
])

/** Maps a former name to its current name. */
export function currentName(name: string): string {
  return CURRENT.get(name) ?? name
}
