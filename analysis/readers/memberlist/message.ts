/** Reads one message of hashicorp/memberlist, the gossip library of Serf, Consul, Nomad and others. */
import { FIELD, Fields } from './fields.ts'

/** Members refer to each other by name. Addresses look like `10.0.0.1:7946`. */
export type MemberlistMessage =
  | {
      readonly kind: 'ping'
      readonly sequence: number
      /** The target. */
      readonly name: string
      /** The sender, since memberlist 0.2.0. */
      readonly source?: { readonly name: string; readonly address: string }
    }
  | { readonly kind: 'ping-req'; readonly sequence: number; readonly target: string }
  | { readonly kind: 'ack' | 'nack'; readonly sequence: number }
  | {
      readonly kind: 'alive'
      readonly name: string
      readonly incarnation: number
      readonly address: string
    }
  /** A graceful leave is a `dead` message from the member itself. */
  | {
      readonly kind: 'suspect' | 'dead'
      readonly name: string
      readonly incarnation: number
      readonly by: string
    }
  /** Application data, such as Serf's events. */
  | { readonly kind: 'user' }

/** The first byte of a message. */
export const TYPES = {
  ping: 0,
  pingReq: 1,
  ack: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  pushPull: 6,
  compound: 7,
  user: 8,
  compressed: 9,
  sealed: 10,
  nack: 11,
  checked: 12,
  error: 13,
  labelled: 244,
} as const

const fields = new Fields()

/** Returns a short reason if the message cannot be read. */
export function readMessage(bytes: Uint8Array): MemberlistMessage | string {
  const type = bytes[0] ?? -1
  if (type === TYPES.user) return { kind: 'user' }
  const read = READERS[type]
  if (read === undefined) return type < 0 ? 'empty' : `type ${type}`
  const message = fields.read(bytes, 1) ? read(fields) : undefined
  if (message !== undefined) return message
  // Encrypted datagrams begin with 0 or 1 as well.
  return type <= TYPES.pingReq ? 'unreadable, or encrypted' : 'unreadable'
}

const READERS: Readonly<Record<number, (body: Fields) => MemberlistMessage | undefined>> = {
  [TYPES.ping]: (body) => {
    const sequence = body.uint(FIELD.SeqNo)
    if (sequence === undefined) return undefined
    const name = body.text(FIELD.SourceNode)
    const address = body.address(FIELD.SourceAddr, FIELD.SourcePort)
    const target = body.text(FIELD.Node) ?? ''
    return name === undefined || address === undefined
      ? { kind: 'ping', sequence, name: target }
      : { kind: 'ping', sequence, name: target, source: { name, address } }
  },
  [TYPES.pingReq]: (body) => {
    const sequence = body.uint(FIELD.SeqNo)
    const target = body.address(FIELD.Target, FIELD.Port)
    if (sequence === undefined || target === undefined) return undefined
    return { kind: 'ping-req', sequence, target }
  },
  [TYPES.ack]: (body) => readAckOrNack('ack', body),
  [TYPES.nack]: (body) => readAckOrNack('nack', body),
  [TYPES.suspect]: (body) => readSuspectOrDead('suspect', body),
  [TYPES.dead]: (body) => readSuspectOrDead('dead', body),
  [TYPES.alive]: (body) => {
    const name = body.text(FIELD.Node)
    const incarnation = body.uint(FIELD.Incarnation)
    const address = body.address(FIELD.Addr, FIELD.Port)
    if (name === undefined || incarnation === undefined || address === undefined) return undefined
    return { kind: 'alive', name, incarnation, address }
  },
}

function readAckOrNack(kind: 'ack' | 'nack', body: Fields): MemberlistMessage | undefined {
  const sequence = body.uint(FIELD.SeqNo)
  return sequence === undefined ? undefined : { kind, sequence }
}

function readSuspectOrDead(kind: 'suspect' | 'dead', body: Fields): MemberlistMessage | undefined {
  const name = body.text(FIELD.Node)
  const incarnation = body.uint(FIELD.Incarnation)
  if (name === undefined || incarnation === undefined) return undefined
  return { kind, name, incarnation, by: body.text(FIELD.From) ?? '' }
}
