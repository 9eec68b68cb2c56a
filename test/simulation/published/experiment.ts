/** A published result, and what simulated members make of the same experiment. */
import { configFrom, type PresetName, type ProtocolConfig } from '../../../agent/index.ts'
import type { HeardEvent } from '../../../harness/cluster/members/member-rows.ts'
import { SimulatedCluster } from '../../../harness/cluster/simulation/agent/simulated-cluster.ts'
import type { Conditions } from '../../../harness/network/conditions/conditions.ts'

export type Result = {
  /** What was measured, with its unit. */
  readonly what: string
  readonly published: number
  readonly simulated: number
  /** How far the two may lie apart, as a share of what was published; undefined where they are only shown. */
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
  heard: (event: HeardEvent) => void = () => {},
): Promise<SimulatedCluster> {
  const options = { nodes, seed, protocol: configFrom(preset, knobs) }
  const cluster = new SimulatedCluster(options, (_, event) => heard(event))
  if (weather !== undefined) await cluster.disturb(weather)
  return cluster
}

/** What members say of a crash, in seconds after it; what they say of others is for `others`. */
export type Crash = {
  readonly suspectedS: number
  /** By each survivor that came to think so, the first first. */
  readonly deadS: readonly number[]
}

/** Kills a member at a random moment of the protocol period, and waits until all know. */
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
