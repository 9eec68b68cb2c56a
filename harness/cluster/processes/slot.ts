/** An address in a cluster, and the process that currently has it. */
import { commandsIn } from '../../subjects/typed-commands.ts'
import type { ClusterOptions } from './cluster-options.ts'
import type { LaunchedProcess } from './launched-process.ts'

export type Slot = { readonly address: string; process: LaunchedProcess; hasLeft: boolean }

const SEEDS_MAX = 3

export function isRunning(slot: Slot): boolean {
  return slot.process.isRunning && !slot.hasLeft
}

/** The other running members. If none runs, as when all restart together, it returns all others that have not left. */
export function peersFor(addresses: readonly string[], slots: readonly Slot[]): readonly string[] {
  const others = slots.filter((slot) => !slot.hasLeft && !addresses.includes(slot.address))
  const running = others.filter(isRunning)
  return (running.length > 0 ? running : others).map(({ address }) => address)
}

/** The members that a new process joins through. A first member that has no seed, or a command of its own, may be the only introducer. */
export function seedsFor(
  addresses: readonly string[],
  slots: readonly Slot[],
  { program, firstSeed }: Pick<ClusterOptions, 'program' | 'firstSeed'>,
): readonly string[] {
  const peers = peersFor(addresses, slots)
  const hasFounder =
    firstSeed === 'none' ||
    firstSeed === 'empty' ||
    commandsIn(program.typedCommand ?? '').length > 1
  return hasFounder ? peers.slice(0, SEEDS_MAX) : peers.slice(-SEEDS_MAX)
}
