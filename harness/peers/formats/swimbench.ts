/** Our agent's wire format, through the agent's own codec. */
import { MESSAGE_BYTES_MAX_BARE, type MemberUpdate } from '../../../agent/protocol/message.ts'
import { ANSWER_UPDATE_BYTES_MAX } from '../../../agent/protocol/messenger.ts'
import { SealedStream } from '../../../agent/transport/sealed-stream.ts'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import { decodeMessage, encodeMessage } from '../../../agent/wire/codec.ts'
import { decodeState, encodeState } from '../../../agent/wire/state-codec.ts'
import { updateSizeBytes } from '../../../agent/wire/update-codec.ts'
import { isMemberUpdate } from '../script/messages.ts'
import {
  CONNECTION_MS_MAX,
  type Connection,
  type FormatOptions,
  type WireFormat,
} from './wire-format.ts'

const STATE_BYTES_MAX = 32 * 2 ** 20

export function swimbenchFormat({ clusterName, keys: [secret] }: FormatOptions): WireFormat {
  const keys = clusterKeys(clusterName, secret)
  const buffer = new Uint8Array(2 ** 16)
  return {
    transport: 'udp',
    gossipsLearntMembers: false,
    sizeOf: (broadcast) => (isMemberUpdate(broadcast) ? updateSizeBytes(broadcast, '') : 0),
    roomBytes: (kind, { datagramBytesMax }) =>
      kind === 'ack' || kind === 'nack'
        ? ANSWER_UPDATE_BYTES_MAX
        : datagramBytesMax - MESSAGE_BYTES_MAX_BARE,
    syncIntervalMs: ({ antiEntropyMs }) => antiEntropyMs,
    retentionMs: ({ reapMs }) => reapMs,
    encode({ from, message }) {
      if (message.kind === 'announce' || message.kind === 'feed') return []
      const updates = message.broadcasts.filter(isMemberUpdate)
      return [buffer.slice(0, encodeMessage({ ...message, updates }, keys.datagrams, buffer, from))]
    },
    decode(bytes, from) {
      const decoded = decodeMessage(bytes, from, keys.datagrams)
      if (!decoded.ok) return decoded.problem.kind
      const { updates, ...bare } = decoded.value
      return { ...bare, broadcasts: updates }
    },
    async serve(connection) {
      const { socket, peer } = connection
      const stream = new SealedStream(socket, keys.streams, CONNECTION_MS_MAX)
      await stream.handshakeAsServer()
      const members = await receiveState(stream)
      if (typeof members === 'string') return members
      const isTcpPing = members.length === 1 && members[0]?.member === peer.member
      stream.send(isTcpPing ? encodeState([peer], peer.member) : stateOf(connection))
      if (!isTcpPing) connection.merge(members)
      return undefined
    },
    async sync(connection) {
      const stream = new SealedStream(connection.socket, keys.streams, CONNECTION_MS_MAX)
      await stream.handshakeAsClient()
      stream.send(stateOf(connection))
      const members = await receiveState(stream)
      if (typeof members === 'string') return members
      connection.merge(members)
      return undefined
    },
  }
}

/** A state sync lists its sender first. */
function stateOf({ peer, state }: Connection): Uint8Array {
  return encodeState([peer, ...state().filter(({ member }) => member !== peer.member)], peer.member)
}

async function receiveState(stream: SealedStream): Promise<readonly MemberUpdate[] | string> {
  const decoded = decodeState(await stream.receive(await stream.receiveSize(), STATE_BYTES_MAX))
  return decoded.ok ? decoded.value.members : decoded.problem.kind
}
