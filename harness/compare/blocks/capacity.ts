/** How much the machine can carry beside the clusters of a trial run, without changing their timings. */
import { availableParallelism } from 'node:os'
import { sum } from 'simple-statistics'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { findCpuQuota, usableCores } from '../../machine/cpu-quota.ts'
import { readAvailableBytes } from '../../machine/memory/limits.ts'
import { readText } from '../../machine/process-info.ts'
import { type BlockRunOptions, startsSlowly } from '../../measurements/block-run-options.ts'
import type { Sides } from './block-trials.ts'
import { coresOf, type WarmUpResult } from './warm-up.ts'

/** Options with the trial run that was made with them. */
export type TestedOptions = WarmUpResult & Pick<Sides, 'runOptions'>

/**
 * The largest share of all cores that two simultaneous clusters may use. Busier clusters would take CPU from each
 * other.
 */
const DUET_CPU_SHARE_MAX = 0.25
/**
 * Shielded members do not wait for background threads or the harness, so a few blocks may use more. With eight such blocks, the
 * clusters that have formed leave too little CPU for starting the others. A library's collector keeps its priority, so that four
 * blocks of memberlist have twice the slow probes of two.
 */
const SHIELDED = { cpuShare: 0.5, blocksAtOnce: { agent: 4, library: 2, other: 1 } }
/** The numbers of blocks that may overlap, largest first. All their clusters together keep to the CPU shares above. */
const BLOCKS_AT_ONCE = [8, 4, 2]
/** One event loop reads the output of all members. Those that probe slowly give it less to read. */
const MEMBERS_AT_ONCE_MAX = { usual: 64, slow: 128 }
/** At fewer probes a second, even 16 members have no p99 after ten seconds. */
const SLOW_PROBES_PER_S = 2.3
/** A member that sends no more than this is light, whatever its packets are. */
const FEW_PACKETS_PER_S = 20
/** The untimed trials have two clusters of each side, and a Go program two more. */
const UNTIMED_BLOCKS = 4
/** Probes at a fixed interval need about 3 ms each. Otherwise the jitter of the members' starts makes some coincide for a whole run. */
const FIXED_PROBES_PER_S_MAX = 340
/** What the two processes of the background traffic use together. */
const TRAFFIC_CORES = 0.1
const MEMORY_SHARE_MAX = 0.5
/** Beside other work that keeps all cores this busy, the harness gets too little CPU time to sample many clusters. */
const FULL_MACHINE = { cpuShare: 0.9, blocksAtOnce: 2 }

/** Whether more can run beside a duet. Under updates or among scripted peers, the harness itself would become the limit. */
function hasCpuToSpare(tested: TestedOptions): boolean {
  const { runOptions, records, warmUps } = tested
  // Without the check for a CPU shortage, nothing would show that the machine carries more.
  const hadCpu = records.every(({ cpuDelay }) => cpuDelay?.isShort === false)
  return isIdleDuet(runOptions) && warmUps.length === 0 && (hadCpu || wasShielded(tested))
}

export function isIdleDuet({ isDuet, updates, peers }: BlockRunOptions): boolean {
  return isDuet === true && updates === undefined && peers === undefined
}

/** The trial run had no background traffic, so it cannot show that the traffic would use up a small CPU quota. */
export function hasRoomForTraffic(tested: TestedOptions): boolean {
  const coresMax = DUET_CPU_SHARE_MAX * usableCores(findCpuQuota(readText))
  return hasCpuToSpare(tested) && coresOf(tested.records) + TRAFFIC_CORES <= coresMax
}

/**
 * Idle members mostly sleep, so further blocks can measure in the same time. Each has its own processes, and so remains one
 * observation.
 */
export function blocksAtOnceFor(sides: Sides, tested: TestedOptions): number {
  const membersMax = MEMBERS_AT_ONCE_MAX[probesSlowly(tested) ? 'slow' : 'usual']
  const byMembers = membersMax / (tested.records.length * tested.runOptions.nodes)
  const most = Math.min(blocksCarried(sides, tested), byMembers)
  return BLOCKS_AT_ONCE.find((count) => count <= most) ?? 1
}

