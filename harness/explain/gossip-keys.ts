/** Reads the gossip keys of encrypted Serf, Consul, Nomad and Docker Swarm clusters. */

import { KEY_BYTES } from '../../analysis/readers/logs/secrets/given-keys.ts'
import { rememberKey } from '../machine/credentials.ts'
import { UserError } from '../machine/errors.ts'
import { readTextOrPipe } from '../machine/files/read.ts'
import { refuse } from '../machine/option.ts'

const DOCKERD_KEYS = /Keys:\[\[([\d \][]+)\]\]/g

/** Accepts one base64 key per line, a keyring file, or a dockerd log. */
export async function readGossipKeys(path: string | undefined): Promise<Uint8Array[]> {
  if (path === undefined) return []
  const text = await readTextOrPipe(path).catch((cause: Error) => {
    throw new UserError(`${path} cannot be read: ${cause.message}`, { cause, exitCode: 2 })
  })
  const loggedKeys = keysInDockerdLog(text)
  const candidates = loggedKeys.length > 0 ? loggedKeys : text.split(/[\s",[\]]+/).flatMap(keyFrom)
  const keys = candidates.filter(({ length }) => KEY_BYTES.includes(length))
  keys.forEach(rememberKey)
  if (keys.length > 0) return keys
  refuse(`${path} holds no key of 16, 24 or 32 bytes in base64`)
}

function keyFrom(word: string): Uint8Array[] {
  const key = Buffer.from(word, 'base64')
  // Rejects hexadecimal words: an id in hexadecimal can have the same length as a base64 key.
  return key.toString('base64') === word && !/^[\da-f]*$/.test(word) ? [key] : []
}

/** Extracts the keys that dockerd logs when it joins a swarm, in the form `Keys:[[170 209 …] [35 244 …]]`. */
function keysInDockerdLog(text: string): Uint8Array[] {
  const keys = [...text.matchAll(DOCKERD_KEYS)].flatMap(([, keys = '']) => keys.split('] ['))
  return [...new Set(keys)].map((bytes) => Uint8Array.from(bytes.split(' '), Number))
}
