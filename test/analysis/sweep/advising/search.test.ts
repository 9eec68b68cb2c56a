/** Tests the search with synthetic clusters, whose results for each candidate come from a table. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { advised, nextTrial, triedOf } from '../../../../analysis/sweep/advising/search.ts'
import { type AdvisedRuns, advisedRuns, WITHIN_S } from '../../../support/advised-runs.ts'

const RUNS = 20
const wish = { withinS: WITHIN_S, deathsPerDay: 1 }

/** `hours` is the total over all runs. */
type Made = { readonly name: string; readonly family: string } & Omit<AdvisedRuns, 'runs'>

const slow = { late: 60, wrong: 0, hours: 96 }
const fine = { late: 0, wrong: 0, hours: 90 }
const wrong = { late: 0, wrong: 400, hours: 96 }

/** The goal allows one false death in five days. */
const nearlyFine = { late: 0, wrong: 4, hours: 480 }

/** Returns the trials, as `name×runs`, and the final advice. `most` is the limit on runs per candidate. */
function search(candidates: readonly Made[], most = RUNS) {
  const records = new Map<Made, ReturnType<typeof advisedRuns>>()
  const steps: string[] = []
  const recordsOf = (one: Made) => records.get(one) ?? []
  for (;;) {
    const next = nextTrial(candidates, recordsOf, wish, most)
    if (next === undefined) break
    const { candidate, runs } = next
    assert.ok(runs > recordsOf(candidate).length, 'it asks for runs that are there')
    steps.push(`${candidate.name}×${runs}`)
    const share = runs / most
    const made = { wrong: Math.round(candidate.wrong * share), hours: candidate.hours * share }
    records.set(candidate, advisedRuns({ runs, late: candidate.late, ...made }))
  }
  const tried = [...records].map(([{ name }, own]) => triedOf({ name, records: own }, wish))
  const best = advised(tried)
  return { steps, advice: best && [best.point.name, best.standing] }
}

describe('a search for settings', () => {
  test('takes the first candidate that meets the goal, and spends few runs on rejected ones', () => {
    const { steps, advice } = search([
      { name: 'a', family: 'a', ...slow },
      { name: 'b', family: 'b', ...fine },
      { name: 'c', family: 'c', ...fine },
    ])
    assert.deepEqual(steps, ['a×4', 'b×4', 'b×16', 'b×20'])
    assert.deepEqual(advice, ['b', 'good'])
  })

  test('skips shorter suspicion timeouts if a longer one has too many false deaths', () => {
    const { steps, advice } = search([
      { name: '1s-long', family: '1s', ...wrong },
      { name: '1s-short', family: '1s', ...wrong },
      { name: '500ms', family: '500ms', ...fine },
    ])
    assert.deepEqual(steps, ['1s-long×4', '500ms×4', '500ms×16', '500ms×20'])
    assert.deepEqual(advice, ['500ms', 'good'])
  })

  test('tries a shorter suspicion timeout if a longer one is too slow', () => {
    const { advice } = search([
      { name: 'long', family: '1s', ...slow },
      { name: 'short', family: '1s', ...fine },
    ])
    assert.deepEqual(advice, ['short', 'good'])
  })

  test('stops at a candidate without false deaths even if the runs are too short to prove the goal', () => {
    const { steps, advice } = search([
      { name: 'a', family: 'a', ...fine, hours: 10 },
      { name: 'b', family: 'b', ...fine, hours: 10 },
    ])
    assert.deepEqual(steps, ['a×4', 'a×16', 'a×20'])
    assert.deepEqual(advice, ['a', 'unseen'])
  })

  test('gives the maximum number of runs to a promising candidate with occasional false deaths', () => {
    const { steps, advice } = search(
      [
        { name: 'a', family: 'a', ...nearlyFine },
        { name: 'b', family: 'b', ...fine },
      ],
      100,
    )
    assert.deepEqual(steps, ['a×4', 'a×16', 'a×19', 'a×100'])
    assert.deepEqual(advice, ['a', 'good'])
  })

  test('does not advise a candidate with one false death whose rate may exceed the goal', () => {
    const { steps, advice } = search([
      { name: 'long', family: '1s', late: 0, wrong: 1, hours: 24 },
      { name: 'short', family: '1s', ...fine },
      { name: 'other', family: '500ms', ...fine },
    ])
    assert.deepEqual(
      steps,
      ['long', 'other'].flatMap((name) => [`${name}×4`, `${name}×16`, `${name}×20`]),
    )
    assert.deepEqual(advice, ['other', 'good'])
  })

  test('advises nothing if no candidate meets the goal', () => {
    const { steps, advice } = search([
      { name: 'a', family: 'a', ...slow },
      { name: 'b', family: 'b', ...wrong },
    ])
    assert.deepEqual(steps, ['a×4', 'b×4'])
    assert.equal(advice, undefined)
  })
})
