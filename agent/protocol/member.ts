/** What an agent knows and thinks of another member. */
import type { Deadline } from './deadline.ts'
import type { Address, MemberUpdate, Status } from './message.ts'
import type { Suspicion } from './suspicion.ts'
import type { Timer } from './timers.ts'

export type Member = {
  readonly address: Address
  status: Status
  incarnation: number
  metadata: string | undefined
  /**
   * It has sent something itself, so it is where others say. News is only sent to such members: whoever makes
   * up addresses could have it sent anywhere.
   */
  hasSpoken: boolean
  /** What this agent has sent it before it ever spoke, beside probes. Bounded: see `LIMITS.unheard`. */
  unheard: number
  /** Present while suspect. */
  suspicion: Suspicion | undefined
  /** Present while dead or left. */
  reapTimer: Timer<Deadline> | undefined
  /** Where it stands among those who take turns to be probed, and to be told news; −1 while it is not among them. */
  probeTurn: number
  newsTurn: number
}

export function newMember({ member: address, incarnation, metadata }: MemberUpdate): Member {
  return {
    address,
    status: 'alive',
    incarnation,
    metadata,
    hasSpoken: false,
    unheard: 0,
    suspicion: undefined,
    reapTimer: undefined,
    probeTurn: -1,
    newsTurn: -1,
  }
}

/** Whether a member is probed and counted. */
export function isActive({ status }: Pick<Member, 'status'>): boolean {
  return status === 'alive' || status === 'suspect'
}

/** Whether a member that was there is taken for dead. It may have been cut off, and is asked now and then. */
export function isLost({ status, hasSpoken }: Member): boolean {
  return status === 'dead' && hasSpoken
}

export function asUpdate(member: Member): MemberUpdate {
  const { address, status, incarnation, metadata, suspicion } = member
  return {
    member: address,
    status,
    incarnation,
    ...(suspicion !== undefined && { by: suspicion.accuser }),
    ...(status === 'alive' && metadata !== undefined && { metadata }),
  }
}
