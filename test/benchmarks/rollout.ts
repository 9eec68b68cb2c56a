/**
 * Whether the conclusions about a rollout among scripted peers hold. It prints the figures of docs/evidence/models.md, and
 * fails if a target is missed.
 *
 *     npm run bench -- rollout real [SUBJECT...]        a member among 47 peers, and among 47 real members
 *     npm run bench -- rollout simulated [SUBJECT...]   a member among 999 peers, and in a simulated cluster of 1,000
 *     npm run bench -- rollout pace [SUBJECT...]        rollouts at 0.8 and 1.2 times the reported pace
 *     npm run bench -- rollout length [SUBJECT...]      the cost per replaced peer in rollouts of 15 s and 60 s
 *
 * `real` takes `--per-second`, whose default saturates gossip. `pace` takes `--peers` and `--seconds`.
 */
import { mock } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { mean, sum } from 'simple-statistics'
import { seededRandom } from '../../agent/runtime/random.ts'
import { memberCost } from '../../analysis/metrics/capacity/member-cost.ts'
import { hostOf } from '../../analysis/readers/packets/address.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { MemberTraffic } from '../../analysis/records/traffic.ts'
import { SimulatorCluster } from '../../harness/cluster/simulation/library/simulator-cluster.ts'
import { type StartedCluster, startCluster } from '../../harness/cluster/start-cluster.ts'
import { run, simulate } from '../../harness/library/api.ts'
import { temporaryFolder } from '../../harness/machine/files/temporary-folder.ts'
import { readTreeUsage } from '../../harness/machine/process-sampler.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import type { Scenario } from '../../harness/run/scenarios/scenario.ts'
import { openSubject } from '../../harness/subjects/subject.ts'

/** The running totals of a member that is never replaced. The rollout starts at 0 s. */
type Totals = { atS: number; cpuS: number; sent: number; received: number; datagrams: number }
type Pace = { readonly perS: number; readonly lengthS: number }

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'per-second': { type: 'string', default: '2' },
    peers: { type: 'string', default: '1000' },
    seconds: { type: 'string', default: '30' },
  },
})
const SEED = Number(process.env['SEED'] ?? 1)
const AWAY_S = 5
const REST_S = 20
/** Slow gossip saturates at a pace at which one machine can start real members. */
const SLOW = { probeIntervalMs: 2000, probeTimeoutMs: 1000, gossipIntervalMs: 3000 }
const REAL = {
  members: 48,
  measured: 24,
  perS: Number(values['per-second']),
  lengthS: 20,
  windowS: 130,
  settleS: 40,
}
const SIMULATED = { members: 1000, perS: 15, lengthS: 20, windowS: 120 }

function report(title: string, ratio: number, least: number, most: number, detail: string): void {
  const isMet = ratio >= least && ratio <= most
  if (!isMet) process.exitCode = 1
  console.log(`${isMet ? '✓' : '✗'} ${title}: ${ratio.toFixed(2)} (${detail})`)
}

/** The youngest `pool` members leave and crash in turn, and each replacement joins through a random member. */
function rollout({ perS, lengthS }: Pace, pool = Math.round(perS * lengthS)): Scenario {
  return {
    summary: 'A rollout at an even pace.',
    async run(stage) {
      const lasting = stage.members.slice(0, -pool)
      const oldestFirst = stage.members.slice(-pool)
      const replace = async (count: number): Promise<void> => {
        await stage.wait((1000 * count) / perS)
        const member = String(oldestFirst.shift())
        void (count % 2 === 0 ? stage.leave(member) : stage.crash(member))
        await stage.wait(1000 * AWAY_S)
        oldestFirst.push(await stage.join({ seeds: stage.pick(lasting, 1) }))
      }
      await Promise.all(Array.from({ length: perS * lengthS }, (_, count) => replace(count)))
    },
  }
}

async function amongPeers(options: Parameters<typeof run>[0]): Promise<RunRecord> {
  await using folder = await temporaryFolder()
  const record = await run({ seed: SEED, ...options, out: folder.path })
  console.error(record.warnings.map(({ code }) => code).join(' '))
  return record
}

function totalsOf({ peers }: RunRecord): Totals[] {
  return (peers?.samples ?? []).map(({ atS, cpuS, sent, received }) => ({
    atS,
    cpuS,
    sent: Number(sent?.bytes),
    received: Number(received?.bytes),
    datagrams: Number.NaN,
  }))
}

function rate(series: readonly Totals[], key: keyof Totals, fromS: number, toS: number): number {
  const [first, last] = [
    series.find(({ atS }) => atS >= fromS),
    series.findLast(({ atS }) => atS <= toS),
  ]
  return first && last ? (last[key] - first[key]) / (last.atS - first.atS) : Number.NaN
}

