/**
 * What a project's build reads is unknown, so it is trusted only by the command that made it. A program that calls the library runs
 * many commands in one process.
 */
const maps: Map<string, unknown>[] = []

/** A map that is emptied when the next command begins. */
export function mapPerCommand<V>(): Map<string, V> {
  const map = new Map<string, V>()
  maps.push(map)
  return map
}

export function beginCommand(): void {
  for (const map of maps) map.clear()
}
