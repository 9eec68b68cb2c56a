/**
 * Records what members do during their probes, for analysis/compare/tail/tail-cause.ts. A rare delay is too small a part of an
 * ordinary profile to stand out, and a wait is not in it at all. perf therefore records samples and waits on the probes' clock,
 * and only those between a ping and its ack are kept.
 */
import { median } from 'simple-statistics'
import { GO_WAIT } from '../../../analysis/compare/tail/tail-cause.ts'
import type { Period } from '../../../analysis/profiles/readers/perf-script.ts'
import type { ProbeActivity, TracedProbes } from '../../../analysis/records/explanation.ts'
import type { Tail } from '../../../analysis/records/tail.ts'
import { attachInstrument } from '../../cluster/attach-instrument.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { readThreads } from '../../machine/process-info.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import { waitFor } from '../../machine/wait.ts'
import { perf } from '../../profiles/perf/perf.ts'
import { GoTable } from '../../profiles/symbols/go-table.ts'
import { type StackTable, targetOfAll } from './instruments.ts'
import type { SteadyCluster, TrialMember } from './steady-cluster.ts'

/** The recording ends when each cluster should have had this many additional slow probes. */
const SLOW_WANTED = 12
const DURATION_MS = { min: 3000, max: 25_000 }
const RATE_WINDOW_MS = 4000
const SAMPLES_PER_DELAY = 5
const FREQUENCY_HZ = { min: 499, max: 9973 }
/** For each cluster. That is enough to recognize the waits of idle threads. */
const ORDINARY_PROBES = 40

/** The time of one probe in the threads of one of its members. */
type MemberPeriod = Period & { readonly member: 'peer' | 'prober' }
type ChosenProbes = { count: number; slow: MemberPeriod[][]; ordinary: MemberPeriod[][] }

export async function traceProbes(
  clusters: readonly SteadyCluster[],
  { change, delayS: knownDelayS, limitS }: Tail,
  { table, signal }: { readonly table: StackTable; readonly signal: AbortSignal },
): Promise<Map<SteadyCluster, TracedProbes>> {
  requireAvailable(await perf.availability(thisMachine()))
  const members = clusters.flatMap((cluster) => cluster.members).filter((one) => one.isAlive())
  const target = await targetOfAll(members)
  if (target === undefined) return new Map()
  const durationMs = await timeForMs(SLOW_WANTED / change, clusters)
  await using folder = await temporaryFolder()
  const delayS = knownDelayS ?? limitS
  const wantedHz = Math.max(FREQUENCY_HZ.min, Math.round(SAMPLES_PER_DELAY / delayS))
  const frequencyHz = Math.min(wantedHz, FREQUENCY_HZ.max, perf.frequencyHzMax ?? wantedHz)
  let periods: MemberPeriod[] = []
  const options = {
    frequencyHz,
    folder: folder.path,
    signal,
    discard: signal,
    periods: () => periods,
  }
  // Context switches need a privilege, and some virtual machines have no breakpoints.
  const breakpoints = [goWaitAddresses(members)].filter(({ length }) => length > 0)
  const attempts = [...breakpoints, []].flatMap((waitAddresses) =>
    [true, false].map(
      (isOffCpu) => () => perf.watch(target, { ...options, isOffCpu, waitAddresses }),
    ),
  )
  await using attached = await attachInstrument(target, () => firstPermitted(attempts))

  const fromNs = nowNs()
  await waitFor(durationMs, signal)
  signal.throwIfAborted()
  await Promise.all(clusters.map((cluster) => cluster.report()))
  const chosen = clusters.map((cluster) => ({ cluster, ...chooseProbes(cluster, fromNs, delayS) }))
  periods = chosen.flatMap(({ slow, ordinary }) => [...slow, ...ordinary].flat())

  const { seen } = await attached.detach()
  const profiles = seen.profiles.map((profile) => ({
    activity: profile.kind === 'off-cpu' ? ('waits' as const) : ('works' as const),
    samplesOf: table.add(profile),
  }))
  const activityIn = (probe: readonly MemberPeriod[]): ProbeActivity =>
    probe.flatMap((period) =>
      profiles.flatMap(({ activity, samplesOf }) => {
        const samples = samplesOf.get(periods.indexOf(period) + 1)
        return samples ? [{ member: period.member, activity, samples }] : []
      }),
    )
  return new Map(
    chosen.map(({ cluster, count, slow, ordinary }) => [
      cluster,
      { count, slow: slow.map(activityIn), ordinary: ordinary.map(activityIn) },
    ]),
  )
}

/** How long a cluster needs for this many probes, at the recent rate. */
async function timeForMs(probes: number, clusters: readonly SteadyCluster[]): Promise<number> {
  const fromNs = nowNs() - RATE_WINDOW_MS * 1e6
  await Promise.all(clusters.map((cluster) => cluster.report()))
  const recent = median(clusters.map((cluster) => cluster.probesSince(fromNs).length))
  return Math.min(DURATION_MS.max, Math.max(DURATION_MS.min, (RATE_WINDOW_MS * probes) / recent))
}

async function firstPermitted<T>(attempts: readonly (() => Promise<T>)[]): Promise<T> {
  let refusal: unknown
  for (const attempt of attempts) {
    try {
      return await attempt()
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      refusal = error
    }
  }
  throw refusal
}

/** At most one for each side's program. A position-independent program runs elsewhere, so its goroutines' waits are not seen. */
function goWaitAddresses(members: readonly TrialMember[]): number[] {
  const addresses = members.flatMap(({ pid }) => {
    using elf = ElfFile.open(`/proc/${pid}/exe`)
    return (elf && GoTable.read(elf)?.addressOf(GO_WAIT)) ?? []
  })
  return [...new Set(addresses)]
}

/** perf slows every probe down, so the limit of the timed runs does not apply here. */
function chooseProbes(cluster: SteadyCluster, fromNs: number, delayS: number): ChosenProbes {
  const probes = cluster
    .probesSince(fromNs)
    .flatMap(({ rttS, ...probe }) => (rttS === undefined ? [] : [{ ...probe, rttS }]))
  if (probes.length === 0) return { count: 0, slow: [], ordinary: [] }
  const threadsOf = new Map(
    cluster.members.map((member) => [
      member.address,
      member
        .pids()
        .flatMap(readThreads)
        .map(({ tid }) => tid),
    ]),
  )
  const periodsOf = ({ member, target, sentNs, rttS }: (typeof probes)[number]): MemberPeriod[] => {
    const time = { fromS: sentNs / 1e9, toS: sentNs / 1e9 + rttS }
    return [
      { ...time, member: 'peer', tids: threadsOf.get(target ?? '') ?? [] },
      { ...time, member: 'prober', tids: threadsOf.get(member) ?? [] },
    ]
  }
  const limitS = median(probes.map(({ rttS }) => rttS)) + delayS / 2
  const step = Math.ceil(probes.length / ORDINARY_PROBES)
  return {
    count: probes.length,
    slow: probes.filter(({ rttS }) => rttS >= limitS).map(periodsOf),
    ordinary: probes
      .filter(({ rttS }, index) => rttS < limitS && index % step === 0)
      .map(periodsOf),
  }
}
