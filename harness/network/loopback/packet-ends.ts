/** Writes and parses the comment that names the two ends of a packet on loopback, which its addresses do not. */

/** Each is the address of a member, or `UNKNOWN_MEMBER`. */
export type PacketEnds = { readonly from: string; readonly to: string }

/** It begins like the comment of any packet that arrives; see `transitMs`. */
const COMMENT = /^arrives at (\S+) from (\S+)/

export function describeEnds({ from, to }: PacketEnds, wasIpv6: boolean): string {
  return `arrives at ${to} from ${from}${wasIpv6 ? ' over IPv6' : ''}`
}

export function endsIn(comment: string): PacketEnds | undefined {
  const [, to, from] = COMMENT.exec(comment) ?? []
  return from === undefined || to === undefined ? undefined : { from, to }
}
