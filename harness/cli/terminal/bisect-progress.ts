/** Shows a bisection while it goes on, on stderr: the blocks of each commit, and its verdict below them. */

import { standingOf } from '../../../analysis/figures/bisection/conclude.ts'
import { plural } from '../../../analysis/figures/format.ts'
import { stepText as bisectionStepText } from '../../../analysis/reports/bisection-document.ts'
import type { BisectObserver } from '../../compare/bisect/bisect-request.ts'
import { type BlocksDisplay, blocksProgress, silentBlocks } from './blocks-progress.ts'
import type { LiveStream } from './live-line.ts'

export type BisectDisplay = BlocksDisplay & BisectObserver

export const silentBisect: BisectDisplay = { ...silentBlocks, step() {} }

export function bisectProgress(stream: LiveStream): BisectDisplay {
  const display = blocksProgress(stream)
  return {
    ...display,
    step(step, bisection) {
      const commit = bisection.commits.find(({ sha }) => sha === step.sha)
      const name = `${step.sha.slice(0, 8)} ${commit?.subject ?? ''}`
      const isOpen = bisection.outcome === 'interrupted' && step === bisection.steps.at(-1)
      const left = isOpen ? `; ${plural(standingOf(bisection).stepsLeft, 'commit')} to go` : ''
      const told = [bisectionStepText(step)].flat()
      display.note([{ text: name, look: 'strong' }, ': ', ...told, left])
    },
  }
}
