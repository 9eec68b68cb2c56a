/** `--ui`, for commands whose clusters can be looked at. */
import { Flags } from '@oclif/core'

export const uiFlag = Flags.boolean({
  summary: 'Show the cluster on a live page.',
  exclusive: ['quiet'],
})
