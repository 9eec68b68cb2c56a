/** The stage's operations that start a member at a new address or under a new name. */
import { z } from 'zod'
import type { Cluster } from '../../cluster/members/cluster.ts'
import { refuse } from '../../machine/option.ts'
import type { EndFault, FaultLog } from '../record/fault-log.ts'
import type { Member, StartOptions } from './scenario.ts'

const startOptions = z.strictObject({ seeds: z.array(z.string()).optional() })

export class MemberStarter {
  readonly #cluster: Cluster
  readonly #faults: FaultLog
  /** Addresses whose member has moved away. */
  readonly #vacated = new Set<Member>()

  constructor(cluster: Cluster, faults: FaultLog) {
    this.#cluster = cluster
    this.#faults = faults
  }

  async join(options: StartOptions, movedFrom?: Member): Promise<Member> {
    const cluster = this.#cluster
    let endFault: EndFault | undefined
    const onStart = (address: Member) => {
      endFault = this.#faults.add({
        kind: 'join',
        from: null,
        to: [address],
        amount: null,
        startedAtNs: cluster.nowNs(),
        ...(movedFrom !== undefined && { value: movedFrom }),
      })
    }
    const member = await cluster.join({ seeds: this.#seeds(options), movedFrom, onStart })
    endFault?.(cluster.nowNs())
    return member
  }

  async move(member: Member, options: StartOptions): Promise<Member> {
    this.checkRestartable('move', member)
    this.#vacated.add(member)
    return await this.join(options, member)
  }

  async replace(member: Member, options: StartOptions): Promise<void> {
    this.#vacated.delete(member)
    this.checkRestartable('replace', member)
    const seeds = this.#seeds(options)
    this.#faults.restarted(member, this.#cluster.nowNs())
    await this.#cluster.replace(member, seeds)
  }

  checkRestartable(action: string, member: Member): void {
    checkMembers(this.#cluster, action, [member])
    if (this.#cluster.running.includes(member)) {
      refuse(`cannot ${action} ${member}: it is already running`, 'Call crash or leave first.')
    }
    if (this.#vacated.has(member)) {
      refuse(
        `cannot ${action} ${member}: it has moved to another address`,
        'Use the address that move returned.',
      )
    }
  }

  #seeds(options: StartOptions): StartOptions['seeds'] {
    if (!startOptions.safeParse(options).success) {
      refuse(
        `invalid options for starting a member: ${JSON.stringify(options)}`,
        'Pass { seeds: [member] }, or nothing.',
      )
    }
    const { seeds } = options
    if (seeds !== undefined) checkMembers(this.#cluster, 'seeds', seeds)
    return seeds
  }
}

/** Scenarios may be plain JavaScript, so their arguments are checked at run time. */
export function checkMembers(cluster: Cluster, subject: string, members: readonly Member[]): void {
  const addressSet = new Set(cluster.addresses)
  if (Array.isArray(members) && members.every((member) => addressSet.has(member))) return
  const problem = Array.isArray(members)
    ? `there is no member ${members.find((member) => !addressSet.has(member))}`
    : 'expected an array of members'
  refuse(
    `${subject}: ${problem}`,
    'Use addresses from stage.members, or those that join and move return.',
  )
}
