/** `--threshold 'rtt.p99<1ms'`: what a run must reach, read before anything is started. */
import { Flags } from '@oclif/core'
import { parseThreshold, type Threshold } from '../../../analysis/figures/thresholds.ts'
import { closest } from '../../machine/closest.ts'
import { UserError } from '../../machine/errors.ts'

export const thresholdFlag = Flags.string({
  summary: "Pass/fail condition, such as 'rtt.p95<5ms'. Repeatable. Exits with 99 if one fails.",
  helpValue: '<metric><limit>',
  multiple: true,
  multipleNonGreedy: true,
})

export function readThreshold(text: string): Threshold {
  const parsed = parseThreshold(text)
  if (parsed.ok) return parsed.threshold
  const { problem, known, meant } = parsed
  const near = meant === undefined ? undefined : closest(meant, known)
  const advice = [
    near === undefined ? '' : `Did you mean ${near}?`,
    known.length === 0 ? '' : `Metrics: ${known.join(', ')}.`,
    known.length === 0 ? "Quote it: --threshold 'rtt.p95<5ms', with <, <=, >, >=, == or !=." : '',
  ]
  throw new UserError(problem, {
    suggestion: advice.filter((one) => one !== '').join(' '),
    exitCode: 2,
  })
}
