/** A logger or source file before the message: `agent.server.serf.lan: …`, `net.go:210: …`, `consul[611]: …`. */
import type { Layer } from '../log-record.ts'

const PREFIX =
  /^((?:agent|consul|nomad|serf|memberlist)(?:\.(?!log\b)[a-z_]+)*(?=: )|[\w/@.-]+\.go:\d+|[\w-]+\[\d+\]):?\s/

export function loggerPrefix(text: string): Layer | undefined {
  const match = PREFIX.exec(text)
  return match ? { message: text.slice(match[0].length), logger: match[1] } : undefined
}
