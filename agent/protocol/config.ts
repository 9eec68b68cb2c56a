/**
 * The protocol settings. Durations are in milliseconds. See `presets.ts` for values and `validate-config.ts` for
 * constraints.
 */

export type ProtocolConfig = {
  /**
   * The protocol period: one member is probed per interval. 1 … 3,600,000.
   * Shorter finds failures sooner and costs every member proportionally more messages.
   */
  readonly probeIntervalMs: number
  /**
   * How long to wait for a direct ack before probing through relays, which get the rest of the interval. At least
   * 0.1 and below the interval. Set it near the network's p99 RTT.
   */
  readonly probeTimeoutMs: number
  /** How many relays are asked when the direct ack is late. 0 … 16; three hide most lossy paths. */
  readonly relayCount: number
  /**
   * How long a suspect has to refute before it is declared dead. At least one probe interval and at least two probe
   * timeouts. Higher values give fewer false positives and slower detection.
   */
  readonly suspicionMs: number
  /** Multiply `suspicionMs` by max(1, log10 n), because updates take longer to cross a larger cluster. */
  readonly suspicionGrows: boolean
  /**
   * A suspicion without confirmations lasts this many times longer (Lifeguard), and each independent
   * confirmation brings it nearer to `suspicionMs`. 1 … 20; 1 does not stretch, memberlist takes 6.
   */
  readonly suspicionStretch: number
  /**
   * Independent confirmations that reduce a stretched suspicion to its minimum. 0 … 16; memberlist uses its
   * suspicion multiplier − 2. Lowered in clusters with too few members to confirm.
   */
  readonly confirmationCount: number
  /**
   * The highest local health score (Lifeguard). An agent that appears slow itself multiplies its probe interval and
   * timeout by score + 1. 0 … 16; 0 disables it, memberlist uses 7.
   */
  readonly localHealthMax: number
  /** Notify a suspect of the suspicion in the next message sent to it (Lifeguard's buddy system). */
  readonly buddy: boolean
  /**
   * Relays send a nack when the target does not respond (Lifeguard), which distinguishes a dead target from an
   * unreachable relay.
   */
  readonly nack: boolean
  /** Each member sends an update up to factor × ceil(log10(n + 1)) times. 1 … 32. */
  readonly retransmitFactor: number
  /** Interval between dedicated gossip messages. 1 … 3,600,000, or 0 to send updates only with probes. */
  readonly gossipIntervalMs: number
  /** Members contacted per gossip interval. 1 … 16. */
  readonly gossipFanout: number
  /**
   * Interval between full state syncs (push/pull) with a random member; 0 disables them. They repair lost updates
   * and heal partitions.
   */
  readonly antiEntropyMs: number
  /**
   * How long dead and departed members are retained, so that stale updates cannot revive them and a member wrongly
   * declared dead still receives gossip. At least twice the stretched suspicion timeout.
   */
  readonly reapMs: number
  /**
   * Maximum datagram size in bytes. 640 … 65,507. 1,400 avoids IP fragmentation on most networks; 640 holds one
   * update with full metadata.
   */
  readonly datagramBytesMax: number
  /** First wait between attempts to join; doubles with each, up to 16 times, with up to 25 % jitter. */
  readonly joinBackoffMs: number
  /** After this long without an answer from any seed, joining has failed and the agent stops. */
  readonly joinTimeoutMs: number
  /** How long a leaving agent keeps gossiping its departure. 0 … 60,000. */
  readonly leaveMs: number
  /** Put trace context on pings, so that the answering side joins the trace: 25 bytes a message. */
  readonly contextOnWire: boolean

  // The following settings are off when omitted. Presets that do not use them omit them, because older builds refuse
  // unknown settings.

  /** After the probe timeout, also ping the target over TCP. Its answer counts as an indirect ack. */
  readonly tcpPing?: boolean
  /**
   * Skip the suspicion timeout if the target's host reports both its TCP and its UDP port closed, and a relay has sent
   * a nack. Needs `tcpPing`.
   */
  readonly trustClosedPort?: boolean
  /**
   * Added to the suspicion timeout if the suspect's port accepts connections, as that of a paused process does. A hung
   * process is detected this much later. Needs `tcpPing`.
   */
  readonly pauseGraceMs?: number
  /** Nacks from other members that must confirm an expired suspicion before it becomes a death. 0 … 16. Needs `nack`. */
  readonly witnessCount?: number
  /** How long to wait for those nacks before declaring the death without gossiping it. 30,000 when omitted. */
  readonly isolationMs?: number
}
