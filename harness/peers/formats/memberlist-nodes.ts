/**
 * Translates between membership updates and memberlist's descriptions of nodes. A peer has the versions, the metadata
 * and the kind of name of the first real member. A real member is described exactly as it described itself, because
 * it would refute anything else.
 */
import { createHash } from 'node:crypto'
import type { Address, MemberUpdate, Status } from '../../../agent/protocol/message.ts'
import { FIELD, type Fields } from '../../../analysis/readers/memberlist/fields.ts'
import { TYPES } from '../../../analysis/readers/memberlist/message.ts'
import { STATUSES } from '../../../analysis/readers/memberlist/stream.ts'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { addressBytes, isPeerAddress } from '../../network/lan.ts'
import { binaryOf, pack, typed } from './msgpack.ts'
import { peerName } from './peer-names.ts'

/** The values are binary strings. */
type Description = {
  readonly name: string
  readonly ip: string | null
  readonly meta: string | null
  readonly versions: string | null
}

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g

export class MemberlistNodes {
  /** The messages of an application that we model name the peers by their addresses. */
  mustNameByAddress = false
  /** Lets the application make the peers' metadata differ. */
  varyMeta: (meta: string, peer: Address) => string = (meta) => meta
  readonly #members = new Map<Address, Description & { readonly incarnation: number }>()
  readonly #addressByName = new Map<string, Address>()
  readonly #peers = new Map<Address, Description>()
  #model: Description | undefined

  describe(address: Address): Description {
    const known = this.#members.get(address) ?? this.#peers.get(address)
    if (known !== undefined) return known
    // Consul refuses a cluster in which two members have the same node id.
    const meta = this.#model?.meta?.replace(UUID, (id) => uuidOf(address + id))
    const description = {
      name: peerName(address, this.mustNameByAddress ? '' : (this.#model?.name ?? '')),
      ip: binaryOf(addressBytes(hostOf(address))),
      meta: meta === undefined ? null : this.varyMeta(meta, address),
      versions: this.#model?.versions ?? null,
    }
    if (this.#model !== undefined) this.#peers.set(address, description)
    if (description.name !== address) this.#addressByName.set(description.name, address)
    return description
  }

  /** An alive, suspect or dead message. */
  message({ member, status, incarnation: Incarnation, by = member }: MemberUpdate): Uint8Array {
    const { name: Node, ip: Addr, meta: Meta, versions: Vsn } = this.describe(member)
    if (status === 'alive') {
      return typed(TYPES.alive, pack({ Addr, Incarnation, Meta, Node, Port: portOf(member), Vsn }))
    }
    const type = status === 'suspect' ? TYPES.suspect : TYPES.dead
    return typed(type, pack({ From: this.describe(by).name, Incarnation, Node }))
  }

  /** An entry of a state sync. */
  entry({ member, status, incarnation: Incarnation }: MemberUpdate): string {
    const { name: Name, ip: Addr, meta: Meta, versions: Vsn } = this.describe(member)
    const State = STATUSES.indexOf(status)
    return pack({ Addr, Incarnation, Meta, Name, Port: portOf(member), State, Vsn })
  }

  /** Reads an alive message or an entry of a state sync. */
  readNode(fields: Fields): MemberUpdate | undefined {
    const member = fields.address(FIELD.Addr, FIELD.Port)
    const status = STATUSES[fields.uint(FIELD.State) ?? 0]
    const incarnation = fields.uint(FIELD.Incarnation) ?? 0
    if (member === undefined || status === undefined) return undefined
    if (!isPeerAddress(member) && incarnation >= (this.#members.get(member)?.incarnation ?? 0)) {
      const description = {
        name: binaryOf(fields.bytes(FIELD.Name) ?? fields.bytes(FIELD.Node)) ?? '',
        ip: binaryOf(fields.bytes(FIELD.Addr)),
        meta: binaryOf(fields.bytes(FIELD.Meta)),
        versions: binaryOf(fields.bytes(FIELD.Vsn)),
      }
      this.#members.set(member, { ...description, incarnation })
      this.#addressByName.set(description.name, member)
      this.#model ??= description
    }
    return { member, status, incarnation }
  }

  /** Reads a suspect or dead message. */
  readFailure(status: Status, fields: Fields): MemberUpdate {
    const addressIn = (slot: number): Address => {
      const name = binaryOf(fields.bytes(slot)) ?? ''
      return this.#addressByName.get(name) ?? name
    }
    const [member, by] = [addressIn(FIELD.Node), addressIn(FIELD.From)]
    const incarnation = fields.uint(FIELD.Incarnation) ?? 0
    return status === 'dead' && member === by
      ? { member, status: 'left', incarnation }
      : { member, status, incarnation, by }
  }
}

function uuidOf(text: string): string {
  const digits = createHash('sha256').update(text).digest('hex')
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')
}
