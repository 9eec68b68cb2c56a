/** The decoder for swimbench's own agent. Its datagrams are authenticated but not encrypted, so it needs no key. */
import { areFarApart, supersedes } from '../../agent/protocol/precedence.ts'
import { MARK, VERSION } from '../../agent/wire/codec.ts'
import { describeDatagram } from '../../agent/wire/describe-datagram.ts'
import type { Decoder, Message } from '../../analysis/readers/decoders/decoder.ts'

/** This is longer than any update is gossiped, so an older state is no longer in circulation. */
const STALE_S = 30

export const swimbenchDecoder: Decoder = {
  product: 'swimbench',
  defaultPorts: [],
  countsPings: false,

  datagram(payload, from) {
    const described = describeDatagram(payload)
    if (described === undefined) return { messages: [], problem: 'not ours' }
    const { kind, sequence = 0, target = '', updates } = described
    const messages: Message[] = []
    if (kind === 'ping-req') messages.push({ kind, sequence, target })
    else if (kind !== 'gossip') messages.push({ kind, sequence })
    for (const { member, status, incarnation, by } of updates) {
      // A sender leaves out its own address.
      const update = { kind: 'update', member: member || from, status, incarnation } as const
      messages.push(by === undefined ? update : { ...update, by: by || from })
    }
    return { messages }
  },

  // A state sync is recognized, and its content is not read.
  stream: (bytes) => (bytes[0] === MARK && bytes[1] === VERSION ? { messages: [] } : undefined),

  supersedes(update, currentState, ageS) {
    const isNewProcess =
      update.status === 'alive' &&
      (areFarApart(update, currentState) || update.incarnation < currentState.incarnation)
    return supersedes(update, currentState) || (isNewProcess && ageS >= STALE_S)
  },
}
