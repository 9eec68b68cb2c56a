/**
 * Traffic that members sent, counted in the virtual network or on loopback: whole IPv4 packets with their IP and UDP or TCP headers,
 * whether or not a fault then dropped them. Telemetry, what a member sends to itself and ICMP are excluded.
 */
import { z } from 'zod'
import { count } from './schemas.ts'

export const volume = z.object({ packets: count, bytes: count })

export const memberTraffic = z.object({ member: z.string(), udp: volume, tcp: volume })

export const networkTraffic = z.object({
  /** UDP and TCP together, divided by the total time for which members were running. */
  packetsPerMemberPerSecond: z.number(),
  bytesPerMemberPerSecond: z.number(),
  /** Totals for the measurement. */
  members: z.array(memberTraffic),
})

export type MemberTraffic = z.infer<typeof memberTraffic>
export type NetworkTraffic = z.infer<typeof networkTraffic>

/** On loopback, stands for a member whose socket had closed before swimbench could see who held it. */
export const UNKNOWN_MEMBER = 'unknown'

export function noTraffic(member: string): MemberTraffic {
  return { member, udp: { packets: 0, bytes: 0 }, tcp: { packets: 0, bytes: 0 } }
}

/**
 * The loopback interface that members share: that of a private namespace, whose packets are always captured, or the
 * machine's own, with or without a capture of the members' ports.
 */
export const LOOPBACKS = ['private', 'captured', 'uncaptured'] as const
export type Loopback = (typeof LOOPBACKS)[number]

/** What forwards packets in a virtual network. Only the virtual switch can apply network conditions. */
export const FORWARDINGS = ['kernel', 'switch'] as const
export type Forwarding = (typeof FORWARDINGS)[number]
