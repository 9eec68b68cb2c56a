/**
 * Times plain pings, which are acked before the protocol sees them, beside pings that take the whole path because they
 * carry a trace context. Both clusters run at once, so that machine noise affects both.
 */
import { formatDuration } from '../../../analysis/formatting/format.ts'
import { runAgents } from './agent-run.ts'
import { rank } from './round-trips.ts'
import { ratioOfRounds } from './spread.ts'

type Plan = { readonly rounds: number; readonly durationMs: number; readonly seed: number }

const NODES = 4

export async function earlyAck({ rounds, durationMs, seed }: Plan): Promise<void> {
  const early = { name: 'early ack', contextOnWire: false, rttS: [] as (readonly number[])[] }
  const whole: typeof early = { name: 'whole path', contextOnWire: true, rttS: [] }
  for (let round = 1; round <= rounds; round++) {
    console.error(`round ${round} of ${rounds}`)
    const order = round % 2 === 0 ? [early, whole] : [whole, early]
    await Promise.all(
      order.map(async ({ contextOnWire, rttS }) => {
        const plan = { nodes: NODES, durationMs, seed: seed + round, protocol: { contextOnWire } }
        rttS.push((await runAgents(plan)).rttS)
      }),
    )
  }
  for (const { name, rttS } of [early, whole]) {
    const samples = rttS.flat()
    console.log(`${name}: RTT p50 ${formatDuration(rank(samples, 0.5))}, ${samples.length} samples`)
  }
  const medians = ({ rttS }: typeof early) => rttS.map((samples) => rank(samples, 0.5))
  const { value, interval } = ratioOfRounds(medians(whole), medians(early))
  const range = interval?.map((end) => end.toFixed(2)).join(' … ') ?? 'too few rounds'
  console.log(`p50, whole path / early ack: ${value.toFixed(2)} (${range})\n`)
}
