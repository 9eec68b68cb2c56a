/** `swimbench field`: a fixed benchmark of many implementations. */
import { Args } from '@oclif/core'
import type { Field as FieldData } from '../../../analysis/records/field.ts'
import { INTERRUPTED_EXIT_CODE } from '../../machine/errors.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { fieldFlags, fieldOptionsFrom } from '../flags/field-flags.ts'

export default class Field extends ReportCommand {
  static override summary = 'Rank implementations by speed, accuracy and cost.'
  static override description =
    'Measures detection time, false positives, partition recovery, join time, traffic, CPU and ' +
    'memory, at default settings and tuned to the same detection time. Without arguments it ' +
    'measures all built-in implementations, which takes about 45 minutes. Ctrl-C reports the ' +
    'finished runs; repeat the command to continue.'
  static override usage = 'field [IMPLEMENTATION...] [FLAGS]'
  static override args = {
    implementations: Args.string({
      description: 'Names, NAME@version, adapter files or quoted commands.',
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override examples = [
    '<%= config.bin %> field',
    {
      description: 'Compare two implementations, with narrower intervals',
      command: '<%= config.bin %> field memberlist foca --name two --rounds 10',
    },
  ]
  static override flags = fieldFlags

  override async run(): Promise<FieldData> {
    const { args, flags } = await this.parse(Field)
    const options = fieldOptionsFrom(args.implementations ?? [], flags)
    const { progressDisplay, silentProgress } = await import('../terminal/progress-display.ts')
    const { readField } = await import('../../compare/field/field-store.ts')
    const { hasValues } = await import('../../../analysis/figures/field/standings.ts')
    const { measureField } = await import('../../compare/field/measure-field.ts')
    const { note, close } = flags.quiet ? silentProgress : progressDisplay(process.stderr)
    using interruption = listenForInterruption(() =>
      note('Stopping; finished runs are kept. Press Ctrl-C again to quit immediately.'),
    )
    const { signal } = interruption
    const data =
      flags.from === undefined ? measureField({ ...options, signal, note }) : readField(flags.from)
    const field = await data.finally(close)
    const { writeField } = await import('../../compare/field/write-field.ts')
    const { document, files } = await writeField(field, options.resultsDir, flags.publish)
    const { fieldSummary } = await import('../../../analysis/reports/field-document.ts')
    await this.show(flags.full ? document : fieldSummary(field), files)
    if (signal.aborted) process.exitCode = INTERRUPTED_EXIT_CODE
    else if (!field.runs.some(hasValues)) process.exitCode = 1
    return field
  }
}
