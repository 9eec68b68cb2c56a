/**
 * Chooses the network of a cluster on this machine, from what was asked for, what the program needs and what the machine
 * allows. docs/concepts/networks.md has the table.
 */
import type { Loopback } from '../../analysis/records/traffic.ts'
import { UserError } from '../machine/errors.ts'
import { canCapture, namespaceObstacle, type Obstacle } from '../network/network-access.ts'
import type { MemberProgram } from '../subjects/implementation.ts'

export type NetworkRequest = {
  readonly program: Pick<MemberProgram, 'name' | 'isOurs' | 'rttSource' | 'network' | 'isServer'>
  /** Undefined leaves the choice to the program, and then to the machine. */
  readonly isVirtual?: boolean | undefined
  /** The packets are to be saved. */
  readonly savesPackets?: boolean | undefined
}

export type NetworkChoice = {
  /** Undefined for the virtual network. */
  readonly loopback?: Loopback
  /** Set if the members would have had namespaces, but the machine refuses them. */
  readonly obstacle?: Obstacle
}

export async function chooseNetwork(request: NetworkRequest): Promise<NetworkChoice> {
  const { program, isVirtual, savesPackets } = request
  if (isVirtual) return {}
  // Our agent reports everything itself. On the machine's own loopback, users can reach it by its port.
  if (program.isOurs && program.rttSource === undefined && !savesPackets)
    return { loopback: 'uncaptured' }
  const obstacle = await namespaceObstacle()
  if (obstacle === undefined)
    return isVirtual === false || program.network === 'loopback' ? { loopback: 'private' } : {}
  if (program.isServer && isVirtual === undefined) throw serverRefusal(program.name, obstacle)
  return { loopback: (await canCapture()) ? 'captured' : 'uncaptured', obstacle }
}

function serverRefusal(name: string, { reason, advice = '' }: Obstacle): UserError {
  return new UserError(
    `${name} may contact other machines, so it needs a virtual network, which cannot be created: ${reason}`,
    { suggestion: `${advice}\nTo run it without isolation, add --network loopback.`.trim() },
  )
}

/** The line that tells the user of a fallback: what is lost, and the command that restores it. */
export function fallbackNote({ loopback, obstacle }: NetworkChoice): string | undefined {
  if (obstacle === undefined) return undefined
  const lost =
    loopback === 'captured'
      ? 'Network faults need namespaces.'
      : 'Network faults, traffic counts, and RTTs that members do not report need namespaces.'
  const remedy = obstacle.advice === undefined ? '' : ` To allow them: ${obstacle.advice}`
  return `The members run on this machine's loopback, without isolation (${obstacle.reason}). ${lost}${remedy}`
}

/** The sides of a comparison share one kind of network, so one adapter's wish for loopback holds for all. */
export function commonNetwork(programs: readonly Pick<MemberProgram, 'network'>[]): {
  network?: 'loopback'
} {
  return programs.some(({ network }) => network === 'loopback') ? { network: 'loopback' } : {}
}
