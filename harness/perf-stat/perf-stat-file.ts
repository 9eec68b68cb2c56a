/** `swimbench perf-stat FILE`: reports saved `perf stat` output. */
import {
  haveSameEvents,
  type PerfStatRun,
  parseSavedPerfStat,
} from '../../analysis/perf-stat/parse-perf-stat.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { CounterReport } from '../../analysis/records/perf-stat-report.ts'
import { collectText, inputChunks, inputName } from '../capture/input-file.ts'
import { refuse } from '../machine/option.ts'
import { counterWarnings } from './counter-warnings.ts'

export type PerfStatFile = {
  readonly name: string
  /** The sum of all runs. */
  readonly perfStat: CounterReport
  readonly runs: readonly PerfStatRun[]
  readonly warnings: readonly Finding[]
}

const SIZE_MAX = 32 * 1024 ** 2
const NO_DURATION: Finding = {
  code: 'no-duration',
  message: 'the elapsed time of a run is missing, so rates per second are unknown',
  advice:
    'With perf stat -x or -j, add the duration_time event. With -I, keep three intervals or more.',
}

export async function readPerfStatFile(path: string): Promise<PerfStatFile> {
  const name = inputName(path)
  const countUnrecognized = (head: string) => parseSavedPerfStat(head).unrecognized.count
  const { runs, ...parsed } = parseSavedPerfStat(
    await collectText(path, inputChunks(path, { countUnrecognized }), SIZE_MAX),
  )
  if (parsed.counters.length === 0) {
    refuse(
      `${name} contains no perf stat counters`,
      'Save them with perf stat -o FILE. For perf record data, use swimbench flamegraph FILE.',
    )
  }
  const warnings = [
    ...mixedRunWarnings(runs),
    ...counterWarnings(parsed),
    ...(parsed.wallS === null ? [NO_DURATION] : []),
  ]
  return { name, perfStat: { ...parsed, cycles: null }, runs, warnings }
}

/** A sum is meaningful only for repetitions of one command with the same events. */
function mixedRunWarnings(runs: readonly PerfStatRun[]): Finding[] {
  if (runs.length < 2) return []
  const commands = new Set(runs.map(({ command }) => command))
  const differences = [
    commands.has(null)
      ? 'may be of different commands, which this format does not name'
      : commands.size > 1 && `measured ${commands.size} different commands`,
    !haveSameEvents(runs) && 'counted different events',
  ].filter((text) => text !== false)
  if (differences.length === 0) return []
  const message = `the totals add up ${runs.length} runs that ${differences.join(', and ')}`
  const advice = 'Use the values of each run, or save each one to its own file, without --append.'
  return [{ code: 'mixed-runs', message, advice }]
}
