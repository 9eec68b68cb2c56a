/**
 * What a project's build reads is unknown, so it is trusted only by the command that made it. A program that calls the library runs
 * many commands in one process.
 */
const maps: Map<string, unknown>[] = []
let resources = new AsyncDisposableStack()
let commandsRunning = 0

/** A map that is emptied when the next command begins. */
export function mapPerCommand<V>(): Map<string, V> {
  const map = new Map<string, V>()
  maps.push(map)
  return map
}

/** Disposes of `resource` when no command is running any more. */
export function untilCommandEnds<T extends AsyncDisposable>(resource: T): T {
  return resources.use(resource)
}

/** Disposing of the result ends the command. */
export function beginCommand(): AsyncDisposable {
  for (const map of maps) map.clear()
  commandsRunning++
  return {
    async [Symbol.asyncDispose]() {
      if (--commandsRunning > 0) return
      await using _ended = resources
      resources = new AsyncDisposableStack()
      for (const map of maps) map.clear()
    },
  }
}
