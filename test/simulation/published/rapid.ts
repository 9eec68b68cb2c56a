/** Repeats the Rapid paper's experiments on a thousand memberlist processes (Suresh et al., USENIX ATC 2018). */
import type { SimulatedCluster } from '../../../harness/cluster/simulation/agent/simulated-cluster.ts'
import { clusterOf, NEVER, type Result } from './experiment.ts'

/** One member in a hundred has its inbound packets dropped for 20 s out of every 40. */
const DEAF_MS = 20_000
const TURNS = 3
const STEP_MS = 1000
const JOINED_MS_MAX = 120_000

/** `share` is the fraction of a thousand members to simulate. */
export async function rapidUnstable(share: number): Promise<Result[]> {
  const nodes = Math.ceil(1000 * share)
  const cluster = await clusterOf({ nodes, seed: 1, preset: 'lan' })
  const deaf = cluster.addresses.slice(0, Math.ceil(nodes / 100))
  let [steps, agreed] = [0, 0]
  const watch = async () => {
    for (let atMs = 0; atMs < DEAF_MS; atMs += STEP_MS) {
      await cluster.wait(STEP_MS, NEVER)
      steps += 1
      if (cluster.views.isAgreed) agreed += 1
    }
  }
  for (let turn = 0; turn < TURNS; turn++) {
    const disturbance = await cluster.disturb({ to: deaf, cut: true })
    await watch()
    await disturbance.end()
    await watch()
  }
  const what = `share of the time in which ${nodes} members agree while ${deaf.length} hear nothing half of it`
  return [{ what, published: 0, simulated: agreed / steps, within: undefined }]
}

/** All members except the seed start at the same moment. */
export async function rapidStart(share: number): Promise<Result[]> {
  const nodes = Math.ceil(1000 * share)
  const cluster = await clusterOf({ nodes: 1, seed: 1, preset: 'lan' })
  for (let joined = 1; joined < nodes; joined++) await cluster.join()
  const sizes = new Set<number>()
  let joinedMs = 0
  while (!cluster.views.isAgreed && joinedMs < JOINED_MS_MAX) {
    await cluster.wait(STEP_MS, NEVER)
    joinedMs += STEP_MS
    for (const size of sizesSeen(cluster)) sizes.add(size)
  }
  return [
    {
      what: `seconds until ${nodes} members that start at once know each other`,
      published: 46,
      simulated: joinedMs / 1000,
      within: undefined,
    },
    {
      what: 'sizes of the cluster that they report on the way, each second',
      published: 901,
      simulated: sizes.size,
      within: undefined,
    },
  ]
}

function sizesSeen({ running, views }: SimulatedCluster): number[] {
  return running.map((member) => 1 + (views.countsOf(member).get('alive') ?? 0))
}
