/** Checks the formulas of the SWIM paper (Das, Gupta, Motivala 2002) against 50 members that run plain SWIM. */
import { mean } from 'simple-statistics'
import { clusterOf, crashes, NEVER, type Result } from './experiment.ts'

const NODES = 50
const PERIOD_MS = 1000
const LOSS = 0.1
const RELAYS = 3

export async function swim(share: number): Promise<Result[]> {
  const quiet = await cyclesOf(Math.ceil(400 * share), 0)
  const lossy = await cyclesOf(Math.ceil(2000 * share), LOSS)
  const detected = await crashes(Math.ceil(1500 * share), { nodes: NODES, preset: 'swim' })
  const delivered = 1 - LOSS
  return [
    {
      what: 'messages that a member sends in a period',
      published: 2,
      simulated: quiet.messages,
      within: 0.01,
    },
    {
      what: 'share of members that are pinged in a period',
      published: 1 - (1 - 1 / (NODES - 1)) ** (NODES - 1),
      simulated: quiet.pinged,
      within: 0.03,
    },
    {
      what: 'periods until a crash is noticed, on the average',
      published: 1 / (1 - Math.exp(-1)),
      // An unanswered ping leads to a suspicion one period later.
      simulated: mean(detected.map(({ suspectedS }) => Math.ceil(suspectedS - 1))),
      within: 0.08,
    },
    {
      what: `share of probe cycles that fail while ${100 * LOSS} % of packets are lost`,
      published: (1 - delivered ** 2) * (1 - delivered ** 4) ** RELAYS,
      simulated: lossy.failed,
      within: 0.1,
    },
  ]
}

async function cyclesOf(periods: number, loss: number) {
  const pinged = new Set<string>()
  let [cycles, failed, messages] = [0, 0, 0]
  const setup = { nodes: NODES, seed: 1, preset: 'swim', weather: { loss } } as const
  const cluster = await clusterOf(setup, (event) => {
    if (event.event === 'stats') {
      for (const { count } of Object.values(event.messages.sent)) messages += count
    }
    if (event.event !== 'probes') return
    for (const [, target, intendedNs, , , outcome] of event.rows) {
      const period = Math.floor(intendedNs / 1e6 / PERIOD_MS)
      pinged.add(`${period} ${event.targets[target]}`)
      cycles += 1
      if (outcome === 'timed-out') failed += 1
    }
  })
  await cluster.wait(periods * PERIOD_MS, NEVER)
  messages = 0
  await cluster.report(0, NEVER)
  const memberPeriods = NODES * periods
  return {
    pinged: pinged.size / memberPeriods,
    failed: failed / cycles,
    messages: messages / memberPeriods,
  }
}
