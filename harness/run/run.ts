/** One run from start to record: checks the options, starts the cluster, measures it and stores the result. */

import { join } from 'node:path'
import { flawOf } from '../../analysis/judgement/flaws/assess-run.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { formationError } from '../cluster/formation.ts'
import { Hosts } from '../cluster/hosts/hosts.ts'
import { HostsSampler } from '../cluster/hosts/hosts-sampler.ts'
import { singleCpuWarning } from '../cluster/hosts/single-cpu.ts'
import { OUTPUT_FILE } from '../cluster/processes/member-output.ts'
import { startSimulation } from '../cluster/simulation/start-simulation.ts'
import { type ClusterSpec, startCluster } from '../cluster/start-cluster.ts'
import type { Receiver } from '../cluster/telemetry/receiver.ts'
import { usesReceiver } from '../cluster/telemetry/routing.ts'
import { SpanExporter } from '../cluster/telemetry/span-exporter.ts'
import { deprioritizeBystanders } from '../machine/bystanders.ts'
import { stopYoungGenerationGrowth } from '../machine/collect-garbage.ts'
import { readEnvironment } from '../machine/environment.ts'
import { interrupted } from '../machine/errors.ts'
import { ProcessSampler, readTicksPerSecond } from '../machine/process-sampler.ts'
import { onlyOnce } from '../machine/wait.ts'
import { ChartRenderers } from '../records/chart-renderers.ts'
import { newRunId } from '../records/store/run-id.ts'
import { abandonRun, createRun, type RunFolders } from '../records/store/store.ts'
import { RunBareRtt } from './bare-rtt/run-bare-rtt.ts'
import { Journal } from './journal/journal.ts'
import { MeasuredRun, type MeasuredRunParts } from './measured-run.ts'
import type { RunMonitor } from './pool/run-monitor.ts'
import { hasQuietWarmUp } from './quiet-warm-up.ts'
import { budgetNote, CaptureBudget } from './recording/capture-budget.ts'
import { concludeSource } from './recording/cycle-source.ts'
import { keepRun } from './recording/keep-run.ts'
import { openCaptures, type RunCaptures } from './recording/run-captures.ts'
import { refuseUndecidable } from './refuse-undecidable.ts'
import { type RunObserver, type RunOptions, TRACES_BYTES_MAX } from './run-options.ts'
import { RunPhases } from './run-phases.ts'
import { type PlannedScenario, plannedScenario } from './scenarios/planned-scenario.ts'

/** Runs of at least this length limit the harness's heap growth. Shorter ones prefer fewer garbage collections. */
const LONG_MS = 10 * 60_000
/** Parallel runs sample only for memory, which changes slowly. */
const PARALLEL_SAMPLE_MS = 5000
/** Enough reports to follow a run's progress. A report of many cycles would be a burst of work. */
const REPORTS = { perRun: 20, intervalMsMin: 5000, intervalMsMax: 15_000, cyclesMax: 15 }

/** Runs `options.scenario` and leaves the record and its report on disk, even if it throws because no cluster formed. */
export async function recordRun(
  options: RunOptions,
  observer: RunObserver,
  monitor?: RunMonitor,
): Promise<RunRecord> {
  const scenario = await plannedScenario(options)
  if (scenario.world !== 'simulated' && options.durationMs >= LONG_MS) stopYoungGenerationGrowth()
  refuseUndecidable(options, scenario, observer.spectator !== undefined)
  const startedAt = new Date()
  const id = options.name ?? newRunId(scenario.name, options.nodes, startedAt)
  const folders = await createRun(id, options.resultsDir, options.tracesDir)
  const run = new MeasuredRun(options, monitor)
  let recorded: RunRecord
  try {
    recorded = await measureAndStore(run, { options, observer, scenario, folders, startedAt })
  } catch (error) {
    await abandonRun(folders)
    if (!options.signal.aborted || run.measurement.beganAtNs !== undefined) throw error
    throw interrupted('interrupted before anything was measured', error)
  }
  const failure = flawOf(recorded, 'not-formed')
  if (failure === undefined) return recorded
  const files = `The record is in ${folders.results}, and the members' output in ${join(folders.traces, OUTPUT_FILE)}`
  throw formationError({ message: failure.detail, advice: failure.advice }, files)
}

