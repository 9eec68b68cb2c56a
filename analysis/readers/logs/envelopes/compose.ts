/** `docker compose logs` (`name | …`) and `docker service logs` (`service.slot.task@host | …`). */
import type { Layer } from '../log-record.ts'

export function compose(text: string): Layer | undefined {
  const match = /^(\w[\w.-]*)(?:@([\w.-]+))? *\|(?:\s|$)/.exec(text)
  if (match === null) return undefined
  const [prefix, name = '', host] = match
  // The task id changes with every restart.
  const tag = host === undefined ? name : name.replace(/\.\w+$/, '')
  return { message: text.slice(prefix.length), tag, host }
}
