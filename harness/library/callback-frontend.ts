/** Reports a job's progress to a callback instead of the terminal. */
import { plainText, type Text } from '../../analysis/reports/document.ts'
import type { Frontend } from '../cli/jobs/frontend.ts'
import type { BlocksDisplay } from '../cli/terminal/blocks-progress.ts'
import type { SurveyDisplay } from '../cli/terminal/survey-progress.ts'
import type { Progress } from './options.ts'

export function callbackFrontend(
  signal: AbortSignal,
  report: (progress: Progress) => void,
): Frontend {
  const note = (text: Text) => report({ kind: 'note', text: [text].flat().map(plainText).join('') })
  let blocks = 0
  const display: BlocksDisplay & SurveyDisplay & Disposable = {
    note,
    progress: (progress) => report({ kind: 'run', ...progress }),
    block: (_, { planned }) => report({ kind: 'step', finished: ++blocks, planned }),
    ran({ name }, result, finished, planned) {
      if (typeof result === 'string') note(`${name} failed: ${result}`)
      report({ kind: 'step', finished, planned })
    },
    busy() {},
    close() {},
    [Symbol.dispose]() {},
  }
  return {
    signal,
    note,
    runDisplay: () => display,
    blocksDisplay: async () => display,
    sweepDisplay: async () => display,
    simulationDisplay: async () => display,
    livePage: async () => undefined,
  }
}
