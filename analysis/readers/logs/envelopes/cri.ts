/** The stream and flag that containerd and CRI-O write after the timestamp: `stderr F …`. */
import type { Layer } from '../log-record.ts'

export function cri(text: string): Layer | undefined {
  const prefix = /^std(?:out|err) [FP](?: |$)/.exec(text)?.[0]
  return prefix === undefined ? undefined : { message: text.slice(prefix.length) }
}
