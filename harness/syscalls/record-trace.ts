/** `swimbench trace-syscalls`: records a member's system calls with bpftrace, perf or strace. */

import { join } from 'node:path'
import { when } from '../../analysis/metrics/record-warnings.ts'
import type { CaptureOf } from '../../analysis/records/capture-record.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { withCycleRtt } from '../../analysis/syscalls/metrics/cycle-rtt.ts'
import {
  cyclesOf,
  withProbeCycles,
  withUnseenCycles,
} from '../../analysis/syscalls/metrics/per-cycle.ts'
import { withoutRoundTrips } from '../../analysis/syscalls/metrics/without-round-trips.ts'
import { traceDocument } from '../../analysis/syscalls/report/syscall-document.ts'
import type { CaptureObserver } from '../capture/capture-progress.ts'
import { fewCyclesWarnings } from '../capture/few-cycles.ts'
import {
  type Captured,
  type CaptureOptions,
  type Capturing,
  recordCapture,
  type Watched,
} from '../capture/record-capture.ts'
import { renderCapture } from '../capture/render-capture.ts'
import { orCyclesOfPeers } from '../capture/target/capture-peers.ts'
import { isAgentCommand } from '../capture/target/probe-rate.ts'
import type { Target } from '../capture/target/target.ts'
import type { Load, TargetOrClusterOptions } from '../capture/target/target-or-cluster.ts'
import type { ProbeLog, TimeWindow } from '../cluster/packets/probe-log.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { refuseFullDisk } from '../machine/files/writable.ts'
import { removeLeftovers } from '../machine/files/write.ts'
import { monotonicEpochNs } from '../machine/now-ns.ts'
import { requireLinux } from '../machine/platform.ts'
import { readCommandLine } from '../machine/process-info.ts'
import { allowance } from '../machine/rights/this-process.ts'
import type { CallFilter } from '../machine/tools/call-filter.ts'
import type { Attachment } from '../machine/tools/tool.ts'
import { type Control, measureControl, withRoundTrips } from './baseline.ts'
import { attachFirst, type ChosenTool, chooseTool, type ToolChoice } from './choose-tool.ts'
import { type AnalyzedTrace, analyzeFiles } from './files/analyze-files.ts'
import { ReportedRtts } from './files/reported-rtts.ts'

export type SyscallCapture = CaptureOf<'syscalls'>

export type TraceOptions = CaptureOptions &
  TargetOrClusterOptions & {
    /** Measure without the tool first, to report its overhead. */
    readonly hasControl: boolean
    readonly tool: ToolChoice
    readonly calls: CallFilter
    /** The filter as the user wrote it. */
    readonly filterText: string
    /** If false, the filter applies only to our agent, which waits in no other calls. Default: true. */
    readonly isFilterChosen?: boolean
  }

/** No tracer takes this long to start or stop, so timestamps further outside the window must be from another clock. */
const MARGIN_NS_MAX = 60e9
/** strace can hold a member for longer than our agents' usual 10 ms between probes, and its peers would then suspect it. */
const UNDER_STRACE: Load = { probeIntervalMsMin: 50 }
/**
 * The shorter wait outlasts the gossip about the joins. At a trace's probe rate, V8 goes on optimizing our agent for three
 * more seconds. A baseline in that time would have twice the CPU use, and the tracer would seem to save some.
 */
const OWN_WARM_UP_MS = { beforeTrace: 500, beforeBaseline: 3500 }

export async function recordTrace(
  options: TraceOptions,
  observer: CaptureObserver,
): Promise<Captured<SyscallCapture>> {
  requireLinux('tracing system calls')
  const preferredTool = await chooseTool(options.tool, thisMachine())
  if (preferredTool.why !== undefined)
    observer.note(`Tracing with ${preferredTool.tool.name}: ${preferredTool.why}.`)
  return recordCapture('syscalls', options, observer, async (capture) => {
    await refuseFullDisk(pathOf(preferredTool, capture))
    const traced = await trace(options, observer, preferredTool, capture)
    const {
      usedTool,
      filterText,
      control,
      probes,
      targetFacts,
      warnings,
      seen: problems,
      ...facts
    } = traced
    const path = pathOf(usedTool, capture)
    const analyzed = await analyzeFiles([path], targetFacts).catch(async (error: unknown) => {
      await refuseFullDisk(path)
      throw error
    })
    const window = tracedWindow(capture.window, analyzed)
    const cycles = orCyclesOfPeers(probes?.count(window, targetFacts.address), facts)
    const calls = cycles === undefined ? analyzed.report : withProbeCycles(analyzed.report, cycles)
    const ownCycles = probes?.between(window.fromNs, window.toNs, targetFacts.address) ?? []
    const counted = withUnseenCycles(
      calls,
      ownCycles.map(({ sentNs }) => sentNs),
    )
    const report =
      facts.peers === undefined ? withCycleRtt(counted, ownCycles) : withoutRoundTrips(calls)
    const { tool, version } = usedTool
    const record: SyscallCapture = {
      ...capture.head,
      ...facts,
      kind: 'syscalls',
      tool: { name: tool.name, version, options: [`--filter ${filterText}`] },
      cost: withRoundTrips(facts.cost, control?.rtt, report),
      files: capture.files(),
      warnings: [
        ...warnings,
        ...problems.map(
          (message): Finding => ({ code: 'capture-incomplete', message, advice: null }),
        ),
        ...when(
          facts.outcome === 'target-ended',
          'target-ended',
          `process ${facts.target.pid} exited during the capture; the trace ends there`,
          null,
        ),
        ...(facts.updates ? [] : fewCyclesWarnings(cyclesOf(report), facts.durationS)),
        ...analyzed.warnings,
      ],
      syscalls: report,
    }
    await renderCapture(record, capture.folders.results, traceDocument)
    return record
  })
}

