/**
 * Prints what each mechanism of the resilient preset contributes, on virtual time, so it does not depend on the machine.
 * The simulator approximates TCP, and does not retransmit a lost SYN.
 * `node test/benchmarks/resilient-mechanisms.ts [--nodes 10] [--runs 100] [--only TEXT]`.
 */
import { parseArgs } from 'node:util'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { SimulatedCluster } from '../../harness/cluster/simulation/agent/simulated-cluster.ts'
import type { Conditions } from '../../harness/network/conditions/conditions.ts'
import { clusterOf, NEVER, type Setup } from '../simulation/published/experiment.ts'

type Variant = Pick<Setup, 'preset' | 'knobs'>
/** Injects a fault. `affected` holds the first two members; a single-member fault uses the first. */
type Fault = (cluster: SimulatedCluster, affected: [string, string]) => Promise<unknown>

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '10' },
    runs: { type: 'string', default: '100' },
    only: { type: 'string', default: '' },
  },
})
const [nodes, runs] = [Number(values.nodes), Number(values.runs)]

const NONE = { tcpPing: false, trustClosedPort: false, pauseGraceMs: 0, witnessCount: 0 }
const resilient = (knobs: Partial<ProtocolConfig>): Variant => ({ preset: 'resilient', knobs })
const VARIANTS: Record<string, Variant> = {
  '`lan`': { preset: 'lan' },
  'No mechanism': resilient(NONE),
  'TCP ping': resilient({ ...NONE, tcpPing: true }),
  'TCP ping, closed port': resilient({ ...NONE, tcpPing: true, trustClosedPort: true }),
  'TCP ping, pause grace': resilient({ ...NONE, tcpPing: true, pauseGraceMs: 5000 }),
  'Witness check': resilient({ ...NONE, witnessCount: 4 }),
  '`resilient`': resilient({}),
}

const kill: Fault = (cluster, [victim]) => cluster.kill(victim)
const hang: Fault = async (cluster, [victim]) => cluster.pause(victim)
const silence: Fault = async (cluster, [victim]) => {
  await cluster.disturb({ to: victim, interfaceDown: true })
  await cluster.kill(victim)
}
const pause: Fault = async (cluster, [victim]) => {
  cluster.pause(victim)
  await cluster.wait(7000, NEVER)
  cluster.resume(victim)
  await cluster.wait(8000, NEVER)
}

/** A fault that is active for `onS` seconds out of every 15, for a minute. */
function spells(onS: number, conditions: (affected: [string, string]) => Conditions[]): Fault {
  return async (cluster, affected) => {
    for (let spell = 0; spell < 4; spell++) {
      const faults = await Promise.all(conditions(affected).map((one) => cluster.disturb(one)))
      await cluster.wait(1000 * onS, NEVER)
      for (const fault of faults) await fault.end()
      await cluster.wait(1000 * (15 - onS), NEVER)
    }
  }
}

/** The golden ratio spreads the faults evenly over the probe interval. */
async function settle(cluster: SimulatedCluster, seed: number): Promise<[string, string]> {
  await cluster.wait(10_000 + 1000 * ((seed * 0.618034) % 1), NEVER)
  return cluster.addresses.slice(0, 2) as [string, string]
}

/** The median and 95th percentile of the full detection time, in seconds. */
async function detection(variant: Variant, fault: Fault, loss = 0): Promise<string> {
  const timesS: number[] = []
  for (let seed = 1; seed <= runs; seed++) {
    const cluster = await clusterOf({ ...variant, nodes, seed, weather: { loss } })
    const affected = await settle(cluster, seed)
    const fromNs = cluster.nowNs()
    await fault(cluster, affected)
    await cluster.until(() => cluster.views.isGoneForAll(affected[0]), 120_000, NEVER)
    timesS.push((cluster.nowNs() - fromNs) / 1e9)
  }
  timesS.sort((a, b) => a - b)
  const at = (share: number) => timesS[Math.ceil(share * runs) - 1]?.toFixed(1)
  return `${at(0.5)} (${at(0.95)})`
}

/** Removals per member-hour. `spared`: how many affected members may be removed without counting. */
async function falseDeaths(variant: Variant, fault: Fault, spared = 0): Promise<string> {
  let [removals, hours] = [0, 0]
  for (let seed = 1; seed <= Math.ceil(runs / 4); seed++) {
    const removed: string[] = []
    const cluster = await clusterOf({ ...variant, nodes, seed }, (event) => {
      if (event.event === 'member' && event.state === 'dead') removed.push(event.peer)
    })
    const affected = await settle(cluster, seed)
    const fromNs = cluster.nowNs()
    await fault(cluster, affected)
    removals += removed.filter((peer) => !affected.slice(0, spared).includes(peer)).length
    hours += ((nodes - spared) * (cluster.nowNs() - fromNs)) / 3.6e12
  }
  return String(Number((removals / hours).toPrecision(2)))
}

const udpBlocked = spells(15, ([one]) => [
  { from: one, protocol: 'udp', cut: true },
  { to: one, protocol: 'udp', cut: true },
])
const outage = spells(6, ([to]) => [{ to, interfaceDown: true }])
const COLUMNS: Record<string, (variant: Variant) => Promise<string>> = {
  Killed: (one) => detection(one, kill),
  Silent: (one) => detection(one, silence),
  'Silent, 20 % loss': (one) => detection(one, silence, 0.2),
  Hung: (one) => detection(one, hang),
  '7 s pause': (one) => falseDeaths(one, pause),
  'UDP blocked': (one) => falseDeaths(one, udpBlocked),
  Slow: (one) =>
    falseDeaths(
      one,
      spells(12, (to) => [{ to, starvedMs: 8000 }]),
      2,
    ),
  'One-way': (one) =>
    falseDeaths(
      one,
      spells(12, (to) => [{ to, cut: true }]),
      2,
    ),
  '40 % loss': (one) =>
    falseDeaths(
      one,
      spells(15, () => [{ loss: 0.4 }]),
    ),
  '6 s outage': (one) => falseDeaths(one, outage),
}

const row = (cells: readonly string[]) => console.log(`| ${cells.join(' | ')} |`)
row(['', ...Object.keys(COLUMNS)])
console.log(`|${'---|'.repeat(1 + Object.keys(COLUMNS).length)}`)
for (const [name, variant] of Object.entries(VARIANTS)) {
  if (!name.includes(values.only)) continue
  const cells = [name]
  for (const measure of Object.values(COLUMNS)) cells.push(await measure(variant))
  row(cells)
}
