/** `swimbench perf-stat FILE`: reports saved `perf stat` output. */
import { parseSavedPerfStat } from '../../../analysis/readers/perf-stat/parse-perf-stat.ts'
import type { CounterReport } from '../../../analysis/records/perf-stat-report.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import { collectText, inputChunks, inputName } from '../input-file.ts'
import { counterWarnings } from './counter-warnings.ts'

export type PerfStatFile = {
  readonly name: string
  readonly perfStat: CounterReport
  readonly warnings: readonly Warning[]
}

const SIZE_MAX = 32 * 1024 ** 2
const NO_DURATION: Warning = {
  code: 'no-duration',
  message: 'the file has no elapsed time, so rates per second are unknown',
  advice: 'With perf stat -x or -j, add the duration_time event.',
}

export async function readPerfStatFile(path: string): Promise<PerfStatFile> {
  const name = inputName(path)
  const parsed = parseSavedPerfStat(await collectText(path, inputChunks(path), SIZE_MAX))
  if (parsed.counters.length === 0) {
    throw new UserError(`${name} contains no perf stat counters`, {
      suggestion:
        'Save them with perf stat -o FILE. For perf record data, use swimbench flamegraph FILE.',
      exitCode: 2,
    })
  }
  const warnings = [...counterWarnings(parsed), ...(parsed.wallS === null ? [NO_DURATION] : [])]
  return { name, perfStat: { ...parsed, cycles: null }, warnings }
}
