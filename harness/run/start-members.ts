/** Starts the members of a run where its options say: as processes here or on other hosts, or in a simulation. */

import { join } from 'node:path'
import { Hosts } from '../cluster/hosts/hosts.ts'
import { HostsSampler } from '../cluster/hosts/hosts-sampler.ts'
import { singleCpuWarning } from '../cluster/hosts/single-cpu.ts'
import type { CompleteRecipe } from '../cluster/recipe/recipe.ts'
import { type ClusterSpec, startCluster } from '../cluster/start-cluster.ts'
import { stopYoungGenerationGrowth } from '../machine/collect-garbage.ts'
import { temporaryFolder } from '../machine/files/temporary-folder.ts'
import { peersPlan } from '../peers/peers-plan.ts'
import { EVENT_WAIT_MS } from '../subjects/observed-command.ts'
import type { MembersObserver } from './measured-run.ts'
import type { Members } from './recorders/recorder.ts'
import { dividesRoundTrips } from './recorders/round-trips.ts'
import type { RunOptions } from './run-options.ts'
import type { Run } from './run-state.ts'
import { startSimulated } from './simulation/simulate-run.ts'

/** Runs of at least this length limit the harness's heap growth. Shorter ones prefer fewer garbage collections. */
const LONG_MS = 10 * 60_000
/** Enough reports to follow a run's progress. A report of many cycles would be a burst of work. */
const REPORTS = { perRun: 20, intervalMsMin: 5000, intervalMsMax: 15_000, cyclesMax: 15 }
/** The longest report interval that our agent takes. */
const DEFERRED_MS = 60_000
const DEFERRED_EXPORT = {
  OTEL_BSP_SCHEDULE_DELAY: String(DEFERRED_MS),
  OTEL_BSP_MAX_EXPORT_BATCH_SIZE: '2048',
}

/** Undefined if the members run on this machine. */
export async function openHosts(run: Run): Promise<Hosts | undefined> {
  const { options } = run.plan
  if (options.hosts === undefined) return undefined
  run.note('Connecting to the hosts.')
  const hosts = await Hosts.open(options.hosts, options.basePort, options.signal)
  run.hosts = hosts
  run.sampler = new HostsSampler(hosts)
  run.plan.environment = hosts.all[0]?.introduction.environment ?? run.plan.environment
  const warning = singleCpuWarning(hosts.all)
  if (warning !== undefined) {
    run.warnings.push(warning)
    run.note(`Warning: ${warning.message}. ${warning.advice}`)
  }
  return hosts
}

export async function startMembers(run: Run, observer: MembersObserver): Promise<Members> {
  const { recipe } = run.plan.scenario
  if (recipe === undefined) return await startSimulated(run, observer)
  if (run.plan.options.durationMs >= LONG_MS) stopYoungGenerationGrowth()
  const watch: MembersObserver['started'] = (cluster, deadlineMs, network) => {
    // Under the shield only background threads wait for a CPU, which delays no probe.
    const exposedPids = () => (run.hosts || run.shield?.isRaised ? [] : cluster.pids)
    run.plan.monitor?.watch(exposedPids, network?.pids)
    run.plan.observer?.started?.(cluster)
    observer.started?.(cluster, deadlineMs, network)
  }
  const spec = { ...clusterSpec(run, recipe), ...(await withPythonHook(run)) }
  const started = await startCluster(spec, { ...observer, started: watch })
  const { formation, cluster } = started
  if (formation.kind === 'converged')
    run.convergenceS = (formation.atNs - cluster.startedAtNs) / 1e9
  return run.resources.use(started)
}

/** Python is profiled from inside after the timed window, so it has to load the dormant hook at its start. */
async function withPythonHook(run: Run): Promise<Pick<ClusterSpec, 'launch'>> {
  const { program } = run.plan.options
  if (!dividesRoundTrips(run)) return {}
  if (program.isBuiltIn) return { launch: { isTimed: true } }
  const { pythonLaunch } = await import('../profiles/python/hook-launch.ts')
  const { path } = run.resources.use(await temporaryFolder())
  return { launch: { ...(await pythonLaunch(path, program)), isTimed: true } }
}

function clusterSpec(run: Run, recipe: CompleteRecipe): ClusterSpec {
  const { hosts } = run
  const { options, folders, scenario, monitor, trial } = run.plan
  const hasTools = options.launch !== undefined
  const { receiver, exporter } = run.captures ?? {}
  const { rttSource, commit, isSoleAgent } = options.program
  return {
    ...options,
    // Older builds of our agent lack these options, so no side of a comparison uses them.
    ...(isSoleAgent
      ? { reportMs: reportIntervalMs(options), startsWithSeed: true }
      : { key: false, realtime: false }),
    ...(options.defersTelemetry && { reportMs: DEFERRED_MS }),
    ...(options.tool && { launch: {} }),
    keepsCycles: hasTools,
    name: folders.id,
    signal: run.stop,
    hosts,
    trial,
    peers: peersPlan(options.peers),
    recipe,
    forwarding: scenario.forwarding,
    neighbourhood: options.partner?.neighbourhood,
    ...(!scenario.needsMembership && { eventWaitMs: EVENT_WAIT_MS[monitor ? 'full' : 'short'] }),
    // The random case judges only what members report, and decoding their packets is costly under its load.
    packets:
      options.features && !options.packets
        ? undefined
        : {
            path: options.packets ? join(folders.traces, 'packets.pcapng') : undefined,
            exporter: options.spansOfPackets ? exporter : undefined,
            pairs: dividesRoundTrips(run) || (hasTools && !options.updates),
            timedChoice:
              options.probe ?? options.program.adapted?.adapter.probe ?? options.timedChoice,
            isUnwatched: options.partner !== undefined,
            // A parallel run records no RTT, so it needs neither cycle inference nor a common RTT source.
            ...(monitor?.isParallel ? { infers: false } : { bestSource: rttSource }),
            // Inference would analyze every packet of the load, which costs more than tracking the updates does.
            ...(options.updates && { infers: false }),
          },
    environment: async (reach) => ({
      ...(options.defersTelemetry && { ...DEFERRED_EXPORT, ...telemetrySettings(process.env) }),
      ...(hosts && telemetrySettings(process.env)),
      ...(receiver && options.spans && receiver.environment(await reach(receiver.port))),
      ...(commit && { SWIMBENCH_COMMIT: commit.sha }),
      ...((options.warmupMs === 0 || options.isCold) && { SWIMBENCH_COLD: '1' }),
    }),
  }
}

/** Each report wakes an idle agent's telemetry thread, so reports are rare unless the run is short. */
function reportIntervalMs({ warmupMs, durationMs, protocol }: RunOptions): number {
  const longestIntervalMs = Math.min(
    REPORTS.intervalMsMax,
    REPORTS.cyclesMax * protocol.probeIntervalMs,
  )
  const preferredMs = (warmupMs + durationMs) / REPORTS.perRun
  return Math.max(REPORTS.intervalMsMin, Math.min(longestIntervalMs, preferredMs))
}

/** Local members inherit these variables, but members on other hosts do not. */
function telemetrySettings(environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const variables = Object.entries(environment).filter(([name]) => name.startsWith('OTEL_'))
  return Object.fromEntries(variables) as Readonly<Record<string, string>>
}
