/**
 * Experiments on the problem that Lifeguard solves: a member that reads its packets late, while its timers fire on time,
 * suspects healthy members (bytevader/kinship, 2026, simulated; Dadgar, Phillips, Currey 2018, real).
 */
import { median } from 'simple-statistics'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { clusterOf, NEVER, type Result } from './experiment.ts'

type Knobs = Partial<ProtocolConfig>

/** Settings that turn off each of Lifeguard's three components. */
const NO_PROBING: Knobs = { localHealthMax: 0, nack: false }
const NO_SUSPICION: Knobs = { confirmationCount: 0, suspicionStretch: 1 }
const NO_BUDDY: Knobs = { buddy: false }
const PLAIN: Knobs = { ...NO_PROBING, ...NO_SUSPICION, ...NO_BUDDY }
const HALF_MS = 60_000
/**
 * The published simulation delays each packet by 0.5 to 2.5 s and delivers them in order. At the 10 to 20 packets per
 * second that such a member receives, waiting for all earlier packets gives an effective delay of 2.1 s.
 */
const STARVED_MS = 2100

type Cell = {
  readonly starved: number
  readonly loss: number
  readonly knobs: Knobs
  readonly name: string
  readonly suspicions: number
  readonly detectionS: number
}

const CELLS: readonly Cell[] = [
  { starved: 0, loss: 0.05, knobs: PLAIN, name: 'SWIM', suspicions: 3.67, detectionS: 8.44 },
  { starved: 0, loss: 0.01, knobs: {}, name: 'Lifeguard', suspicions: 0, detectionS: 8.46 },
  {
    starved: 1,
    loss: 0.01,
    knobs: PLAIN,
    name: 'SWIM',
    suspicions: 145.6,
    detectionS: 8.48,
  },
  {
    starved: 1,
    loss: 0.01,
    knobs: {},
    name: 'Lifeguard',
    suspicions: 30.3,
    detectionS: 8.57,
  },
]

/** Runs clusters of 50 members, in which a healthy member crashes after a minute. */
export async function lifeguardGrid(share: number): Promise<Result[]> {
  const results: Result[] = []
  const runs = Math.ceil(100 * share)
  for (const { starved, loss, knobs, name, suspicions, detectionS } of CELLS) {
    const found = { suspicions: 0, deadS: [] as number[] }
    for (let seed = 1; seed <= runs; seed++) {
      const run = await accusationsIn(50, starved, loss, knobs, seed)
      found.suspicions += run.suspicions
      found.deadS.push(run.deadS)
    }
    const where = `${name}, ${starved} of 50 starved, ${100 * loss} % loss`
    results.push(
      {
        what: `false suspicions in two minutes: ${where}`,
        published: suspicions,
        simulated: found.suspicions / runs,
        within: 0.15,
      },
      {
        what: `seconds until a crash is known: ${where}`,
        published: detectionS,
        simulated: median(found.deadS),
        within: 0.05,
      },
    )
  }
  return results
}

async function accusationsIn(
  nodes: number,
  starved: number,
  loss: number,
  knobs: Knobs,
  seed: number,
) {
  let suspicions = 0
  let killedAtNs = Number.POSITIVE_INFINITY
  let deadS = Number.POSITIVE_INFINITY
  let victim = ''
  const setup = { nodes, seed, preset: 'lan', knobs, weather: { loss } } as const
  const cluster = await clusterOf(setup, (event) => {
    if (event.event !== 'member') return
    if (event.peer !== victim) {
      if (event.state === 'suspect' && event.why === 'probe-failed') suspicions += 1
    } else if (event.state === 'dead') {
      deadS = Math.min(deadS, (event.timeNs - killedAtNs) / 1e9)
    }
  })
  const [healthy = '', ...others] = cluster.addresses
  if (starved > 0) await cluster.disturb({ to: others.slice(0, starved), starvedMs: STARVED_MS })
  await cluster.wait(HALF_MS + ((1000 * seed * 0.618034) % 1000), NEVER)
  victim = healthy
  killedAtNs = await cluster.kill(healthy)
  await cluster.wait(HALF_MS, NEVER)
  return { suspicions, deadS }
}

/** For each enabled component, the paper's false deaths as a fraction of those with plain SWIM. */
const ARMS = [
  ['local health in probing', { ...NO_SUSPICION, ...NO_BUDDY }, 0.677],
  ['suspicions that wait for confirmations', { ...NO_PROBING, ...NO_BUDDY }, 0.03],
  ['the buddy system', { ...NO_PROBING, ...NO_SUSPICION }, 0.941],
  ['all three', {}, 0.015],
] as const
const ANOMALY_MS = 16_000
const BETWEEN_MS = 2000
const ANOMALIES = 6

/** As in the paper, some members repeatedly stop reading packets. The paper covers more durations and member counts. */
export async function lifeguardArms(share: number): Promise<Result[]> {
  const runs = Math.ceil(20 * share)
  const deathsWith = async (knobs: Knobs) => {
    let deaths = 0
    for (let seed = 1; seed <= runs; seed++) deaths += await falseDeathsIn(knobs, seed)
    return deaths
  }
  const plain = await deathsWith(PLAIN)
  const results: Result[] = []
  for (const [name, knobs, published] of ARMS) {
    const what = `share of false deaths that is left with ${name}`
    results.push({
      what,
      published,
      simulated: (await deathsWith(knobs)) / plain,
      within: undefined,
    })
  }
  return results
}

/** Counts how often any member declared a healthy member dead. */
async function falseDeathsIn(knobs: Knobs, seed: number): Promise<number> {
  let deaths = 0
  const setup = { nodes: 50, seed, preset: 'lan', knobs } as const
  const cluster = await clusterOf(setup, (event) => {
    if (event.event !== 'member' || event.state !== 'dead') return
    if (!slow.includes(event.peer)) deaths += 1
  })
  const slow = cluster.addresses.slice(0, 5)
  for (let anomaly = 0; anomaly < ANOMALIES; anomaly++) {
    const ended = await cluster.disturb({ to: slow, starvedMs: 3_600_000 })
    await cluster.wait(ANOMALY_MS, NEVER)
    await ended.end()
    await cluster.wait(BETWEEN_MS, NEVER)
  }
  return deaths
}
