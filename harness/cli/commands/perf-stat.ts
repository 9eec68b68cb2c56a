/** `swimbench perf-stat`: counts a process's CPU time, context switches and page faults. */
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import type { TargetRequest } from '../../capture/target/target.ts'
import type { Values } from '../../machine/option.ts'
import type { PerfStatFile } from '../../perf-stat/perf-stat-file.ts'
import type { PerfStatOptions } from '../../perf-stat/record-perf-stat.ts'
import { subjectIn } from '../../subjects/typed-commands.ts'
import { CaptureCommand } from '../command-line/capture-command.ts'
import {
  captureArgumentFrom,
  captureOptions,
  captureOptionsFrom,
  targetArgs,
  targetOrClusterFrom,
} from '../flags/capture-flags.ts'
import { flagsOf } from '../flags/option-flags.ts'

const { open: _, ...options } = captureOptions

export function perfStatOptionsFrom(
  values: Values<typeof options>,
  request: TargetRequest,
  signal: AbortSignal,
): PerfStatOptions {
  return {
    ...targetOrClusterFrom(values, request, 'perf-stat :9010'),
    hasControl: values.control,
    ...captureOptionsFrom(values, signal),
  }
}

export default class PerfStat extends CaptureCommand {
  static override summary = "Count a process's CPU time, context switches and page faults."
  static override description =
    'Starts a cluster of SUBJECT and runs perf stat on one member, or attaches to the process at ADDRESS. Reports totals per process and thread, rates per second and, for members that it starts, the cost per probe cycle. Includes CPU cycles and cache misses if the hardware counts them. Writes results/<capture>/ (capture.json, report.md) and traces/<capture>/. Ctrl-C stops early and keeps the counts.\n\nFILE is saved perf stat output: the default table, CSV (-x) or JSON (-j).'
  static override usage = 'perf-stat [SUBJECT | ADDRESS | FILE] [FLAGS]'
  static override examples = [
    '<%= config.bin %> perf-stat foca',
    '<%= config.bin %> perf-stat :9000',
    {
      description: 'Read the output of perf stat -o counters.txt',
      command: '<%= config.bin %> perf-stat counters.txt',
    },
    {
      description: 'Measure a new agent that joins a running swimbench cluster',
      command: '<%= config.bin %> perf-stat :9010 --join 127.0.0.1:9000 --duration 1m',
    },
    {
      description: 'Extract the number of context switches in a script',
      command:
        '<%= config.bin %> perf-stat --pid 4711 --json | jq \'.perfStat.counters[] | select(.event == "context-switches").value\'',
    },
  ]
  static mainFlags: readonly string[] = ['duration', 'pid', 'peers', 'scenario', 'json']
  static override args = targetArgs
  static override flags = flagsOf(options)

  override async run(): Promise<CaptureRecord | PerfStatFile> {
    const { args, values, given, faults } = await this.parseCapture(options)
    const source = await captureArgumentFrom(subjectIn(args), values, given)
    if ('file' in source) return this.#readFile(source.file)
    const { recordPerfStat } = await import('../../perf-stat/record-perf-stat.ts')
    const { perfStatDocument } = await import('../../../analysis/perf-stat/perf-stat-document.ts')
    return this.capture(values, perfStatDocument, async (signal, observer) =>
      recordPerfStat({ ...perfStatOptionsFrom(values, source.request, signal), faults }, observer),
    )
  }

  async #readFile(path: string): Promise<PerfStatFile> {
    const { readPerfStatFile } = await import('../../perf-stat/perf-stat-file.ts')
    const { perfStatFileDocument } = await import(
      '../../../analysis/perf-stat/perf-stat-document.ts'
    )
    const file = await readPerfStatFile(path)
    await this.show(perfStatFileDocument(file.name, file.perfStat, file.warnings, file.runs))
    return file
  }
}
