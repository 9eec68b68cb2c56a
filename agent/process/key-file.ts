/**
 * Reads the cluster's shared secret. It comes from a file because other users can see a process's arguments.
 */
import { readFileSync } from 'node:fs'

const CHARS_MIN = 16
const CHARS_MAX = 4096
const ADVICE = 'create a key with: (umask 077; head -c 32 /dev/urandom | base64 > FILE)'

export type ReadKey =
  | { readonly ok: true; readonly secret: string }
  | { readonly ok: false; readonly problem: string }

export function readKeyFile(path: string): ReadKey {
  let secret: string
  try {
    secret = decode(readFileSync(path)).trim()
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? 'UNKNOWN'
    return { ok: false, problem: `${path} cannot be read (${code}); ${ADVICE}` }
  }
  if (CHARS_MIN <= secret.length && secret.length <= CHARS_MAX) return { ok: true, secret }
  const size = `${secret.length} characters, but a key needs ${CHARS_MIN} to ${CHARS_MAX}`
  return { ok: false, problem: `${path} has ${size}; ${ADVICE}` }
}

/** Windows PowerShell saves text as UTF-16 with a byte order mark. */
function decode(bytes: Buffer): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)]
  return encoding === undefined ? bytes.toString() : new TextDecoder(encoding).decode(bytes)
}
