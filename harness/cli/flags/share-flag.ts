/** Flags that take a share, `5%` or `0.05`, and yield a number between 0 and 1. */
import { Errors, Flags } from '@oclif/core'

export const shareFlag = flagFor((share) => share >= 0 && share <= 1)

/** The smallest change that matters: not none at all, and not everything. */
export const marginFlag = flagFor((share) => share > 0 && share < 1)

function flagFor(isFitting: (share: number) => boolean) {
  return Flags.custom<number>({
    helpValue: '<share>',
    async parse(input) {
      const [, amount, percent] =
        /^((?:\d+\.?\d*|\.\d+)(?:e-\d+)?)\s*(%?)$/.exec(input.trim()) ?? []
      const share = Number(amount) / (percent === '%' ? 100 : 1)
      if (isFitting(share)) return share
      throw new Errors.CLIError(
        `${JSON.stringify(input)} is not a percentage or fraction, such as 5% or 0.05`,
      )
    },
  })
}
