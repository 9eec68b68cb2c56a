/**
 * Whether scripted peers are faithful and cheap. It prints the tables of docs/evidence/models.md, and fails if a target
 * is missed.
 *
 *     node test/benchmarks/peers.ts real [SUBJECT...]        a member among 63 peers, and among 63 real members
 *     node test/benchmarks/peers.ts simulated [SUBJECT...]   a member among 999 peers, and in a simulated cluster of 1,000
 *     node test/benchmarks/peers.ts cost [SUBJECT...]        what 10,000 peers cost
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { seededRandom } from '../../agent/runtime/random.ts'
import { hostOf } from '../../analysis/readers/packets/address.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { MemberTraffic } from '../../analysis/records/traffic.ts'
import { type StartedCluster, startCluster } from '../../harness/cluster/start-cluster.ts'
import { run, simulate } from '../../harness/library/api.ts'
import { temporaryFolder } from '../../harness/machine/files/temporary-folder.ts'
import { readTreeUsage } from '../../harness/machine/process-sampler.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { peersPlan } from '../../harness/peers/peers-plan.ts'
import type { Scenario } from '../../harness/run/scenarios/scenario.ts'
import { openSubject } from '../../harness/subjects/subject.ts'

/** A multiple of the time between state syncs, which are a large part of the bytes at rest. */
const PHASE_MS = 1000 * Number(process.env['PHASE_S'] ?? 60)
const SEED = Number(process.env['SEED'] ?? 1)
const SETTLE_MS = 15_000
/** The defaults of the churn scenario. */
const [EVERY_MS, AWAY_MS] = [3000, 5000]
const MEMBERS = 64
/** The real members that are measured, and so never replaced. */
const MEASURED = 32
/** A cluster with peers has one member to measure, so several run at once. */
const SCRIPTED_CLUSTERS = 3
const COLUMNS = ['packets sent', 'bytes sent', 'packets received', 'bytes received', 'CPU µs']
const TOLERANCES = [0.2, 0.2, 0.2, 0.2, 0.3]

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}

function printRatios(
  title: string,
  scripted: readonly number[],
  reference: readonly number[],
): void {
  const cells = reference.map((expected, column) => {
    const ratio = Number(scripted[column]) / expected
    const isMet = Math.abs(ratio - 1) <= Number(TOLERANCES[column])
    if (!isMet) process.exitCode = 1
    return `${COLUMNS[column]} ${ratio.toFixed(2)}${isMet ? '' : ' ✗'} of ${expected.toFixed(1)}/s`
  })
  console.log(`${title}: ${cells.join(', ')}`)
}

/** The mean totals of the measured members, in the order of `COLUMNS`. */
async function totalsOf({ cluster, network }: StartedCluster): Promise<number[]> {
  const slots = cluster.slots.slice(0, MEASURED)
  const hosts = slots.map(({ address }) => hostOf(address))
  const volumes = (traffic: readonly MemberTraffic[] = []): number[] => {
    const measured = traffic.filter(({ member }) => hosts.includes(member))
    return (['packets', 'bytes'] as const).map((unit) =>
      mean(measured.map(({ udp, tcp }) => udp[unit] + tcp[unit])),
    )
  }
  const { cpuS } = readTreeUsage(slots.map(({ process }) => process.pid))
  return [
    ...volumes(await network?.traffic()),
    ...volumes(await network?.received()),
    (1e6 * cpuS) / slots.length,
  ]
}

/** Members leave and crash in turn. A new one replaces each, and joins through a random member. */
async function churn({ cluster }: StartedCluster): Promise<void> {
  const { peers } = cluster
  const random = seededRandom(SEED, 0)
  const replace = async (count: number): Promise<void> => {
    await sleep(count * EVERY_MS)
    const how = count % 2 === 0 ? 'leave' : 'crash'
    if (peers) peers.stop(how, String(peers.running[0]))
    else void cluster[how === 'leave' ? how : 'kill'](String(cluster.running[MEASURED]))
    await sleep(AWAY_MS)
    const { running } = cluster
    // The next member to go would be a poor seed.
    const seeds = running.toSpliced(MEASURED, 1).splice(random() * (running.length - 1), 1)
    await (peers ? peers.join() : cluster.join({ seeds }))
  }
  const length = Math.floor((PHASE_MS - AWAY_MS) / EVERY_MS)
  await Promise.all(Array.from({ length }, (_, count) => replace(count)))
}

