/** An address of a cluster, and the process that has it at the moment. */
import type { LaunchedProcess } from './launched-process.ts'

export type Slot = { readonly address: string; process: LaunchedProcess; hasLeft: boolean }

const SEEDS_MAX = 3

export function isRunning(slot: Slot): boolean {
  return slot.process.isRunning && !slot.hasLeft
}

/** The other running members. If all were killed and are starting again, none runs yet, and they find each other. */
export function peersFor(addresses: readonly string[], slots: readonly Slot[]): readonly string[] {
  const others = slots.filter((slot) => !slot.hasLeft && !addresses.includes(slot.address))
  const running = others.filter(isRunning)
  return (running.length > 0 ? running : others).map(({ address }) => address)
}

/** The members that those of a new process join through. */
export function seedsFor(addresses: readonly string[], slots: readonly Slot[]): readonly string[] {
  return peersFor(addresses, slots).slice(-SEEDS_MAX)
}
