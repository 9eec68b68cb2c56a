/** What members of hashicorp/memberlist say, whichever program they are in. */

import { readMemberlistDatagram } from '../../../analysis/readers/memberlist/datagram.ts'
import type { Unseal } from '../../../analysis/readers/memberlist/envelope.ts'
import type { MemberlistMessage } from '../../../analysis/readers/memberlist/message.ts'
import type { PortPacket } from '../../network/ip-packet.ts'
import type { Language, Statement } from './language.ts'

/** More than any cluster has: whoever invents names must not fill the memory. */
const NAMES_MAX = 100_000

export function memberlist(unseal?: Unseal): Language {
  const names = new Names()
  return (packet) => {
    const { messages, problem } = readMemberlistDatagram(packet.payload, unseal)
    for (const message of messages) names.learn(message, packet)
    const statements = messages.map((message) => statementOf(message, names))
    const known = statements.filter((each) => each !== undefined)
    const isUnknown = known.length < messages.filter(({ kind }) => kind !== 'user').length
    const why = problem ?? (isUnknown ? 'about a member whose address is unknown' : undefined)
    return { statements: known, ...(why !== undefined && { problem: why }) }
  }
}

/** Members call each other by names, which they may choose as they like. */
class Names {
  readonly #addresses = new Map<string, string>()

  learn(message: MemberlistMessage, { protocol, to }: PortPacket): void {
    if (message.kind === 'alive') this.#set(message.name, message.address)
    if (message.kind !== 'ping') return
    // In a capture of system calls it is not always known who got it.
    if (message.name !== '' && protocol === 'udp' && to !== '') this.#set(message.name, to)
    if (message.source !== undefined) this.#set(message.source.name, message.source.address)
  }

  addressOf(name: string): string | undefined {
    return this.#addresses.get(name)
  }

  #set(name: string, address: string): void {
    if (this.#addresses.size < NAMES_MAX) this.#addresses.set(name, address)
  }
}

function statementOf(message: MemberlistMessage, names: Names): Statement | undefined {
  switch (message.kind) {
    case 'user':
      return undefined
    case 'ping':
    case 'ack':
    case 'nack':
      return { kind: message.kind, sequence: message.sequence }
    case 'ping-req':
      return message
    case 'alive': {
      const { incarnation, address } = message
      return { kind: 'news', member: address, status: 'alive', incarnation }
    }
    case 'suspect':
    case 'dead': {
      const { kind, name, incarnation } = message
      const member = names.addressOf(name)
      const by = names.addressOf(message.by)
      if (member === undefined) return undefined
      if (kind === 'dead' && name === message.by) {
        return { kind: 'news', member, status: 'left', incarnation }
      }
      return { kind: 'news', member, status: kind, incarnation, ...(by !== undefined && { by }) }
    }
  }
}
