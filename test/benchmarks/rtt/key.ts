/**
 * Measures how much datagram authentication adds to the RTT, by comparing normal agents with agents whose tags are all
 * zeros. Both clusters run at once, so that machine noise affects both.
 */
import { agentEntry } from '../../../agent/entry.ts'
import { formatDuration } from '../../../analysis/formatting/format.ts'
import { ownAgent } from '../../../harness/subjects/own-agent.ts'
import { runAgents } from './agent-run.ts'
import { rank } from './round-trips.ts'
import { ratioOfRounds } from './spread.ts'
import { atMost, printTable, printTargets, ratioTarget } from './targets.ts'

export type KeyPlan = {
  readonly rounds: number
  readonly durationMs: number
  readonly seed: number
}

/** Some processes are consistently faster than others. More members average this out. */
const NODES = 8
/** A module hook that replaces SipHash with a no-op. */
const NO_TAGS = `
import { registerHooks } from 'node:module'
const source = 'export class SipHash { low = 0; high = 0; run() {} }'
registerHooks({
  load: (url, context, next) => /\\/wire\\/siphash\\.[jt]s$/.test(url)
    ? { format: 'module', shortCircuit: true, source }
    : next(url, context),
})`

const ARMS = {
  sealed: [],
  'not sealed': [`--import=data:text/javascript,${encodeURIComponent(NO_TAGS)}`],
} as const
type Arm = keyof typeof ARMS
const NAMES = Object.keys(ARMS) as Arm[]

export async function key({ rounds, durationMs, seed }: KeyPlan): Promise<void> {
  const p50S: Record<Arm, number[]> = { sealed: [], 'not sealed': [] }
  for (let round = 1; round <= rounds; round++) {
    console.error(`round ${round} of ${rounds}`)
    // Alternate the order, because the cluster that starts first gets the lower ports and process ids.
    const order = round % 2 === 0 ? NAMES : NAMES.toReversed()
    await Promise.all(
      order.map(async (arm) => {
        const args = [...ARMS[arm], agentEntry()]
        const program = { ...ownAgent({ file: process.execPath, args }), commit: null }
        const plan = { nodes: NODES, durationMs, seed: seed + round, protocol: {}, program }
        p50S[arm].push(rank((await runAgents(plan)).rttS, 0.5))
      }),
    )
  }
  const columns = [
    { header: 'RTT p50, over rounds', align: 'left' },
    { header: 'lowest', align: 'right' },
    { header: 'median', align: 'right' },
    { header: 'highest', align: 'right' },
  ] as const
  const rows = NAMES.map((arm) => [
    arm,
    ...[0, 0.5, 1].map((q) => formatDuration(rank(p50S[arm], q))),
  ])
  printTable(columns, rows)
  const ratio = ratioOfRounds(p50S.sealed, p50S['not sealed'])
  const upper = ratio.interval?.[1] ?? Number.POSITIVE_INFINITY
  printTargets([
    ratioTarget('RTT p50, sealed / not', ratio, { most: 1.05 }),
    atMost('upper end of its interval', upper, 1.05, (value) => value.toFixed(3)),
  ])
}
