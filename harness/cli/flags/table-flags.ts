/** For the commands that read one table of another tool. */
import { Flags } from '@oclif/core'

export const byFlag = Flags.string({
  summary:
    'For a table: the columns that divide the rows into series, separated by commas, or none (default: guessed, and printed).',
  helpValue: '<columns>',
})
