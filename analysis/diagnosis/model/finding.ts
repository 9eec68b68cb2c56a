/** The result of a diagnosis as typed values. The report layer turns them into sentences. */
export const CAUSES = [
  'down',
  'stalled',
  'unreachable',
  'flapping',
  'packet-loss',
  'partition',
  'udp-blocked',
  'tcp-blocked',
  'mtu',
  'send-failure',
  'key-mismatch',
  'name-conflict',
  'wrong-address',
  'foreign-cluster',
  'overload',
  'unknown',
] as const

export type Cause = (typeof CAUSES)[number]