/** From the last join until the bytes of the datagrams that a member sends are below twice their resting rate for good. */
function backlogOf(series: readonly Totals[], { lengthS }: Pace): number {
  const limit = 2 * rate(series, 'datagrams', -REST_S, 0)
  const busy = series.findLast(({ atS }) => rate(series, 'datagrams', atS, atS + 4.5) > limit)
  return (busy?.atS ?? Number.NaN) + 1 - lengthS - AWAY_S
}

function compareTotals(
  subject: string,
  scripted: readonly RunRecord[],
  reference: readonly Totals[],
  { keys, pace }: { keys: readonly (keyof Totals)[]; pace: Pace & { windowS: number } },
): void {
  for (const key of keys) {
    const totalIn = (series: readonly Totals[]) => pace.windowS * rate(series, key, 0, pace.windowS)
    const [ours, theirs] = [mean(scripted.map(totalsOf).map(totalIn)), totalIn(reference)]
    const detail = `${ours.toPrecision(3)} against ${theirs.toPrecision(3)}`
    report(`${subject} ${key}`, ours / theirs, 0.7, 1.3, detail)
  }
  const ours = mean(scripted.map(({ peers }) => peers?.backlogS ?? Number.NaN))
  const theirs = backlogOf(reference, pace)
  const loads = scripted.map(({ peers }) => peers?.gossipLoad?.toFixed(2)).join(', ')
  const detail = `${ours.toFixed(0)} s against ${theirs.toFixed(0)} s; load ${loads}`
  report(`${subject} backlog`, ours / theirs, 1 / 1.5, 1.5, detail)
}

function bytesOf(
  traffic: readonly MemberTraffic[],
  protocols: readonly ('udp' | 'tcp')[] = ['udp', 'tcp'],
): number {
  return sum(traffic.flatMap((member) => protocols.map((protocol) => member[protocol].bytes)))
}

async function readTotals({ cluster, network }: StartedCluster, atS: number): Promise<Totals> {
  const slots = cluster.slots.slice(0, REAL.measured)
  const hosts = slots.map(({ address }) => hostOf(address))
  const [sent = [], received = []] = [await network?.traffic(), await network?.received()].map(
    (traffic) => traffic?.filter(({ member }) => hosts.includes(member)),
  )
  return {
    atS,
    cpuS: readTreeUsage(slots.map(({ process }) => process.pid)).cpuS / slots.length,
    sent: bytesOf(sent) / slots.length,
    received: bytesOf(received) / slots.length,
    datagrams: bytesOf(sent, ['udp']) / slots.length,
  }
}

/** Half of the members are measured. The others take turns, so a fast rollout replaces joiners too. */
async function rollOutReal(started: StartedCluster): Promise<Totals[]> {
  const { cluster } = started
  const random = seededRandom(SEED, 0)
  const oldestFirst = cluster.running.slice(REAL.measured)
  const replace = async (count: number): Promise<void> => {
    await sleep(1000 * (REST_S + count / REAL.perS))
    const member = String(oldestFirst.shift())
    if (count % 2 === 0) void cluster.leave(member)
    // A peer's crash takes its host down too.
    else await Promise.all([cluster.kill(member), cluster.disturb?.({ to: member, cut: true })])
    await sleep(1000 * AWAY_S)
    // The next members to go would be poor seeds.
    const seeds = [...cluster.addresses.slice(0, REAL.measured), ...oldestFirst.slice(4)]
    oldestFirst.push(await cluster.join({ seeds: seeds.splice(random() * seeds.length, 1) }))
  }
  const replacing = Array.from({ length: REAL.perS * REAL.lengthS }, (_, count) => replace(count))
  const series: Totals[] = []
  const originMs = performance.now() + 1000 * REST_S
  for (let atS = -REST_S; atS < REAL.windowS; atS = (performance.now() - originMs) / 1000) {
    series.push(await readTotals(started, atS))
    await sleep(1000)
  }
  await Promise.all(replacing)
  return series
}

/** The clusters run at the same time, so that they share the machine's load. */
async function besideReal(subject: string): Promise<void> {
  const { program, protocol } = await openSubject(subject, { changed: SLOW })
  const spec = { program, protocol, nodes: REAL.members, seed: SEED, signal: NEVER }
  await using started = await startCluster({
    ...spec,
    recipe: { network: 'virtual', basePort: undefined },
  })
  if (started.formation.kind !== 'converged') console.log(started.formation.problem.message)
  const options = {
    implementation: subject,
    peers: REAL.members - 1,
    scenario: rollout(REAL, REAL.members - REAL.measured),
    probeInterval: SLOW.probeIntervalMs,
    probeTimeout: SLOW.probeTimeoutMs,
    gossipInterval: SLOW.gossipIntervalMs,
    warmup: 1000 * (REAL.settleS + REST_S - 15),
    duration: 1000 * REAL.windowS,
  }
  const [real, ...scripted] = await Promise.all([
    sleep(1000 * REAL.settleS).then(() => rollOutReal(started)),
    ...[0, 1].map((offset) => amongPeers({ ...options, seed: SEED + offset })),
  ])
  if (process.env['SERIES']) console.error(JSON.stringify({ real, peers: scripted[0]?.peers }))
  compareTotals(subject, scripted, real, { keys: ['cpuS', 'sent', 'received'], pace: REAL })
}

