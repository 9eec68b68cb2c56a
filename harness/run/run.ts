/** One run from start to record: everything is checked and opened, measured, and written down. */

import { join } from 'node:path'
import { NOT_FORMED } from '../../analysis/metrics/record-warnings.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { Hosts } from '../cluster/hosts/hosts.ts'
import { HostsSampler } from '../cluster/hosts/hosts-sampler.ts'
import { singleCpuWarning } from '../cluster/hosts/single-cpu.ts'
import { loopback, virtualHosts } from '../cluster/members/place.ts'
import { LiveObserver } from '../cluster/packets/live-observer.ts'
import { makeKeyFile } from '../cluster/processes/key-file.ts'
import { usesReceiver } from '../cluster/telemetry/routing.ts'
import { SpanExporter } from '../cluster/telemetry/span-exporter.ts'
import { bystandersStandBack } from '../machine/bystanders.ts'
import { staySmall } from '../machine/collect-garbage.ts'
import { readCommit } from '../machine/commit.ts'
import { readEnvironment } from '../machine/environment.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { reserveDefaultPorts } from '../machine/ports.ts'
import { type CostSampler, ProcessSampler, readTicksPerSecond } from '../machine/process-sampler.ts'
import type { SeenPacket } from '../network/packet-reader.ts'
import { VirtualNetwork } from '../network/virtual-network.ts'
import { newRunId } from '../records/store/run-id.ts'
import { abandonRun, createRun, type RunFolders } from '../records/store/store.ts'
import { ownAgent } from '../subjects/own-agent.ts'
import { RunBareRtt } from './bare-rtt/run-bare-rtt.ts'
import { Journal } from './journal/journal.ts'
import { MeasuredRun } from './measured-run.ts'
import { ofProcesses, simulated } from './open-cluster.ts'
import type { RunMonitor } from './pool/run-monitor.ts'
import { CaptureRoom, roomNote } from './recording/capture-room.ts'
import { concludeSource } from './recording/cycle-source.ts'
import { keepRun } from './recording/keep-run.ts'
import { RunCaptures } from './recording/run-captures.ts'
import { refuseUndecidable } from './refuse-undecidable.ts'
import type { RunObserver, RunOptions } from './run-options.ts'
import { RunPhases } from './run-phases.ts'
import { type PlannedScenario, plannedScenario } from './scenarios/planned-scenario.ts'

/** Shorter ones end before memory matters, and are to have as few collections as possible. */
const LONG_MS = 10 * 60_000
/** Parallel runs sample only for memory, which changes slowly. */
const PARALLEL_SAMPLE_MS = 5000

/** Runs `options.scenario` and leaves the record and its report on disk, even if it throws because no cluster formed. */
export async function recordRun(
  options: RunOptions,
  observer: RunObserver,
  monitor?: RunMonitor,
): Promise<RunRecord> {
  const scenario = await plannedScenario(options)
  if (scenario.world !== 'simulated' && options.durationMs >= LONG_MS) staySmall()
  refuseUndecidable(options, scenario, observer.spectator !== undefined)
  const startedAt = new Date()
  const what = { scenario: scenario.name, nodes: options.nodes }
  const id = options.name ?? newRunId(what, startedAt, Math.random)
  const folders = await createRun(id, options.resultsDir, options.tracesDir)
  const run = new MeasuredRun(options, monitor)
  let recorded: RunRecord
  try {
    recorded = await record(run, { options, observer, scenario, folders, startedAt })
  } catch (error) {
    await abandonRun(folders)
    if (!options.signal.aborted || run.measurement.beganAtNs !== undefined) throw error
    throw interrupted('interrupted before anything was measured', error)
  }
  const failure = recorded.warnings.find(({ code }) => code === NOT_FORMED)
  if (failure === undefined) return recorded
  const files = `The record is in ${folders.results}, and the members' output in ${join(folders.traces, 'events.jsonl')}`
  throw new UserError(failure.message, { suggestion: `${failure.advice ?? ''} ${files}`.trim() })
}