type RunPlan = {
  readonly options: RunOptions
  readonly observer: RunObserver
  readonly scenario: PlannedScenario
  readonly folders: RunFolders
  readonly startedAt: Date
}

async function measureAndStore(run: MeasuredRun, plan: RunPlan): Promise<RunRecord> {
  const { options, folders, startedAt } = plan
  const { measurement, monitor } = run
  const isParallel = monitor?.isParallel === true
  const state = () => run.state(options.nodes)
  const isQuiet = plan.scenario.world !== 'simulated' && hasQuietWarmUp(options)
  const firstPhase = options.bareRtt && !isQuiet ? 'bare-rtt' : 'starting'
  using phases = new RunPhases(plan.observer, state, firstPhase)
  const [machine, ticksPerSecond] = await (isParallel ? readMachineOnce() : readMachine())
  const { commit } = options.program
  await using hosts = await openHosts(run, plan)
  const diskNote = budgetNote(options)
  if (diskNote !== undefined) plan.observer.note(diskNote)
  const sampler =
    hosts === undefined
      ? new ProcessSampler(
          () => run.pids,
          ticksPerSecond,
          isParallel ? PARALLEL_SAMPLE_MS : undefined,
        )
      : new HostsSampler(hosts)
  await using runBareRtt = new RunBareRtt(
    options,
    phases,
    (text) => plan.observer.note(text),
    hosts?.ends,
  )
  const environment = hosts?.all[0]?.introduction.environment ?? machine
  const outcome = await withLowPriority(isParallel || options.updates !== undefined, async () => {
    // An experiment repeats a trial that was cut short, so only single runs need a journal.
    await using _journal = monitor
      ? undefined
      : new Journal(run, sampler, { ...plan, environment, commit })
    if (isQuiet) runBareRtt.prepare()
    else await runBareRtt.measureBefore()
    phases.enter('starting')
    const measured = await measure(run, plan, {
      phases,
      sampler,
      hosts,
      ...(isQuiet && { duringWarmUp: () => runBareRtt.measureInWarmUp() }),
    })
    await runBareRtt.measureAfter()
    return measured
  })
  phases.enter('recording')
  await using renderers = new ChartRenderers()
  // They load their libraries while the record is built.
  if (options.report !== false) renderers.prepare()
  const { warnings, unaccounted } = run
  return await keepRun(folders, {
    id: folders.id,
    startedAt,
    options,
    scenario: plan.scenario,
    environment,
    commit,
    measurement,
    sampler,
    warnings,
    unaccounted,
    ...outcome,
    bareRtt: runBareRtt.record,
    hosts: hosts?.recorded(outcome.addresses, (atNs) => measurement.secondsAt(atNs)) ?? null,
    faults: run.faults(),
    forwarding: run.forwarding,
    pooled: monitor?.finish(),
    renderers,
    async onStored(record) {
      phases[Symbol.dispose]()
      await plan.observer.stored?.(record)
    },
  })
}

/** Undefined if the members run on this machine. */
async function openHosts(
  run: MeasuredRun,
  { options, observer }: RunPlan,
): Promise<Hosts | undefined> {
  if (options.hosts === undefined) return undefined
  observer.note('Connecting to the hosts.')
  const hosts = await Hosts.open(options.hosts, options.basePort, options.signal)
  const warning = singleCpuWarning(hosts.all)
  if (warning !== undefined) {
    run.warnings.push(warning)
    observer.note(`Warning: ${warning.message}. ${warning.advice}`)
  }
  return hosts
}

function readMachine() {
  return Promise.all([readEnvironment(), readTicksPerSecond()])
}

/** Reading the machine's details starts several programs, which would cost more than a small cluster does. */
const readMachineOnce = onlyOnce(readMachine)

/**
 * Lowers this process's priority during `measure`, so that it does not delay the members and inflate their RTTs.
 * Parallel runs need prompt timestamps instead, and runs with updates must publish on time, so they keep the priority.
 */
async function withLowPriority<T>(mustBePrompt: boolean, measure: () => Promise<T>): Promise<T> {
  using _bystanders = mustBePrompt ? undefined : deprioritizeBystanders()
  return await measure()
}

type RunServices = Pick<MeasuredRunParts, 'phases' | 'sampler' | 'hosts' | 'duringWarmUp'>

