/** Shared types and helpers for repeating published experiments with simulated members. */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom, type PresetName } from '../../../agent/protocol/presets.ts'
import type { ReceivedEvent } from '../../../harness/cluster/members/member-rows.ts'
import { SimulatedCluster } from '../../../harness/cluster/simulation/agent/simulated-cluster.ts'
import type { Conditions } from '../../../harness/network/conditions/conditions.ts'

export type Result = {
  /** What was measured, with its unit. */
  readonly what: string
  readonly published: number
  readonly simulated: number
  /** The tolerance as a fraction of the published value; undefined if the values are shown but not checked. */
  readonly within: number | undefined
}

export const NEVER: AbortSignal = new AbortController().signal

export type Setup = {
  readonly nodes: number
  readonly seed: number
  readonly preset: PresetName
  readonly knobs?: Partial<ProtocolConfig>
  readonly weather?: Conditions
}

export async function clusterOf(
  { nodes, seed, preset, knobs = {}, weather }: Setup,
  heard: (event: ReceivedEvent) => void = () => {},
): Promise<SimulatedCluster> {
  const options = { nodes, seed, protocol: configFrom(preset, knobs) }
  const cluster = new SimulatedCluster(options, (_, event) => heard(event))
  if (weather !== undefined) await cluster.disturb(weather)
  return cluster
}

/** When a crashed member was first suspected and declared dead, in seconds after the crash. */
export type Crash = {
  readonly suspectedS: number
  /** One time per survivor that declared it dead, in ascending order. */
  readonly deadS: readonly number[]
}

/** Kills a member at a varying phase of the protocol period, and waits for full detection. */
async function crashIn(setup: Setup): Promise<Crash> {
  let killedAtNs = Number.POSITIVE_INFINITY
  const suspectedS: number[] = []
  const deadS: number[] = []
  const cluster = await clusterOf(setup, (event) => {
    if (event.event !== 'member' || event.timeNs < killedAtNs || event.peer !== victim) return
    const atS = (event.timeNs - killedAtNs) / 1e9
    if (event.state === 'suspect') suspectedS.push(atS)
    if (event.state === 'dead') deadS.push(atS)
  })
  const { addresses } = cluster
  const victim = addresses[setup.seed % addresses.length] as string
  // The golden ratio spreads the moments evenly over the period.
  await cluster.wait(5000 + 1000 * ((setup.seed * 0.618034) % 1), NEVER)
  killedAtNs = await cluster.kill(victim)
  await cluster.until(() => cluster.views.isGoneForAll(victim), 120_000, NEVER)
  return { suspectedS: Math.min(...suspectedS), deadS: deadS.toSorted((a, b) => a - b) }
}

export async function crashes(count: number, setup: Omit<Setup, 'seed'>): Promise<Crash[]> {
  const all: Crash[] = []
  for (let seed = 1; seed <= count; seed++) all.push(await crashIn({ ...setup, seed }))
  return all
}