/** A simulator counts only what is sent. By symmetry, the cluster's mean is what a member receives. */
async function besideSimulated(subject: string): Promise<void> {
  await using folder = await temporaryFolder()
  const { members, windowS } = SIMULATED
  const shared = { implementation: subject, seed: SEED, out: folder.path }
  const scenario = rollout(SIMULATED)
  // A timeline has no room for the traffic of 1,000 members, so it is read from the simulator.
  const start = mock.method(SimulatorCluster, 'start')
  const series: Totals[] = []
  const observed: Scenario = {
    summary: scenario.summary,
    async run(stage, options) {
      const cluster = await start.mock.calls.at(-1)?.result
      const lasting = new Set(stage.members.slice(0, members / 2).map(hostOf))
      void stage.wait(1000 * REST_S).then(() => scenario.run(stage, options))
      for (let atS = -REST_S; atS <= windowS; atS++, await stage.wait(1000)) {
        const all = (await cluster?.traffic()) ?? []
        const ofLasting = all.filter(({ member }) => lasting.has(hostOf(member)))
        const [sent, received] = [bytesOf(ofLasting) / lasting.size, bytesOf(all) / members]
        const datagrams = bytesOf(ofLasting, ['udp']) / lasting.size
        series.push({ atS, cpuS: 0, sent, received, datagrams })
        if (atS % 10 === 0) console.error(`simulated until ${atS} s of ${windowS} s`)
      }
    },
  }
  const duration = 1000 * windowS
  const [scripted] = await Promise.all([
    amongPeers({ ...shared, scenario, peers: members - 1, duration }),
    simulate({ ...shared, scenario: observed, nodes: members, duration, runs: 1 }),
  ])
  if (process.env['SERIES']) console.error(JSON.stringify({ real: series, peers: scripted.peers }))
  compareTotals(subject, [scripted], series, { keys: ['sent', 'received'], pace: SIMULATED })
}

/** A rollout of two seconds reports the pace. Only the slower of the two that follow may get the mark of success. */
async function pace(subject: string): Promise<void> {
  const options = { implementation: subject, peers: Number(values.peers), scenario: 'churn' }
  const first = await amongPeers({ ...options, every: 500, awayFor: 0, duration: 2000, warmup: 0 })
  const perS = Number(first.peers?.capacityPerSecond)
  const check = async (factor: number): Promise<void> => {
    const every = Math.round(1000 / (factor * perS))
    const lengthS = Number(values.seconds)
    // Without a duration, churn lasts 30 s and the run waits for rest.
    const scenario =
      lengthS === 30 ? { every } : { scenario: rollout({ perS: factor * perS, lengthS }) }
    const { peers, decision } = await amongPeers({ ...options, ...scenario })
    const queuedS = peers?.samples.find(({ atS }) => atS >= lengthS)?.queuedS
    const isRight = (decision?.mark === 'good') === factor < 1
    const detail = `${decision?.mark}, ${queuedS?.toFixed(1)} s queued after ${lengthS} s, backlog ${peers?.backlogS?.toFixed(0)} s`
    const title = `${subject} among ${options.peers} at ${factor} × ${perS.toFixed(2)} a second`
    report(
      title,
      isRight ? Number(peers?.gossipLoad) : Number.NaN,
      0.95 * factor,
      1.05 * factor,
      detail,
    )
    console.error(peers?.gossipLoad, decision?.sentence)
  }
  await Promise.all([check(0.8), check(1.2)])
}

async function length(subject: string): Promise<void> {
  const costOf = async (lengthS: number): Promise<number> => {
    const scenario = rollout({ perS: 15, lengthS })
    const cost = memberCost(await amongPeers({ implementation: subject, peers: 3000, scenario }))
    return cost?.isUnfinished ? Number.NaN : Number(cost?.cpuSPerReplaced)
  }
  const [short, long] = await Promise.all([costOf(15), costOf(60)])
  const detail = `${(1000 * short).toFixed(2)} ms against ${(1000 * long).toFixed(2)} ms`
  report(`${subject} 15 s against 60 s`, short / long, 0.8, 1.25, detail)
}

const [mode = 'real', ...subjects] = positionals
const measure = { real: besideReal, simulated: besideSimulated, pace, length }[mode]
if (measure === undefined)
  throw new Error(`unknown mode ${mode}: use real, simulated, pace or length`)
for (const subject of subjects.length > 0 ? subjects : ['memberlist']) await measure(subject)
