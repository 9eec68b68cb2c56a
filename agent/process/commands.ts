/** Parses the commands that arrive as lines on stdin. An invalid line is returned as an error message. */

import type { AgentCommand } from '../contract.ts'
import { METADATA_BYTES_MAX } from '../protocol/message.ts'
import { metadataBytes } from '../protocol/metadata.ts'

export type ParsedCommand =
  | { readonly ok: true; readonly command: AgentCommand }
  | { readonly ok: false; readonly problem: string }

export function parseCommand(line: string): ParsedCommand {
  let value: unknown
  try {
    value = JSON.parse(line)
  } catch {
    return problem(
      `a command must be one JSON object per line, not ${JSON.stringify(line.slice(0, 80))}`,
    )
  }
  if (typeof value !== 'object' || value === null) return problem('a command must be a JSON object')
  const { command, agent, metadata, payload, seed } = value as Record<string, unknown>
  if (agent !== undefined && typeof agent !== 'string') return problem('agent must be an address')
  const agentField = agent === undefined ? {} : { agent }
  switch (command) {
    case 'leave':
      return { ok: true, command: { command, ...agentField } }
    case 'shutdown':
    case 'report':
      return { ok: true, command: { command } }
    case 'set-metadata':
      if (typeof metadata !== 'string') return problem('set-metadata needs metadata, a string')
      if (metadataBytes(metadata) > METADATA_BYTES_MAX) {
        return problem(`metadata must be at most ${METADATA_BYTES_MAX} bytes`)
      }
      return { ok: true, command: { command, metadata, ...agentField } }
    case 'publish':
      if (typeof payload !== 'string' || metadataBytes(payload) > METADATA_BYTES_MAX) {
        return problem(`publish needs payload, a string of at most ${METADATA_BYTES_MAX} bytes`)
      }
      return { ok: true, command: { command, payload, ...agentField } }
    case 'exercise':
      if (typeof seed !== 'number' || seed !== seed >>> 0) {
        return problem('exercise needs seed, a whole number from 0 to 4294967295')
      }
      return { ok: true, command: { command, seed, ...agentField } }
    default: {
      const commandNames = 'leave, shutdown, set-metadata, publish, exercise, report'
      return problem(`unknown command ${JSON.stringify(command)}; use one of ${commandNames}`)
    }
  }
}

function problem(text: string): ParsedCommand {
  return { ok: false, problem: text }
}
