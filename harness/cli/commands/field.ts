/** `swimbench field`: a fixed benchmark of many implementations. */

import { Args } from '@oclif/core'
import type { Field as FieldData } from '../../../analysis/records/field.ts'
import { fieldOptions, performField } from '../../field/perform-field.ts'
import { exitAfter } from '../command-line/exit-codes.ts'
import { LibraryCommand } from '../command-line/library-command.ts'
import { flagsOf } from '../flags/option-flags.ts'
import { terminalOptions } from '../flags/terminal-options.ts'

export default class Field extends LibraryCommand {
  static override summary = 'Rank implementations by speed, accuracy and cost.'
  static override description =
    'Measures detection time, false positives, partition recovery, join time, traffic, CPU and ' +
    'memory, at two cluster sizes and also tuned to the same detection time. Without arguments it ' +
    'measures all built-in implementations, which takes an hour or more on two cores. Ctrl-C reports the ' +
    'finished rounds; repeat the command to continue.'
  static override usage = 'field [SUBJECT...] [FLAGS]'
  static override args = {
    subject: Args.string({
      description: 'Names, NAME@version, NAME:preset, adapter files or quoted commands.',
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
    {
      description: 'Rank only the default settings, which is quicker',
      command: '<%= config.bin %> field --defaults-only',
    },
  ]
  static mainFlags: readonly string[] = [
    'rounds',
    'time-limit',
    'nodes',
    'defaults-only',
    'name',
    'resume',
  ]
  static override flags = flagsOf({ ...fieldOptions, quiet: terminalOptions.quiet })

  override async run(): Promise<FieldData> {
    const { args, flags, input } = await this.parseOptions(fieldOptions)
    const { result, document, files, isInterrupted } = await this.measure(
      input,
      (options, session) => performField(args, options, session),
    )
    const { hasValues } = await import('../../../analysis/field/standings.ts')
    const { fieldSummary } = await import('../../../analysis/field/field-document.ts')
    await this.show(flags['full'] ? document : fieldSummary(result), files)
    exitAfter({ isInterrupted, hasFailed: !result.runs.some(hasValues) })
    return result
  }
}
