/** Checks, before anything is copied, that this machine's Node binary can run on a host. */
import { existsSync, readFileSync } from 'node:fs'
import { machine, type } from 'node:os'
import { UserError } from '../../machine/errors.ts'

/** Platforms are written as `Linux x86_64 glibc`; the libc is left out where it is unknown. */
export function requireSamePlatform(
  host: string,
  hostPlatform: string,
  localPlatform = ownPlatform(),
): void {
  const expected = localPlatform.split(' ')
  const actual = hostPlatform.trim()
  if (actual.split(' ').every((word, index) => word === (expected[index] ?? word))) return
  throw new UserError(`host ${host} is ${actual}, but this machine is ${localPlatform}`, {
    suggestion:
      'swimbench copies its own Node binary to the hosts. Start it on a machine with the same system, architecture and C library, such as one of the hosts.',
  })
}

function ownPlatform(): string {
  const maps = existsSync('/proc/self/maps') ? readFileSync('/proc/self/maps', 'utf8') : ''
  const libc = maps.includes('ld-musl') ? 'musl' : /\/libc[.-]/.test(maps) ? 'glibc' : ''
  return `${type()} ${machine()} ${libc}`.trim()
}
