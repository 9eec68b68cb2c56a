/** Judges a TCP connection from its headers, so the result also holds for encrypted traffic. */
import type { Connection } from '../readers/decoders/connections.ts'
import type { TcpStream } from '../readers/packets/tcp-stream.ts'
import type { Evidence } from './evidence.ts'

type Stream = Extract<Evidence, { kind: 'stream' }>

/** Longer than any handshake or reply takes on a working path. */
const TIMEOUT_NS = 3e9
/**
 * A segment above this size counts as large. A smaller one, with headers, fits the 576 bytes that every IPv4 host
 * accepts.
 */
const LARGE_BYTES = 500
/** This many retransmissions of one segment are rarely caused by random loss. */
const RETRANSMISSIONS_MIN = 5

export function connectionPurpose({ client: { decoded } }: Connection): Stream['purpose'] {
  if (decoded?.framedBy !== undefined) return 'packet'
  const request = decoded?.messages[0]
  if (request?.kind === 'state-sync') return request.isJoin ? 'join' : 'sync'
  return request?.kind === 'ping' ? 'ping' : 'unknown'
}

/** Undefined if it is too early to say, or if the connection was only a port check. */
export function connectionOutcome(
  connection: Connection,
  ageNs: number,
): Stream['outcome'] | undefined {
  const { client, server, opened } = connection
  if (!connection.hasSyn) return undefined
  if (!connection.isEstablished) return handshakeFailure(connection, ageNs)
  const isOld = ageNs >= TIMEOUT_NS
  if (isOld && (losesLargeSegment(client.stream) || losesLargeSegment(server.stream)))
    return 'large-lost'
  const clientClosedNs = client.closedNs ?? Infinity
  const serverClosedNs = server.closedNs ?? Infinity
  if (server.dataNs !== undefined && server.dataNs <= clientClosedNs) return 'ok'
  const purpose = connectionPurpose(connection)
  if (purpose === 'packet') return 'ok'
  if (serverClosedNs < clientClosedNs) {
    if (serverClosedNs - opened.sentNs >= TIMEOUT_NS) return 'stalled'
    return purpose === 'unknown' ? undefined : 'closed'
  }
  // Application messages get no reply.
  if (purpose === 'unknown') return undefined
  // A client that times out closes the connection. If no close was seen, the capture probably dropped the remaining
  // packets.
  return client.closedNs === undefined ? undefined : 'stalled'
}

function handshakeFailure(
  { client, server, icmp }: Connection,
  ageNs: number,
): Stream['outcome'] | undefined {
  if (server.closedNs !== undefined || icmp === 'port-unreachable') return 'refused'
  if (icmp === 'host-unreachable' || icmp === 'prohibited') return 'no-route'
  return ageNs >= TIMEOUT_NS && client.closedNs === undefined ? 'connect-timeout' : undefined
}

/**
 * Whether a large segment never arrives. A capture near the sender shows repeated retransmissions; a capture near the
 * receiver shows a gap in the sequence numbers that is never filled.
 */
function losesLargeSegment(stream: TcpStream): boolean {
  const { retransmissions, retransmittedBytes, sent, contiguous, acknowledged } = stream
  if (retransmissions >= RETRANSMISSIONS_MIN) return retransmittedBytes > LARGE_BYTES
  return sent - contiguous > LARGE_BYTES && acknowledged <= contiguous
}
