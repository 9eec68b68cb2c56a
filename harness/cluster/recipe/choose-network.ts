/**
 * Chooses the network of a cluster on this machine, from what was asked for, what the program needs and what the machine
 * allows. docs/concepts/networks.md has the table.
 */
import type { Loopback } from '../../../analysis/records/traffic.ts'
import { UserError } from '../../machine/errors.ts'
import { allowance } from '../../machine/rights/this-process.ts'
import { namespaceObstacle, type Obstacle } from '../../network/network-access.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import {
  type CompleteRecipe,
  type Needs,
  type NetworkOption,
  networkIn,
  type Recipe,
  settledRecipe,
  suits,
} from './recipe.ts'
import { sharesHost, tableOf } from './table.ts'

type Program = Pick<
  MemberProgram,
  | 'name'
  | 'isOurs'
  | 'rttSource'
  | 'network'
  | 'ports'
  | 'port'
  | 'isServer'
  | 'typedCommand'
  | 'observed'
>

type NetworkRequest = {
  readonly program: Program
  /** Undefined leaves the choice to the program, and then to the machine. */
  readonly network?: NetworkOption
  /** The packets are to be saved. */
  readonly savesPackets?: boolean | undefined
}

export type NetworkChoice = {
  /** Undefined for the virtual network. */
  readonly loopback?: Loopback
  /** Set if the members would have had namespaces, but the machine refuses them. */
  readonly obstacle?: Obstacle
}

/** What `startCluster` follows. `row` is the one that a search tries, if any. */
export async function completeRecipe(
  request: NetworkRequest & Needs & { readonly isRemote?: boolean | undefined },
  row?: Recipe,
): Promise<CompleteRecipe & Pick<NetworkChoice, 'obstacle'>> {
  const { program, basePort, isRemote, hasOnePort } = request
  const rowOn = (network: NetworkOption): Recipe =>
    row ?? recipeOf(program, { ...request, network })
  if (isRemote) {
    const hasSwitch =
      request.network === undefined ? !program.isOurs : request.network === 'virtual'
    return { ...rowOn('virtual'), basePort, network: hasSwitch ? 'virtual' : 'hosts' }
  }
  const network = hasOnePort ? 'virtual' : ((row && networkIn(row)) ?? request.network)
  const { loopback, ...fallback } = await chooseNetwork({ ...request, network })
  const recipe = rowOn(loopback ? 'loopback' : 'virtual')
  return { ...recipe, basePort, network: loopback ?? 'virtual', ...fallback }
}

/** The recipe of a cluster that does not search. Unless one is settled, a command gets a host for each member if it can. */
export function recipeOf(program: Program, needs: Partial<Needs> = {}): Recipe {
  const { typedCommand } = program
  if (typedCommand === undefined) return {}
  const settled = settledRecipe(program)
  if (settled !== undefined && suits(settled, needs.network)) return settled
  const rows = tableOf(typedCommand, { nodes: 1, ...needs, prefersHosts: true })
  return rows.find(({ firstSeed }) => firstSeed === settled?.firstSeed) ?? {}
}

/** Whether the adapter or the placeholders say that the members share a host. Only `--network virtual` overrides that. */
export function declaresLoopback({ network, typedCommand }: Program): boolean {
  return network === 'loopback' || (typedCommand !== undefined && sharesHost(typedCommand))
}

/** The same, or what the search has found. */
function needsLoopback(program: Program): boolean {
  const place = settledRecipe(program)?.place
  return place === undefined ? declaresLoopback(program) : place === 'one-host'
}

/** Whether all members have the same port, and so cannot share a host. */
export function needsHostEach(program: Program): boolean {
  if (program.typedCommand === undefined) return program.port !== undefined
  return recipeOf(program, { network: 'loopback' }).place === undefined
}

export async function chooseNetwork(request: NetworkRequest): Promise<NetworkChoice> {
  const { program, network, savesPackets } = request
  if (network === 'virtual') return {}
  // Our agent reports everything itself. On the machine's own loopback, users can reach it by its port.
  if (program.isOurs && program.rttSource === undefined && !savesPackets)
    return { loopback: 'uncaptured' }
  const obstacle = await namespaceObstacle()
  if (needsHostEach(program) && (obstacle || network !== undefined))
    throw samePortRefusal(program.name, obstacle)
  if (obstacle === undefined)
    return network !== undefined || needsLoopback(program) ? { loopback: 'private' } : {}
  if (program.isServer && network === undefined) throw serverRefusal(program.name, obstacle)
  return { loopback: (await allowance()).may.packets ? 'captured' : 'uncaptured', obstacle }
}

function samePortRefusal(name: string, obstacle: Obstacle | undefined): UserError {
  const problem = `all members of ${name} have the same port, so they cannot share a loopback`
  const otherwise = 'If the program can be told its port, pass it {port} or {address}.'
  if (obstacle === undefined)
    return new UserError(problem, { suggestion: `Use the virtual network. ${otherwise}` })
  return new UserError(`${problem}, and a virtual network cannot be created: ${obstacle.reason}`, {
    suggestion: `${obstacle.advice ?? ''}\n${otherwise}`.trim(),
  })
}

