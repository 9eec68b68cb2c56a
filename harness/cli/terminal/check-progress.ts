/** The progress of `check`: a line for each finished case, and a status with the cases that are running. */
import type { CaseName } from '../../../analysis/conformance/guarantees.ts'
import { formatDurationShort, plural } from '../../../analysis/figures/format.ts'
import { LOOKS, resultText } from '../../../analysis/reports/check/case-text.ts'
import type { CheckObserver, CheckPlan } from '../../check/run-cases.ts'
import type { ProgressDisplay } from './progress-display.ts'

/** Where the status is not redrawn, it is printed after this long without output. */
const SILENCE_S_MAX = 15

export function checkProgress(
  display: ProgressDisplay,
  { cases, limits, run }: CheckPlan,
): CheckObserver {
  const startedAtMs = performance.now()
  const running = new Set<CaseName>()
  let finished = 0
  let elapsedS = 0
  let printedAtS = 0
  const print: ProgressDisplay['note'] = (text) => {
    printedAtS = elapsedS
    display.note(text)
  }
  print(
    `Running ${plural(cases.length, 'case')} with seed ${run.seed}. Deadlines: detection ${formatDurationShort(limits.detectionS)}, repair ${formatDurationShort(limits.repairS)}.`,
  )
  return {
    running(name) {
      running.add(name)
      const nowS = Math.floor((performance.now() - startedAtMs) / 1000)
      if (nowS === elapsedS) return
      elapsedS = nowS
      const names = running.size > 3 ? plural(running.size, 'case') : [...running].join(', ')
      const status = `${finished} of ${cases.length} done after ${formatDurationShort(elapsedS)}; running ${names}`
      display.busy(status)
      if (!process.stderr.isTTY && elapsedS - printedAtS >= SILENCE_S_MAX) print(status)
    },
    repeating(name, reason) {
      running.delete(name)
      print(`Repeating ${name}: ${reason}`)
    },
    finished({ name, runs }) {
      running.delete(name)
      finished++
      const [{ result, reason }] = runs
      const { mark, tone } = LOOKS[result]
      if (reason !== 'interrupted')
        print([{ text: mark, tone }, ` ${name}: ${resultText(result, runs)}`])
    },
  }
}