type RunPlan = {
  readonly options: RunOptions
  readonly observer: RunObserver
  readonly scenario: PlannedScenario
  readonly folders: RunFolders
  readonly startedAt: Date
}

async function record(run: MeasuredRun, plan: RunPlan): Promise<RunRecord> {
  const { options, folders, startedAt } = plan
  const { measurement, monitor } = run
  const isParallel = monitor?.isParallel === true
  const state = () => run.state(options.nodes)
  using phases = new RunPhases(plan.observer, state, options.bareRtt ? 'bare-rtt' : 'starting')
  const [[machine, ticksPerSecond], commit] = await Promise.all([
    isParallel ? readMachineOnce() : readMachine(),
    options.program === undefined ? readCommit() : options.program.commit,
  ])
  const { hosts: choice, basePort, signal } = options
  if (choice !== undefined) plan.observer.note('Connecting to the hosts.')
  await using hosts = choice && (await Hosts.open(choice, basePort, signal))
  const singleCpu = singleCpuWarning(hosts?.all ?? [])
  if (singleCpu !== undefined) {
    run.warnings.push(singleCpu)
    plan.observer.note(`Warning: ${singleCpu.message}. ${singleCpu.advice}`)
  }
  const ofRoom = roomNote(options)
  if (ofRoom !== undefined) plan.observer.note(ofRoom)
  const sampler =
    hosts === undefined
      ? new ProcessSampler(
          () => run.pids,
          ticksPerSecond,
          isParallel ? PARALLEL_SAMPLE_MS : undefined,
        )
      : new HostsSampler(hosts)
  const runBareRtt = new RunBareRtt(
    options,
    phases,
    (text) => plan.observer.note(text),
    hosts?.ends,
  )
  const environment = hosts?.all[0]?.introduction.environment ?? machine
  const told = await undisturbed(isParallel, async () => {
    // An experiment repeats a trial that was cut short, so only single runs need a journal.
    await using _journal = monitor
      ? undefined
      : new Journal(run, sampler, { ...plan, environment, commit })
    await runBareRtt.measureBefore()
    phases.enter('starting')
    const measured = await measure(run, plan, { phases, sampler, commit, hosts })
    await runBareRtt.measureAfter()
    return measured
  })
  phases.enter('recording')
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
    ...told,
    bareRtt: runBareRtt.record,
    hosts: hosts?.recorded(told.addresses, (atNs) => measurement.secondsAt(atNs)) ?? null,
    faults: run.faults(),
    pooled: monitor?.finish(),
  })
}

function readMachine() {
  return Promise.all([readEnvironment(), readTicksPerSecond()])
}

let sharedMachine: ReturnType<typeof readMachine> | undefined

/** Reading it starts several programs, which would cost more than a small cluster does. */
function readMachineOnce() {
  sharedMachine ??= readMachine()
  return sharedMachine
}

/** Lowering this process's priority protects RTTs. Parallel runs have none, and need prompt timestamps instead. */
async function undisturbed<T>(isParallel: boolean, measure: () => Promise<T>): Promise<T> {
  using _bystanders = isParallel ? undefined : bystandersStandBack()
  return await measure()
}

type Instruments = {
  readonly phases: RunPhases
  readonly sampler: CostSampler
  /** Where members run, if not on this machine. */
  readonly hosts: Hosts | undefined
  readonly commit: RunRecord['commit']
}

