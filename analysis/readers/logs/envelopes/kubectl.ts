/** `kubectl logs --prefix` (`[pod/name/container] …`) and kail (`namespace/name[container]: …`). */
import type { Layer } from '../log-record.ts'

export function kubectl(text: string): Layer | undefined {
  const match = /^(?:\[?pod\/([^/\]\s]+)\S*|[\w-]+\/([\w.-]+)\[[a-z][\w-]*\]:)/.exec(text)
  return match ? { message: text.slice(match[0].length), pod: match[1] ?? match[2] } : undefined
}
