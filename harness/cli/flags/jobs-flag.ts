/** The `--jobs` flag of commands that can run several clusters at once. */
import { Flags } from '@oclif/core'
import { UserError } from '../../machine/errors.ts'
import type { Jobs } from '../../run/pool/run-pool.ts'

export const jobsFlag = Flags.custom<Jobs>({
  summary: 'Most clusters to run at once; auto is as many as CPU and memory allow.',
  helpValue: '<n|auto>',
  async parse(text) {
    if (text === 'auto') return text
    if (/^[1-9]\d{0,5}$/.test(text)) return Number(text)
    throw new UserError(`"${text}" is not a valid number of jobs`, {
      suggestion: 'Use a positive integer, or auto.',
      exitCode: 2,
    })
  },
})
