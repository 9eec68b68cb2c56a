/** Error rates of step detection in the presence of outliers, from 100 synthetic histories of each kind. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { HistorySeries } from '../../analysis/history/history.ts'
import { historyOf, sampleCommits, sampleHistoryRun } from '../support/sample-history.ts'
import { normalFrom } from '../support/simulated-runs.ts'

const HISTORIES = 100
const COMMITS = 60
const SPREAD = 0.03
const commits = sampleCommits(COMMITS)

/** Builds one run per commit. `levels` gives each commit's true factor, and `wild` the factors of the outliers. */
function seriesOf(
  seed: number,
  levels: (index: number) => number,
  wild: Readonly<Record<number, number>>,
): HistorySeries {
  const normal = normalFrom(seed)
  const runs = commits.map(({ sha }, index) => {
    const noise = Math.exp(SPREAD * normal())
    return sampleHistoryRun({ sha, rttP50S: 1e-4 * noise * levels(index) * (wild[index] ?? 1) })
  })
  const [series] = historyOf({ runs, commits }).series
  assert.ok(series)
  return series
}

function counted(holds: (seed: number) => boolean): number {
  return Array.from({ length: HISTORIES }, (_, index) => index + 1).filter(holds).length
}

const WILD = {
  'an outlier': { 20: 5 },
  'a low outlier': { 20: 0.3 },
  'two consecutive outliers': { 20: 5, 21: 3 },
  'an outlier at the start': { 0: 5 },
  'two outliers at the start': { 0: 3, 1: 5 },
  'an outlier at the end': { 59: 5 },
  'two outliers at the end': { 58: 5, 59: 3 },
  'scattered outliers': { 3: 2, 17: 4, 31: 0.5, 32: 5, 50: 8 },
}

describe(`of ${HISTORIES} histories of ${COMMITS} commits with a spread of 3 %`, () => {
  for (const [what, wild] of Object.entries(WILD)) {
    test(`with ${what}, at most 5 report a false step`, () => {
      const wrong = counted((seed) => seriesOf(seed, () => 1, wild).steps.length > 0)
      assert.ok(wrong <= 5, `${wrong}`)
    })
  }

  const stepped = (index: number) => (index < 30 ? 1 : 1.1)

  for (const [what, wild] of Object.entries({
    'no outlier': {},
    'an outlier four commits before the step': { 26: 5 },
    'two outliers right before the step': { 28: 5, 29: 4 },
    'an outlier right after the step': { 31: 5 },
  })) {
    test(`with ${what}, 95 locate a 10 % step within two non-outlier commits, and 90 report no other step`, () => {
      const found = (seed: number) => seriesOf(seed, stepped, wild).steps.map(({ to }) => to)
      const aside = (to: number) =>
        commits.filter((_, index) => {
          return Math.min(to, 30) <= index && index < Math.max(to, 30) && !(index in wild)
        }).length
      const right = counted((seed) => found(seed).some((to) => aside(to) <= 2))
      assert.ok(right >= 95, `${right}`)
      const alone = counted((seed) => found(seed).length === 1)
      assert.ok(alone >= 90, `${alone}`)
    })
  }
})
