/**
 * The TCP transport of Grafana's dskit (Loki, Mimir, Tempo; `kv/memberlist/tcp_transport.go`). It opens a connection
 * for every datagram. The first byte says whether a datagram or an ordinary memberlist stream follows.
 */
import { isAddress } from '../packets/address.ts'
import { textAt, uint8 } from '../packets/bytes.ts'

export const [DSKIT_DATAGRAM, DSKIT_STREAM] = [1, 2]
const MD5_BYTES = 16

/** Takes all bytes of a connection: type, address length, advertised address, datagram, MD5 digest. */
export function unframeDatagram(
  bytes: Uint8Array,
): { readonly sender: string; readonly payload: Uint8Array } | undefined {
  const start = 2 + uint8(bytes, 1)
  if (bytes.length <= start + MD5_BYTES) return undefined
  const sender = textAt(bytes, 2, start)
  return isAddress(sender) ? { sender, payload: bytes.subarray(start, -MD5_BYTES) } : undefined
}
