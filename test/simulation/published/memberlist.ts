/** Compares detection times at memberlist's LAN settings with its closed-form estimate and with real processes. */
import { median } from 'simple-statistics'
import { crashes, type Result } from './experiment.ts'

const SIZES = [50, 100, 300, 1000]
/** Limits the number of runs: the total member count over all clusters of one size. */
const CRASHED_MEMBERS = 40_000

/** The median time until the first member declares a crashed member dead, for each cluster size. */
export async function memberlistSettings(share: number): Promise<Result[]> {
  const results: Result[] = []
  for (const nodes of SIZES) {
    const runs = Math.min(200, CRASHED_MEMBERS / nodes)
    const all = await crashes(Math.ceil(runs * share), { nodes, preset: 'lan' })
    results.push({
      what: `seconds until one of ${nodes} members declares a crashed one dead, at the median`,
      published: 4 * Math.log10(nodes) + 1 + Math.log(2),
      simulated: median(all.map(({ deadS: [first = Number.NaN] }) => first)),
      within: 0.05,
    })
  }
  return results
}

/** A hundred processes of memberlist 0.7.0, 30 runs (bytevader/kinship, 2026). */
export async function memberlistProcesses(share: number): Promise<Result[]> {
  const weather = { loss: 0.01, delayMs: 2, jitterMs: 1 }
  const setup = { nodes: 100, preset: 'lan', weather } as const
  const all = await crashes(Math.ceil(200 * share), setup)
  return [
    {
      what: 'seconds until a survivor among 100 declares it dead, at the median',
      published: 9.857,
      simulated: median(all.flatMap(({ deadS }) => deadS)),
      within: 0.05,
    },
    {
      what: 'seconds from the first survivor that knows to the last, at the median',
      published: 0.38,
      simulated: median(all.map(({ deadS }) => (deadS.at(-1) ?? 0) - (deadS[0] ?? 0))),
      // Not checked: the built-in agent gossips an update immediately, whereas memberlist waits for its next tick.
      within: undefined,
    },
  ]
}
