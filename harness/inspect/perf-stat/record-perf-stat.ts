/**
 * `swimbench perf-stat`: what a process costs the machine by the second and by the probe cycle, as `perf
 * stat` counts it.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parsePerfStat } from '../../../analysis/readers/perf-stat/parse-perf-stat.ts'
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import type { PerfStatReport } from '../../../analysis/records/perf-stat-report.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { UserError } from '../../machine/errors.ts'
import { readCommandLine } from '../../machine/process-info.ts'
import { perfAvailability } from '../../machine/tools/perf.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import { renderCapture } from '../../records/render-capture.ts'
import type { CaptureObserver } from '../capture/let-pass.ts'
import {
  type Captured,
  type CaptureOptions,
  type Capturing,
  recordCapture,
  type Watched,
} from '../capture/record-capture.ts'
import { probesPerSecond } from '../target/probe-rate.ts'
import { openTarget, type Target, type TargetRequest } from '../target/target.ts'
import { attachPerfStat, THREADS_MAX } from './count-events.ts'

export type PerfStatOptions = CaptureOptions & {
  readonly request: TargetRequest
  readonly join: readonly string[]
  /** Of the cluster that is joined, if it has a key. */
  readonly keyFile?: string | undefined
  /** Measure a moment without perf first, to tell what counting costs. */
  readonly hasControl: boolean
}

type PerfStatRecord = CaptureRecord & { readonly kind: 'perf-stat' }

const RAW = 'perf-stat.csv'
const CONTROL_MS_MAX = 3000
/** What an agent does to start up is not to be counted. */
const SETTLE_MS = 1000

export async function recordPerfStat(
  options: PerfStatOptions,
  observer: CaptureObserver,
): Promise<Captured<PerfStatRecord>> {
  const version = requireAvailable(await perfAvailability(thisMachine()))
  return recordCapture('perf-stat', options, observer, async (capture) => {
    const capturePath = join(capture.folders.traces, RAW)
    const watched = await count(options, capture, capturePath)
    const { seen: problems, cyclesTold, perSecond, ...facts } = watched
    const counted = parsePerfStat(await readFile(capturePath, 'utf8').catch(() => ''))
    const reckoned = Math.round((perSecond ?? 0) * facts.durationS) || null
    const cycles = cyclesTold ?? reckoned
    if (counted.counters.length === 0) {
      throw new UserError(`perf counted nothing of process ${facts.target.pid}`, {
        suggestion: problems[0] ?? 'swimbench doctor says what perf can do here.',
      })
    }
    const record: PerfStatRecord = {
      ...capture.head,
      ...facts,
      kind: 'perf-stat',
      tool: { name: 'perf', version, options: ['stat'] },
      files: capture.files(),
      warnings: [
        ...problems.map((message) => warning('capture-incomplete', message)),
        ...(cyclesTold === 0 ? [ALONE] : []),
        ...(cyclesTold === null && reckoned !== null ? [RECKONED] : []),
        ...(counted.counters.some(({ isUserOnly }) => isUserOnly) ? [USER_ONLY] : []),
        ...unrecognizedWarnings(counted),
      ],
      perfStat: { wallS: facts.durationS, cycles, ...counted },
    }
    await renderCapture(record, capture.folders.results)
    return record
  })
}

type ProbeCycles = {
  /** By the agent itself, which only tells who started it. */
  readonly cyclesTold: number | null
  readonly perSecond: number | undefined
}

/** When this returns, perf has let go of the process, and an agent that was started for it has ended. */
async function count(
  { request, join: seeds, keyFile, hasControl, signal }: PerfStatOptions,
  capture: Capturing,
  capturePath: string,
): Promise<Watched<readonly string[]> & ProbeCycles> {
  await using target = await openTarget(request, { join: seeds, keyFile, signal })
  const commandLine = readCommandLine(target.pid)
  if (target.isOurs) await capture.pass('letting it settle', SETTLE_MS, target)
  const control = hasControl ? await capture.leaveAlone(target, CONTROL_MS_MAX) : undefined
  const cyclesBefore = await cyclesOf(target)
  const isPerThread = target.threads().length <= THREADS_MAX
  const attach = () => attachPerfStat({ pids: [target.pid], capturePath, signal, isPerThread })
  const watched = await capture.watch('counting', target, attach, control)
  const cyclesAfter = await cyclesOf(target)
  const isKnown = cyclesBefore !== undefined && cyclesAfter !== undefined
  const cyclesTold = isKnown ? cyclesAfter - cyclesBefore : null
  return { ...watched, cyclesTold, perSecond: probesPerSecond(commandLine) }
}

/** Probe cycles that have ended so far; undefined for processes that do not report them. */
async function cyclesOf({ agent }: Target): Promise<number | undefined> {
  const counters = (await agent?.report())?.counters
  if (counters === undefined) return undefined
  return counters.probesAcked + counters.probesAckedIndirect + counters.probesTimedOut
}

const ALONE: Warning = {
  code: 'no-probe-cycles',
  message: 'no probe cycle ended meanwhile: what was counted is an idle agent',
  advice: '--join HOST:PORT makes it a member of a cluster; a longer --duration gives it time.',
}
const RECKONED: Warning = {
  code: 'cycles-reckoned',
  message: 'probe cycles are reckoned from the probe interval that the agent was started with',
  advice: 'An agent that is alone has none.',
}
const USER_ONLY: Warning = {
  code: 'user-space-only',
  message: 'this user may not count what the kernel does',
  advice: 'Be root, or: sudo sysctl kernel.perf_event_paranoid=1',
}

function unrecognizedWarnings({
  unrecognized,
}: Pick<PerfStatReport, 'unrecognized'>): readonly Warning[] {
  const { count: lines, first } = unrecognized
  if (lines === 0) return []
  const message = `${lines} lines of perf's output were not understood, the first: ${first[0]}`
  return [warning('capture-unrecognized', message)]
}

function warning(code: string, message: string): Warning {
  return { code, message, advice: null }
}