type TracingResult = Watched<readonly string[]> & {
  readonly usedTool: ChosenTool
  readonly filterText: string
  readonly control: Control | undefined
  readonly probes: ProbeLog | undefined
  readonly warnings: readonly Finding[]
  /** Details of the target that the analysis cannot derive from its system calls. */
  readonly targetFacts: {
    readonly address: string | undefined
    readonly rtts: ReportedRtts
    readonly threadNames: ReadonlyMap<number, string>
  }
}

/** When this returns, the tracer has detached and any started members have stopped. */
async function trace(
  options: TraceOptions,
  observer: CaptureObserver,
  preferredTool: ChosenTool,
  capture: Capturing,
): Promise<TracingResult> {
  const { hasControl, signal } = options
  await using target = await capture.open({
    ...options,
    ...(preferredTool.tool.name === 'strace' && { load: UNDER_STRACE }),
  })
  await tryAttaching(preferredTool, target, capture, signal)
  const { address, probes } = target
  const { calls, filterText } = filterFor(target, options)
  const hasBaseline = hasControl && !target.faults?.hasScenario
  const ownWarmUpMs = hasBaseline ? OWN_WARM_UP_MS.beforeBaseline : OWN_WARM_UP_MS.beforeTrace
  await capture.warmUp(target, target.program?.isOurs === false ? undefined : ownWarmUpMs)
  const control = hasBaseline
    ? await measureControl(capture, target, preferredTool.tool.name, options)
    : undefined
  const threadNames = new Map<number, string>()
  const noteThreads = (): void => {
    for (const { tid, name } of target.threads()) threadNames.set(tid, name)
  }
  const rtts = new ReportedRtts()
  target.agent?.listen({ event: (event) => rtts.take(event) })
  let usedTool = preferredTool
  const attach = async (chosen: ChosenTool): Promise<Attachment> => {
    if (chosen !== usedTool) await removeLeftovers([pathOf(usedTool, capture)])
    usedTool = chosen
    const capturePath = pathOf(chosen, capture)
    return chosen.tool.attach({ pids: target.pids(), calls, capturePath, signal })
  }
  const fallbacks: Finding[] = []
  const onFallback = (warning: Finding): void => {
    fallbacks.push(warning)
    observer.note(`Warning: ${warning.message}`)
  }
  noteThreads()
  const attachAny = () => attachFirst(preferredTool, attach, onFallback)
  const watched = await capture.watch('tracing', target, attachAny, control?.usage)
  noteThreads()
  if (watched.outcome === 'complete') await probes?.settle(address, signal)
  const warnings = [...fallbacks, ...target.warnings()]
  return {
    ...watched,
    usedTool,
    filterText,
    control,
    probes,
    warnings,
    targetFacts: { address, rtts, threadNames },
  }
}

/** Another's program may wait for the disk or a lock before its acks, which network calls alone would hide. */
function filterFor(
  target: Target,
  options: TraceOptions,
): Pick<TraceOptions, 'calls' | 'filterText'> {
  const isForeign = !target.isOurs && !isAgentCommand(readCommandLine(target.pid))
  return isForeign && options.isFilterChosen === false
    ? { calls: undefined, filterText: 'all' }
    : options
}

/** Where Yama may refuse strace, this finds out at once, and not after the warm-up and the baseline. */
async function tryAttaching(
  chosen: ChosenTool,
  target: Target,
  capture: Capturing,
  signal: AbortSignal,
): Promise<void> {
  if (chosen.tool.name !== 'strace' || (await allowance()).may.attachOthers) return
  const capturePath = pathOf(chosen, capture)
  const calls = new Set(['exit_group'])
  await (await chosen.tool.attach({ pids: target.pids(), calls, capturePath, signal })).stop()
  await removeLeftovers([capturePath])
}

function pathOf({ tool }: ChosenTool, { folders }: Capturing): string {
  return join(folders.traces, tool.captureName)
}

/**
 * Widens the planned window, because a tracer also records while it starts and stops (bpftrace for up to a second), and
 * the probe cycles in that time must be counted too.
 */
function tracedWindow(
  plannedWindow: TimeWindow,
  { span, originS }: Pick<AnalyzedTrace, 'span' | 'originS'>,
): TimeWindow {
  const offsetNs = originS === 0 ? 0 : Number(BigInt(originS) * 10n ** 9n - monotonicEpochNs())
  const fromNs = Math.min(plannedWindow.fromNs, span.firstNs + offsetNs)
  const toNs = Math.max(plannedWindow.toNs, span.lastNs + offsetNs)
  const marginNs = Math.max(plannedWindow.fromNs - fromNs, toNs - plannedWindow.toNs)
  return marginNs <= MARGIN_NS_MAX ? { fromNs, toNs } : plannedWindow
}
