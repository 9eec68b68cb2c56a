/**
 * A peer is named by its address, unless the member has a random name, as Alertmanager does. Such names are longer and do not
 * compress, which doubles the traffic, so the peers get the same kind. Its last digits give the peer's host.
 */
import { createHash } from 'node:crypto'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { addressBytes, LAN } from '../../network/lan.ts'

/** Ten digits of time, and sixteen random ones. */
const ULID = /^[0-9A-HJKMNP-TV-Z]{26}$/
const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ'
/** Members that start within minutes of each other share this many. */
const SHARED_DIGITS = 6
const HOST_DIGITS = 4

export function peerName(address: string, memberName: string): string {
  return ULID.test(memberName)
    ? memberName.slice(0, SHARED_DIGITS) + ownDigits(hostOf(address))
    : address
}

/** The host of the peer with this random name. Undefined for any other text. */
export function hostNamed(name: string): string | undefined {
  if (!ULID.test(name)) return undefined
  const host = [LAN, ...Buffer.from(name.slice(-HOST_DIGITS), 'hex')].join('.')
  return name.slice(SHARED_DIGITS) === ownDigits(host) ? host : undefined
}

function ownDigits(host: string): string {
  const hash = createHash('sha256').update(host).digest()
  const random = [...hash.subarray(0, 26 - SHARED_DIGITS - HOST_DIGITS)].map(
    (byte) => DIGITS[byte % 32],
  )
  return random.join('') + Buffer.from(addressBytes(host).subarray(2)).toString('hex').toUpperCase()
}