/** Starts the cluster and measures it. When this returns, the members are gone and all raw data is on disk. */
async function measure(run: MeasuredRun, plan: RunPlan, services: RunServices) {
  const { options, folders, scenario, observer } = plan
  const hasSpans = options.spans || options.spansOfPackets === true
  // A run that its scenario ends has no planned length.
  const plannedMs = scenario.endsRun ? undefined : options.warmupMs + options.durationMs
  const budget = new CaptureBudget(options.tracesBytesMax ?? TRACES_BYTES_MAX, plannedMs)
  await using captures = await openCaptures(folders, hasSpans && usesReceiver(process.env), budget)
  const { receiver, spansPath } = captures
  const exporter =
    options.spansOfPackets || (options.spans && options.updates)
      ? new SpanExporter(options.program.name, { ...process.env, ...receiver?.environment() })
      : undefined
  const spec = clusterSpec(run, plan, services, { receiver, exporter })
  const parts = { ...services, id: folders.id, options, scenario, captures, observer, exporter }
  const measured = await withCaptures(captures, run, async () => {
    if (scenario.world === 'simulated') {
      await using cluster = await startSimulation(options, run.observe(parts))
      return await run.measure(cluster, parts)
    }
    await using started = await startCluster(spec, run.observe(parts))
    const result = await run.measureIfFormed(started, parts)
    const source = concludeSource(run, started.packetObserver, spec.program)
    const problem = await exporter?.end()
    if (problem !== undefined) {
      const message = `spans were lost: ${problem}`
      run.warnings.push({ code: 'spans-lost', message, advice: null })
    }
    return { ...result, ...source }
  })
  const { spansReceived = 0, unauthorizedRequests = 0 } = receiver ?? {}
  const capturesLeftOut = budget.leftOutShare
  return { ...measured, spansPath, spansReceived, unauthorizedRequests, capturesLeftOut }
}

function clusterSpec(
  run: MeasuredRun,
  { options, folders, scenario }: RunPlan,
  { hosts }: RunServices,
  { receiver, exporter }: { receiver: Receiver | undefined; exporter: SpanExporter | undefined },
): ClusterSpec {
  const { rttSource, commit, isSoleAgent } = options.program
  return {
    ...options,
    // Older builds of our agent support neither a key nor a report interval, so no side of a comparison uses them.
    ...(isSoleAgent
      ? { reportMs: reportIntervalMs(options), startsWithSeed: true }
      : { key: false }),
    name: folders.id,
    signal: run.stop,
    hosts,
    isVirtual: scenario.world === 'virtual-network',
    forwarding: scenario.forwarding,
    // The random case judges only what members report, and decoding their packets is costly under its load.
    packets:
      options.features && !options.packets
        ? undefined
        : {
            path: options.packets ? join(folders.traces, 'packets.pcapng') : undefined,
            exporter: options.spansOfPackets ? exporter : undefined,
            // A parallel run records no RTT, so it needs neither cycle inference nor a common RTT source.
            ...(run.monitor?.isParallel ? { infers: false } : { bestSource: rttSource }),
            // Inference would analyze every packet of the load, which costs more than tracking the updates does.
            ...(options.updates && { infers: false }),
          },
    environment: async (reach) => ({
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

/** Runs `work`, then closes the raw captures. After a write error, the measurements so far are kept with a warning. */
async function withCaptures<T>(
  captures: RunCaptures,
  run: MeasuredRun,
  work: () => Promise<T>,
): Promise<T> {
  const [outcome] = await Promise.allSettled([work()])
  await captures[Symbol.asyncDispose]()
  const failure = captures.failure()
  // A write failure is the likely cause of any other error.
  if (outcome.status === 'rejected') throw failure ?? outcome.reason
  if (failure === undefined) return outcome.value
  if (run.measurement.durationS === 0) throw failure
  const { message, suggestion = null } = failure
  run.warnings.push({ code: 'captures-cut-off', message, advice: suggestion })
  return outcome.value
}

/** Local members inherit these variables, but members on other hosts do not. */
function telemetrySettings(environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const variables = Object.entries(environment).filter(([name]) => name.startsWith('OTEL_'))
  return Object.fromEntries(variables) as Readonly<Record<string, string>>
}
