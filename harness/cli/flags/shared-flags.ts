/** `--out` as a typed oclif flag, for the commands that only read stored results and have no option table. */
import { Flags } from '@oclif/core'
import { out } from '../../run/options/common.ts'

export const outFlag = Flags.directory({
  summary: out.summary,
  default: out.default,
  helpValue: out.placeholder,
})
