/** Warnings about rejected traffic. Each rejection is counted in `messages.malformed`; each reason is reported once. */
const NOTICES: Readonly<Record<string, string>> = {
  'wrong-key':
    'ignored datagrams that failed authentication; check that all members use the same cluster name and key, and that no NAT rewrites their addresses',
  'stream-wrong-key': 'closed TCP connections from a peer without the cluster key',
  'stream-too-many-strangers': 'too many unauthenticated TCP connections; closed the oldest',
  'stream-too-many-streams': 'refused TCP connections from members because too many were open',
  'stream-too-many-streams-of-a-host':
    'refused TCP connections from one host because it had too many open',
  'stream-state-too-long':
    'refused a state sync with far more members than this agent knows; such a list is accepted only when this agent requests it',
}

export class Notices {
  readonly #reported = new Set<string>()

  /** Returns the warnings that have not been reported yet. `refused` holds counts by reason. */
  take(refused: Readonly<Record<string, number>>): string[] {
    return Object.keys(refused).flatMap((reason) => {
      const text = NOTICES[reason]
      if (text === undefined || this.#reported.has(reason)) return []
      this.#reported.add(reason)
      return text
    })
  }
}
