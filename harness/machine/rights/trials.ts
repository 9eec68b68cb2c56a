/** Tries to open what the instruments need, and closes it again. Importing this fails where koffi does not load. */
import koffi from 'koffi'
import { systemCode } from '../errors.ts'
import { tryEvent } from '../switches/perf-events.ts'

const [AF_PACKET, SOCK_DGRAM, SOCK_CLOEXEC] = [17, 2, 0x8_0000]
const [SOL_PACKET, PACKET_VERSION, TPACKET_V2] = [263, 10, 1]

const c = koffi.load(null)
const socket = c.func('int socket(int, int, int)')
const setsockopt = c.func('int setsockopt(int, int, int, const uint8_t *, uint)')
const close = c.func('int close(int)')

/** In the current namespace, where it takes CAP_NET_RAW. */
export function opensPacketSocket(): boolean {
  const fd: number = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0)
  if (fd < 0) return false
  // A sandbox may offer the socket, but no ring.
  const version = Uint8Array.of(TPACKET_V2, 0, 0, 0)
  const hasRing = setsockopt(fd, SOL_PACKET, PACKET_VERSION, version, version.length) === 0
  close(fd)
  return hasRing
}

/** Undefined if the attempt failed for another reason than a refusal. */
export function opensPerfEvent(includesKernel: boolean): boolean | undefined {
  // The call's number is known only there.
  if (!['x64', 'arm64'].includes(process.arch)) return undefined
  try {
    tryEvent(includesKernel)
    return true
  } catch (error) {
    return ['EACCES', 'EPERM'].includes(systemCode(error) ?? '') ? false : undefined
  }
}
