/** Reduces the facts of a log record to the one event that a released `MemberLog` takes from it. */
import { matchMessage } from '../../diagnosis/logs/match-message.ts'
import type { Fact } from '../../diagnosis/logs/products/message-table.ts'
import type { LogRecord } from '../../readers/logs/log-record.ts'
import type { ViewChange } from '../../records/view-change.ts'

export type Timed = {
  /** `gone`: dead or left. */
  readonly kind: ViewChange['status'] | 'gone' | 'refuted' | 'withoutUdp' | 'unreached'
  readonly member: string
  readonly host?: string | undefined
  /** Set in place of `host` for members whose name changes at every start. */
  readonly address?: string | undefined
  readonly isWide?: boolean
}

export type MemberEvent =
  | Timed
  | { readonly kind: 'name'; readonly member: string; readonly id?: string | undefined }
  | { readonly kind: 'address'; readonly member: string; readonly address: string }
  | { readonly kind: 'datacenter'; readonly member: string }
  | { readonly kind: 'started' }

/** A `MemberLog` lists changes; these messages repeat a state that Serf has already logged. */
const REPEATED_STATE = /attempting reconnect|marking health|deregistering/

export function memberEventOf(record: LogRecord): MemberEvent | undefined {
  const { facts = [], product, isWan = false } = matchMessage(record) ?? {}
  const fact = facts.find((one) => one.kind !== 'started' && !('version' in one)) ?? facts[0]
  if (fact === undefined || REPEATED_STATE.test(record.message)) return undefined
  if (fact.kind === 'identity') {
    return /^Node /.test(record.message)
      ? { kind: 'address', member: fact.subject, address: fact.address }
      : undefined
  }
  return convert(fact, product === 'docker' || product === 'alertmanager', isWan)
}

function convert(fact: Fact, hasRandomNames: boolean, isWide: boolean): MemberEvent | undefined {
  const member = fact.subject
  switch (fact.kind) {
    case 'started':
      return { kind: 'started' }
    case 'self':
      if (fact.datacenter) return { kind: 'datacenter', member: fact.datacenter }
      return member === '' ? undefined : { kind: 'name', member, id: fact.id }
    case 'suspicion':
      return { kind: 'suspect', member, isWide }
    case 'refutation':
      return fact.of === 'alive' ? undefined : { kind: 'refuted', member }
    case 'membership':
      return { kind: fact.state, member, [hasRandomNames ? 'address' : 'host']: fact.address }
    case 'probe':
      return { kind: fact.outcome === 'tcp-only' ? 'withoutUdp' : 'unreached', member }
    case 'stream':
      return member !== '' && ['ping', 'sync'].includes(fact.purpose)
        ? { kind: 'unreached', member }
        : undefined
    default:
      return undefined
  }
}
