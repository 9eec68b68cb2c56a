/** For the commands that read one table of another tool. */
import { Flags } from '@oclif/core'

export const byFlag = Flags.string({
  summary:
    'Columns that divide a table’s rows into series. Separate them by commas, or write none (default: guessed, and printed).',
  helpValue: '<columns>',
})