function serverRefusal(name: string, { reason, advice = '' }: Obstacle): UserError {
  return new UserError(
    `${name} may exchange traffic with other machines, so it needs a virtual network, which cannot be created: ${reason}`,
    { suggestion: `${advice}\nTo run it without isolation, add --network loopback.`.trim() },
  )
}

const ON_LOOPBACK = "The members run on this machine's loopback, without isolation"

/** Tells the user of a fallback: what is lost, and the remedy, unless `announceUntimed` has given that. */
export function fallbackNote(
  { loopback, obstacle }: NetworkChoice,
  isAnnounced = false,
): string | undefined {
  if (obstacle === undefined) return undefined
  if (isAnnounced && loopback === 'uncaptured') return `${ON_LOOPBACK}.`
  const lost =
    loopback === 'captured'
      ? 'Network faults need namespaces.'
      : 'Network faults, traffic counts, and RTTs that members do not report need namespaces.'
  return `${ON_LOOPBACK} (${obstacle.reason}). ${lost} ${obstacle.advice ?? ''}`.trimEnd()
}

type Observer = { note(text: string): void }

const NO_RTT = 'There will be no RTT unless the members report it themselves'
const announced = new WeakSet<Observer>()
const notified = new WeakSet<Observer>()

/** Call it before anything is built, for members other than our agent that will run on this machine. */
export async function announceUntimed(observer: Observer, loss = NO_RTT): Promise<void> {
  const { may, missing } = await allowance()
  if (may.packets || missing === undefined || announced.has(observer)) return
  announced.add(observer)
  observer.note(`${loss}, because ${missing.reason}. ${missing.remedy}`)
}

/** Tells of a fallback once, however many stages or commits a command has. */
export function noteFallback(choice: NetworkChoice, observer: Observer): void {
  const note = fallbackNote(choice, announced.has(observer))
  if (note === undefined || notified.has(observer)) return
  notified.add(observer)
  observer.note(note)
}

/** Whether the user has asked for loopback, or a program needs it. One side's need decides for all sides. */
export function isLoopbackChosen(programs: readonly Program[], network: NetworkOption): boolean {
  return network === undefined ? programs.some(needsLoopback) : network === 'loopback'
}

/** Whether a gate may pass on what loopback can show. The placeholders of a quoted command imply loopback, but choose nothing. */
export function isLoopbackAccepted(programs: readonly Program[], network: NetworkOption): boolean {
  return isLoopbackChosen(
    programs.filter(({ typedCommand }) => typedCommand === undefined),
    network,
  )
}

/**
 * The option that gives all sides' runs one network. On this machine, our agent follows the other programs without it,
 * because `withCommonRttSource` makes it need packets too.
 */
export function networkOfSides(
  programs: readonly Program[],
  { network, hosts }: { readonly network?: NetworkOption; readonly hosts?: unknown },
): { readonly network?: 'loopback' | 'virtual' } {
  if (hosts !== undefined)
    return network !== 'loopback' && programs.some(({ isOurs }) => !isOurs)
      ? { network: 'virtual' }
      : {}
  return isLoopbackChosen(programs, network) ? { network: 'loopback' } : {}
}

/** The option for runs whose traffic is counted, or that run side by side. Then our agent too gets the virtual network. */
export function isolatedNetwork(
  programs: readonly Program[],
  network: NetworkOption,
  hasFaults = false,
): { readonly network?: NonNullable<NetworkOption> } {
  return hasFaults || programs.every(({ isOurs }) => isOurs)
    ? { network: network ?? 'virtual' }
    : {}
}

/** The one network of all sides of a measurement. Our agent follows the other programs, to stay comparable. */
export async function chooseCommonNetwork(
  programs: readonly Program[],
  network: NetworkOption,
): Promise<NetworkChoice> {
  const program =
    programs.find(({ isServer }) => isServer) ??
    programs.find(({ isOurs }) => !isOurs) ??
    programs[0]
  if (program === undefined || network === 'virtual') return {}
  const choice = await chooseNetwork({ program, ...networkOfSides(programs, { network }) })
  // The adapter of another side is no consent to run a server without isolation.
  if (program.isServer && choice.obstacle && network !== 'loopback')
    throw serverRefusal(program.name, choice.obstacle)
  return choice
}

/** Whether clusters of these programs cannot run at the same time: their ports are fixed, and there is one loopback. */
export async function mustTakeTurns(programs: readonly Program[], basePort = 0): Promise<boolean> {
  // Our agent uses the machine's own loopback even where it could have namespaces.
  if (basePort > 0 && programs.every(({ isOurs }) => isOurs)) return true
  const hasFixedPorts = (program: Program): boolean => {
    const { ports, ownAddresses } = recipeOf(program, { network: 'loopback' })
    return (program.ports ?? ports?.first ?? ownAddresses) !== undefined
  }
  return (basePort > 0 || programs.some(hasFixedPorts)) && (await namespaceObstacle()) !== undefined
}