/** Measures with everything open that measuring needs. When it returns, all captures are on disk. */
async function measure(run: MeasuredRun, plan: RunPlan, instruments: Instruments) {
  const { options, folders, scenario, observer } = plan
  const { phases, sampler, commit, hosts } = instruments
  const hasSpans = options.spans || options.spansOfPackets === true
  const receives = hasSpans && usesReceiver(process.env)
  const room = CaptureRoom.of(options, !scenario.endsRun)
  await using captures = await RunCaptures.open(folders, receives, room)
  const { receiver, spansPath } = captures
  const program = options.program ?? ownAgent()
  const { decoder, isOurs, name: service } = program
  const isVirtual = scenario.world === 'virtual-network'
  const exporter = options.spansOfPackets
    ? new SpanExporter(service, { ...process.env, ...receiver?.environment() })
    : undefined
  const packetObserver = isVirtual
    ? new LiveObserver({
        isOurs,
        exporter,
        decoder: decoder?.(),
        isFar: hosts !== undefined,
        // A parallel run has no RTT to infer or to align.
        ...(run.monitor?.isParallel ? { infers: false } : { bestSource: program.rttSource }),
      })
    : undefined
  const networkOptions = {
    seed: options.seed,
    onPacket: packetObserver?.readsPackets
      ? (packet: SeenPacket) => packetObserver.see(packet)
      : undefined,
    packetsPath: options.packets ? join(folders.traces, 'packets.pcapng') : undefined,
  }
  await using network = isVirtual
    ? await (hosts?.openNetwork(networkOptions) ?? VirtualNetwork.open(networkOptions))
    : undefined
  const memberPort = options.basePort || undefined
  using ports = await reserveDefaultPorts(scenario.world === 'local' ? options.basePort : 0)
  const place =
    hosts?.place(memberPort) ??
    (network === undefined ? loopback(ports.basePort) : virtualHosts(network, memberPort))
  const environment = {
    ...(hosts && settingsOfTelemetry(process.env)),
    ...(receiver && options.spans && receiver.environment(await place.reach(receiver.port))),
    ...(commit && { SWIMBENCH_COMMIT: commit.sha }),
    ...((options.warmupMs === 0 || options.isCold) && { SWIMBENCH_COLD: '1' }),
  }
  const { id } = folders
  const note = (text: string) => observer.note(text)
  await using key = await makeKeyFile()
  // Older builds of our agent, and other programs, know no key. Where others could reach them, a build has to.
  const knowsKey = options.program === undefined || (hosts !== undefined && isOurs)
  const keyFile = knowsKey ? key.path : undefined
  if (program.build !== undefined) await hosts?.bringBuild(program.build)
  await hosts?.bringFiles([...(keyFile === undefined ? [] : [keyFile]), ...(program.files ?? [])])
  const open =
    scenario.world === 'simulated'
      ? simulated(options)
      : ofProcesses(options, { name: id, place, environment, keyFile, packetObserver })
  const parts = {
    id,
    options,
    scenario,
    captures,
    sampler,
    phases,
    open,
    note,
    network,
    hosts,
    packetStatistics: packetObserver?.statistics,
    spectator: observer.spectator,
  }
  const told = await performOver(captures, run, async () => {
    const performed = await run.perform(parts)
    const source = concludeSource(run, packetObserver, program)
    const problem = await exporter?.end()
    if (problem !== undefined) {
      run.warnings.push({
        code: 'spans-lost',
        message: `spans were lost: ${problem}`,
        advice: null,
      })
    }
    return { ...performed, ...source }
  })
  const { spansReceived = 0, strangersRefused = 0 } = receiver ?? {}
  const capturesLeftOut = room.leftOutShare
  return { ...told, spansPath, spansReceived, strangersRefused, capturesLeftOut }
}

/** What was measured is kept although a capture could not be written: that ended it early, and its record says so. */
async function performOver<T>(
  captures: RunCaptures,
  run: MeasuredRun,
  perform: () => Promise<T>,
): Promise<T> {
  const [outcome] = await Promise.allSettled([perform()])
  await captures[Symbol.asyncDispose]()
  const { failure } = captures
  // It is the reason for whatever else went wrong.
  if (outcome.status === 'rejected') throw failure ?? outcome.reason
  if (failure === undefined) return outcome.value
  if (run.measurement.durationS === 0) throw failure
  const { message, suggestion = null } = failure
  run.warnings.push({ code: 'captures-cut-off', message, advice: suggestion })
  return outcome.value
}

/** Which members on this machine have by themselves, and others have not. */
function settingsOfTelemetry(environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const set = Object.entries(environment).filter(([name]) => name.startsWith('OTEL_'))
  return Object.fromEntries(set) as Readonly<Record<string, string>>
}
