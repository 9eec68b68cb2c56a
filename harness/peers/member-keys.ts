/** Finds the gossip key that an adapter gives its members, which the peers need too. */

import { readFile } from 'node:fs/promises'
import { KEY_BYTES } from '../../analysis/readers/logs/secrets/given-keys.ts'
import { temporaryFolder } from '../machine/files/temporary-folder.ts'
import type { MemberOptions, MemberProgram } from '../subjects/implementation.ts'

/** Our agent's secret, or everything in a member's configuration that may be a key. The peers try each. */
export async function candidateKeys(
  { adapted }: MemberProgram,
  options: MemberOptions,
): Promise<string[]> {
  if (options.keyFile !== undefined) return [(await readFile(options.keyFile, 'utf8')).trim()]
  if (adapted === undefined) return []
  const { adapter } = adapted
  await using folder = await temporaryFolder()
  const member = adapted.member({ ...options, home: { index: 0, dataDir: folder.path } })
  return keysIn([
    ...adapter.command(member),
    ...Object.values(adapter.environment?.(member) ?? {}),
    ...Object.values(options.features ?? {}).map(String),
    ...Object.values(adapter.files?.(member) ?? {}),
  ])
}

/** The words that have the length of an AES key as base64, as hexadecimal digits or as they stand. */
export function keysIn(texts: readonly string[]): string[] {
  const words = texts.flatMap((text) => [text, ...(text.match(/[\w+/-]{16,}/g) ?? [])])
  const keys = words
    .flatMap((word) => (['base64', 'hex', 'utf8'] as const).map((form) => Buffer.from(word, form)))
    .filter(({ length }) => KEY_BYTES.includes(length))
  return [...new Set(keys.map((key) => key.toString('base64')))]
}
