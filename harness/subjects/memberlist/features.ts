/** What `check --case random` draws for programs built on memberlist. contract.go applies it. */

/** Capitalised names are fields of `memberlist.Config`, with durations in milliseconds. */
export const MEMBERLIST_FEATURES = {
  keyBytes: [null, null, null, 16, 24, 32],
  verify: [null, null, null, null, 'outgoing', 'none'],
  labelBytes: [null, null, null, null, 8, 255],
  allowList: [null, null, true],
  EnableCompression: [null, false],
  // Version 1 assumes that all members have the same port.
  ProtocolVersion: [null, null, null, 3, 4, 5],
  UDPBufferSize: [null, null, null, null, 768, 8192, 60_000],
  HandoffQueueDepth: [null, null, null, 16],
  GossipToTheDeadTime: [null, null, 500, 3000],
  DeadNodeReclaimTime: [null, null, 1, 2000],
  DisableTcpPings: [null, null, true],
  TCPTimeout: [1000, 2000],
  IndirectChecks: [null, null, null, 0, 1],
  GossipNodes: [null, null, null, 1, 6],
  RetransmitMult: [null, null, null, 2, 8],
  QueueCheckInterval: [null, 500],
  MsgpackUseNewTimeFormat: [null, true],
}