/** All clusters run at the same time, so that they share the machine's load. */
async function besideReal(subject: string): Promise<void> {
  const { program, protocol } = await openSubject(subject)
  await using clusters = new AsyncDisposableStack()
  const start = async (
    size: { nodes: number; peers?: number },
    seed: number,
  ): Promise<StartedCluster> => {
    const environment = async () => ({ SWIMBENCH_COLD: '1' })
    const spec = {
      ...size,
      program,
      protocol,
      seed,
      environment,
      recipe: { network: 'virtual', basePort: undefined },
      signal: NEVER,
    }
    const started = clusters.use(await startCluster({ ...spec, peers: peersPlan(size.peers) }))
    if (started.formation.kind !== 'converged') console.log(started.formation.problem.message)
    return started
  }
  // They start together, because a runtime's background work depends on the age of its process.
  const sizes = [
    { nodes: MEMBERS },
    ...Array(SCRIPTED_CLUSTERS).fill({ nodes: 1, peers: MEMBERS - 1 }),
  ]
  const all = await Promise.all(sizes.map((size, index) => start(size, SEED + index)))
  await sleep(SETTLE_MS)
  for (const phase of ['at rest', 'in churn']) {
    const ratesOf = async (started: StartedCluster): Promise<number[]> => {
      const before = await totalsOf(started)
      const [after] = await Promise.all([
        sleep(PHASE_MS).then(() => totalsOf(started)),
        phase === 'in churn' && churn(started),
      ])
      return after.map((total, column) => (1000 * (total - Number(before[column]))) / PHASE_MS)
    }
    const [real = [], ...scripted] = await Promise.all(all.map(ratesOf))
    const means = real.map((_, column) => mean(scripted.map((rates) => Number(rates[column]))))
    printRatios(`${subject} ${phase}`, means, real)
  }
}

/** The same work as `churn`, for a simulator or for peers. */
const rollout: Scenario = {
  summary: 'Replaces a member every three seconds.',
  async run(stage) {
    const oldest = stage.members.slice(0, Math.floor((PHASE_MS - AWAY_MS) / EVERY_MS))
    const replace = async (member: string, count: number): Promise<void> => {
      await stage.wait(count * EVERY_MS)
      void (count % 2 === 0 ? stage.leave(member) : stage.crash(member))
      await stage.wait(AWAY_MS)
      await stage.join({ seeds: stage.pick(stage.members, 1) })
    }
    await Promise.all(oldest.map(replace))
  },
}

/** Simulators count only what is sent: that of our agent in messages, and the others in IP packets. */
function sentIn({ messages, traffic, implementation }: RunRecord): number[] {
  return implementation.name === 'swimbench'
    ? [Number(messages?.sentPerMemberPerSecond), Number(messages?.bytesPerMemberPerSecond)]
    : [Number(traffic?.packetsPerMemberPerSecond), Number(traffic?.bytesPerMemberPerSecond)]
}

async function besideSimulated(subject: string): Promise<void> {
  await using folder = await temporaryFolder()
  // At this size memberlist syncs every six intervals, and a simulated member has no sync before the sixth.
  const timing = subject.startsWith('memberlist') && { antiEntropy: 5000, warmup: 5000 }
  const shared = {
    implementation: subject,
    ...timing,
    duration: PHASE_MS,
    seed: SEED,
    out: folder.path,
  }
  const phases = Object.entries({ 'at rest': 'steady', 'in churn': rollout })
  const scripted = await Promise.all(
    phases.map(([, scenario]) => run({ ...shared, scenario, peers: 999 })),
  )
  for (const [index, [phase, scenario]] of phases.entries()) {
    const simulated = await simulate({ ...shared, scenario, nodes: 1000, runs: 1 })
    printRatios(`${subject} ${phase}`, sentIn(scripted[index] as RunRecord), sentIn(simulated))
  }
}

async function cost(subject: string): Promise<void> {
  await using folder = await temporaryFolder()
  await openSubject(subject)
  const startedMs = performance.now()
  const { peers, durationS } = await run({
    implementation: subject,
    peers: 10_000,
    duration: 10_000,
    out: folder.path,
  })
  const wallS = (performance.now() - startedMs) / 1000
  const [cores, megabytes] = [
    Number(peers?.script?.cpuS) / durationS,
    Number(peers?.script?.rssBytes) / 1e6,
  ]
  console.log(
    `${subject}: ${peers?.known} known, ${cores.toFixed(3)} cores, ${megabytes.toFixed(0)} MB, ${wallS.toFixed(1)} s for the run`,
  )
  if (!(peers?.known === 10_000 && cores <= 0.25 && megabytes <= 300 && wallS <= 30))
    process.exitCode = 1
}

const [mode = 'real', ...subjects] = process.argv.slice(2)
const measure = { real: besideReal, simulated: besideSimulated, cost }[mode]
if (measure === undefined) throw new Error(`unknown mode ${mode}: use real, simulated or cost`)
for (const subject of subjects.length > 0 ? subjects : ['memberlist', 'swimbench'])
  await measure(subject)
