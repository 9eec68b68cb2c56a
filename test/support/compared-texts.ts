/** Compares two texts of samples as `compare old=FILE new=FILE` does, without files. */

import { withDecision } from '../../analysis/compare/report/comparison-verdict.ts'
import { parseSamples } from '../../analysis/compare/samples/parse-samples.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import { judgeComparison } from '../../harness/compare/judge-sides.ts'
import { sampleSides } from '../../harness/compare/samples/sample-sides.ts'
import type { SampleSource } from '../../harness/compare/samples/sample-source.ts'

type Argument = Partial<Pick<SampleSource, 'name' | 'unit' | 'better' | 'pattern'>>

export async function compareTexts(
  base: string,
  candidate: string,
  ofBase: Argument = {},
  ofCandidate = ofBase,
): Promise<Comparison> {
  const sides = sampleSides({
    base: sourceOf('old', base, ofBase),
    candidate: sourceOf('new', candidate, ofCandidate),
  })
  const folders = { resultsDir: '/nonexistent', tracesDir: '/nonexistent' }
  const comparison = withDecision(
    await judgeComparison(sides, {
      margin: 0.05,
      primary: undefined,
      normalizeBy: 'none',
      seed: 1,
      ...folders,
    }),
  )
  return comparison
}

/** What the verdict of a comparison rests on, for the pin of a calibration. */
export function figuresOf({ verdict, decision, changes = [], metrics }: Comparison) {
  return {
    verdict,
    exitCode: decision?.exitCodes.regression,
    changes: changes.length,
    metrics: metrics.map((one) => [one.verdict, one.base.runs, one.interval, one.pAdjusted, one.q]),
  }
}

function sourceOf(
  label: string,
  text: string,
  { name, unit, better, pattern = label }: Argument,
): SampleSource {
  const files = [{ path: pattern, ...parseSamples(text, { label, name, unit }) }]
  return { label, pattern, isPattern: false, name, unit, better, files }
}

/** Values with log-normal noise of this relative size. */
export function noisy(level: number, count: number, noise: number, random: () => number): number[] {
  const normal = (): number =>
    Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
  return Array.from({ length: count }, () => level * Math.exp(noise * normal()))
}

export function goLines(name: string, timesNs: readonly number[], measures = ''): string {
  return timesNs
    .map((timeNs) => `Benchmark${name}-8\t1000\t${timeNs} ns/op\t${measures}\n`)
    .join('')
}