/** Whether the clusters of the untimed trials can idle beside this many timed blocks, as further blocks could. */
export function hasRoomForUntimed(sides: Sides, tested: TestedOptions, blocks: number): boolean {
  const isCarried = blocksCarried(sides, tested) >= blocks + UNTIMED_BLOCKS
  return blocks > 1 && probesSlowly(tested) && isCarried
}

export function probesSlowly(tested: TestedOptions): boolean {
  return sampleRateOf(tested) / tested.runOptions.nodes < SLOW_PROBES_PER_S
}

/** The blocks for which there is CPU time, memory, and time between the probes. */
function blocksCarried({ builds }: Sides, tested: TestedOptions): number {
  const { records } = tested
  const { nodes, backgroundTraffic } = tested.runOptions
  const isKnown = records.every(
    ({ cpu, memory }) => cpu.perAgent !== null && memory.rssBytesPerAgent !== null,
  )
  if (!hasCpuToSpare(tested) || !isKnown) return 1
  const bytes = nodes * sum(records.map(({ memory }) => memory.rssBytesPerAgent ?? 0))
  const isShielded = wasShielded(tested)
  const blocksWithin = (share: number) => (share * availableParallelism()) / coresOf(records)
  const withShield = Math.min(
    ...Object.values(builds).map(shieldedBlocksMax),
    blocksWithin(SHIELDED.cpuShare),
  )
  return Math.min(
    Math.max(blocksWithin(DUET_CPU_SHARE_MAX), isShielded ? withShield : 0),
    (MEMORY_SHARE_MAX * readAvailableBytes()) / bytes,
    backgroundTraffic
      ? FIXED_PROBES_PER_S_MAX / (records.length * sampleRateOf(tested))
      : Number.POSITIVE_INFINITY,
    records.some(mayHideFastProbes) || (!isShielded && records.some(isMachineFull))
      ? FULL_MACHINE.blocksAtOnce
      : Number.POSITIVE_INFINITY,
  )
}

/**
 * Members whose RTT is withheld may probe at any rate, and the failed inference costs swimbench itself much CPU time. Few packets
 * rule out both, as when the trial run was shorter than the probe interval.
 */
function mayHideFastProbes({ rttWithheld, traffic }: RunRecord): boolean {
  const packetsPerS = traffic?.packetsPerMemberPerSecond ?? Number.POSITIVE_INFINITY
  return rttWithheld !== undefined && packetsPerS > FEW_PACKETS_PER_S
}

/**
 * The trial run shows the CPU use of warm members. A cold JVM needs several times that, and if its probes then time out, the
 * suspicions keep the machine full. A user's program may be of that kind too.
 */
function shieldedBlocksMax({ program }: Sides['builds']['base']): number {
  const { isOurs, isBuiltIn } = program
  const { agent, library, other } = SHIELDED.blocksAtOnce
  if (isOurs) return agent
  return isBuiltIn && !startsSlowly(program) ? library : other
}

export function wasShielded({ records }: WarmUpResult): boolean {
  return records.length > 0 && records.every(({ measuredUnder }) => measuredUnder.realtime)
}

/** RTT samples per second of the side that has fewer, unless it failed. */
export function sampleRateOf({ records }: WarmUpResult): number {
  const rates = records
    .filter((record) => !useOfRun(record, 'compare').failure)
    .map(({ rtt, durationS }) => (rtt?.count ?? 0) / (durationS || 1))
  return rates.length === 0 ? 0 : Math.min(...rates)
}

export function isTooBusy({ records }: WarmUpResult): boolean {
  return coresOf(records) > DUET_CPU_SHARE_MAX * availableParallelism()
}

function isMachineFull({ machineCpu, durationS }: RunRecord): boolean {
  return (machineCpu?.usedS ?? 0) > FULL_MACHINE.cpuShare * availableParallelism() * durationS
}
