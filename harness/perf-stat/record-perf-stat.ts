/** `swimbench perf-stat`: a process's performance counters from `perf stat`, per second and per probe cycle. */

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parsePerfStat } from '../../analysis/perf-stat/parse-perf-stat.ts'
import { perfStatDocument } from '../../analysis/perf-stat/perf-stat-document.ts'
import type { CaptureOf } from '../../analysis/records/capture-record.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { noCycles, type ProbeCycles } from '../../analysis/records/probe-cycles.ts'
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
import { probesPerSecond } from '../capture/target/probe-rate.ts'
import type { TargetOrClusterOptions } from '../capture/target/target-or-cluster.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { UserError } from '../machine/errors.ts'
import { requireLinux } from '../machine/platform.ts'
import { readCommandLine } from '../machine/process-info.ts'
import { remedyIfLacking } from '../machine/rights/this-process.ts'
import { perfAvailability } from '../machine/tools/perf.ts'
import { requireAvailable } from '../machine/tools/tool.ts'
import { attachPerfStat, THREADS_MAX } from './count-events.ts'
import { counterWarnings } from './counter-warnings.ts'

export type PerfStatOptions = CaptureOptions &
  TargetOrClusterOptions & {
    /** Measure a short baseline without perf first, to report its overhead. */
    readonly hasControl: boolean
  }

type PerfStatRecord = CaptureOf<'perf-stat'>

const RAW_FILE = 'perf-stat.csv'
const CONTROL_MS_MAX = 3000

export async function recordPerfStat(
  options: PerfStatOptions,
  observer: CaptureObserver,
): Promise<Captured<PerfStatRecord>> {
  requireLinux('counting the events of a process')
  const version = requireAvailable(await perfAvailability(thisMachine()))
  return recordCapture('perf-stat', options, observer, async (capture) => {
    const capturePath = join(capture.folders.traces, RAW_FILE)
    const watched = await runPerfStat(options, capture, capturePath)
    const { seen: problems, probeCycles, warnings, ...facts } = watched
    const parsedCounters = parsePerfStat(await readFile(capturePath, 'utf8').catch(() => ''))
    const cycles = probeCycles.count
    const counters = parsedCounters.counters.map((counter) => ({
      ...counter,
      perCycle: counter.value !== null && cycles ? counter.value / cycles : null,
    }))
    if (parsedCounters.counters.length === 0) {
      throw new UserError(`perf returned no counters for process ${facts.target.pid}`, {
        suggestion: problems[0] ?? 'Run swimbench doctor to check perf.',
      })
    }
    const record: PerfStatRecord = {
      ...capture.head,
      ...facts,
      kind: 'perf-stat',
      tool: { name: 'perf', version, options: ['stat'] },
      files: capture.files(),
      warnings: [
        ...problems.map(
          (message): Finding => ({ code: 'capture-incomplete', message, advice: null }),
        ),
        ...warnings,
        ...(cycles === 0 && !facts.updates ? [NO_CYCLES_WARNING] : []),
        ...(probeCycles.source === 'estimated' ? [ESTIMATED_CYCLES_WARNING] : []),
        ...(facts.updates ? [] : fewCyclesWarnings(probeCycles, facts.durationS)),
        ...counterWarnings(parsedCounters, await remedyIfLacking('kernelStacks')),
      ],
      perfStat: { wallS: facts.durationS, cycles, probeCycles, ...parsedCounters, counters },
    }
    await renderCapture(record, capture.folders.results, perfStatDocument)
    return record
  })
}

type CountingResult = Watched<readonly string[]> & {
  readonly probeCycles: ProbeCycles
  readonly warnings: readonly Finding[]
}

/** When this returns, perf has detached and any started members have stopped. */
async function runPerfStat(
  options: PerfStatOptions,
  capture: Capturing,
  capturePath: string,
): Promise<CountingResult> {
  const { hasControl, signal } = options
  await using target = await capture.open(options)
  const { address, probes } = target
  const perSecond = probesPerSecond(readCommandLine(target.pid))
  await capture.warmUp(target)
  const control =
    hasControl && !target.faults?.hasScenario
      ? await capture.measureBaseline(target, CONTROL_MS_MAX)
      : undefined
  const isPerThread = target.threads().length <= THREADS_MAX
  const attach = () => attachPerfStat({ pids: target.pids(), capturePath, signal, isPerThread })
  const watched = await capture.watch('counting', target, attach, control)
  if (watched.outcome === 'complete') await probes?.settle(address, signal)
  const probeCycles =
    orCyclesOfPeers(probes?.count(capture.window, address), watched) ??
    estimatedCycles(perSecond, watched.durationS)
  return { ...watched, probeCycles, warnings: target.warnings() }
}

/**
 * Estimates the probe cycles of a process that swimbench did not start. Such a process reports its cycles only to its
 * own parent, but the built-in agent's command line shows its probe interval.
 */
function estimatedCycles(perSecond: number | undefined, durationS: number): ProbeCycles {
  const count = Math.round((perSecond ?? 0) * durationS)
  return count > 0
    ? { count, source: 'estimated', reason: null }
    : noCycles(
        'perf stat sees no packets, so cycles are known only for members that swimbench starts',
      )
}

const NO_CYCLES_WARNING: Finding = {
  code: 'no-probe-cycles',
  message: 'no probe cycle completed during the capture, so the counters describe an idle member',
  advice: 'Give the member peers with --nodes or --join, or increase --duration.',
}
const ESTIMATED_CYCLES_WARNING: Finding = {
  code: 'cycles-reckoned',
  message: "the number of probe cycles is estimated from the agent's configured probe interval",
  advice: 'The estimate is too high if the agent has no peers or has slowed its probing.',
}
