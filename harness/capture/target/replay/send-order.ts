/** What the harness and `sender-process.ts` agree on. */

/** One line of the process's input, as JSON. */
export type SendOrder = {
  readonly protocol: 'udp' | 'tcp'
  readonly to: string
  readonly base64: string
  readonly reusesConnection: boolean
}

/** The process sends from these ports, which marks its packets. A new network namespace assigns ports up to 60999. */
export const SENDER_PORTS = { first: 61_000, count: 4000 } as const
