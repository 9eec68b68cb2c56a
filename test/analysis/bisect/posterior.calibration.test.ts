/** Whole bisections of generated graphs, with drawn runs. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { conclude, locationOf } from '../../../analysis/bisect/conclude.ts'
import { decideCommit, decideEnds, planLooks } from '../../../analysis/bisect/decide.ts'
import { decideRate, decideRateEnds } from '../../../analysis/bisect/failure-search.ts'
import type { Bisection, BisectionStep } from '../../../analysis/records/bisection.ts'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'
import { type GeneratedGraph, generateGraph } from '../../support/commit-graph.ts'

type Search = Pick<Bisection, 'commits' | 'bases' | 'steps'>
type Measure = (isAffected: boolean, search: Search, random: () => number) => Partial<BisectionStep>

const SEED = Number(process.env['SEED'] ?? 1)

/** Judges after every block, as a search for failing runs does. */
const byRates =
  (before: number, after: number): Measure =>
  (isAffected, search, random) => {
    const [base, candidate] = [
      { runs: 0, failed: 0 },
      { runs: 0, failed: 0 },
    ]
    for (let runs = 1; ; runs++) {
      Object.assign(base, { runs, failed: base.failed + Number(random() < before) })
      const fails = random() < (isAffected ? after : before)
      Object.assign(candidate, { runs, failed: candidate.failed + Number(fails) })
      const decision =
        search.steps.length === 0
          ? decideRateEnds({ good: base, bad: candidate }, runs === 32)
          : decideRate({ ...candidate, others: 0 }, search, runs === 32)
      if (decision.verdict !== 'undecided' || runs === 32)
        return { ...decision, matching: { base, candidate } }
    }
  }

/** The blocks have 7 % of noise, and one in twenty has four times as much. */
const byMetric =
  (change: number): Measure =>
  (isAffected, { commits, steps: [ends] }, random) => {
    const normal = () => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
    const blocks: number[] = []
    for (const look of planLooks(commits.length, [6, 12, 24])) {
      while (blocks.length < look.blocks)
        blocks.push(
          (isAffected ? Math.log1p(change) : 0) + (random() < 0.05 ? 0.28 : 0.07) * normal(),
        )
      const { verdict, confidence, estimate } = ends
        ? decideCommit(blocks, Math.log1p(ends.change ?? 0), look)
        : decideEnds(blocks, Math.log1p(0.05), look)
      if (verdict !== 'undecided')
        return {
          verdict: verdict === 'moved' ? 'bad' : 'good',
          confidence,
          change: Math.expm1(estimate),
        }
    }
    return { verdict: 'undecided' }
  }

function searchOf({ commits, good }: GeneratedGraph): Search {
  const ancestorsOf = (tip: number): Set<number> => {
    const all = new Set([tip])
    for (const one of all) for (const parent of commits[one]?.parents ?? []) all.add(parent)
    return all
  }
  const [ofGood, ofBad] = [ancestorsOf(good), ancestorsOf(commits.length - 1)]
  const range = [...commits.keys()].filter((index) => ofBad.has(index) && !ofGood.has(index))
  const parentsOf = (index: number) => commits[index]?.parents ?? []
  const bases = new Set(range.flatMap(parentsOf).filter((one) => ofGood.has(one) && one !== good))
  return {
    commits: range.map((index) => ({
      sha: `${index}`,
      subject: '',
      parents: parentsOf(index).map(String),
    })),
    bases: [...bases].map((index) => ({ sha: `${index}`, subject: '' })),
    steps: [],
  }
}

function simulate(measure: Measure, count: number, troubleShare: number) {
  const random = seededRandom(SEED)
  const totals = { found: 0, stated: 0, wrong: 0, promisedWrong: 0 }
  for (let round = 0; round < count; round++) {
    const graph = generateGraph(random, 4 + (round % 30), troubleShare)
    const search = searchOf(graph)
    let result = conclude(search)
    while (result.outcome === 'interrupted') {
      const sha = search.steps.length > 0 ? locationOf(search).next : search.commits.at(-1)?.sha
      const { kind, isAffected } = graph.commits[Number(sha)] ?? assert.fail(`no commit ${sha}`)
      const isSkipped = kind === 'does not build' || kind === 'fails otherwise'
      const blank = { blocks: 0, change: null, interval: null, confidence: null, reason: null }
      const step = isSkipped ? {} : measure(isAffected, search, random)
      search.steps.push({ ...blank, sha: `${sha}`, verdict: 'skipped', ...step })
      result = conclude(search)
    }
    if (result.confidence === null) continue
    assert.ok(result.confidence >= 0.95)
    totals.stated += 1
    totals.found += Number(result.culprit?.sha === `${graph.culprit}`)
    totals.wrong += Number(!result.suspects.some(({ sha }) => sha === `${graph.culprit}`))
    totals.promisedWrong += 1 - result.confidence
  }
  return totals
}

const COUNT = Number(process.env['BISECTIONS'] ?? 200)

test('with exact verdicts and no skipped commit, every culprit is found', () => {
  const { found, wrong } = simulate(byRates(0, 1), COUNT, 0)
  assert.deepEqual([found, wrong], [COUNT, 0])
})

for (const [name, measure, foundMin] of [
  ['a crash in every run', byRates(0, 1), 0.75],
  ['a crash in half of the runs', byRates(0, 0.5), 0.7],
  ['a crash in a fifth of the runs', byRates(0, 0.2), 0.1],
  ['a crash that GOOD has too', byRates(0.1, 0.7), 0.65],
  ['a crash that GOOD has half as often', byRates(0.25, 0.55), 0.02],
  ['a fix of a flaky case', byRates(0.6, 0.05), 0.65],
  ['a slowdown of 30 %', byMetric(0.3), 0.65],
  ['a slowdown of 15 %', byMetric(0.15), 0.2],
] as const) {
  test(`${name} is misplaced no more often than the confidence says`, (t) => {
    const totals = simulate(measure, COUNT, 0.15)
    const { found, wrong, promisedWrong } = totals
    t.diagnostic(JSON.stringify(totals))
    // The number of mistakes is about Poisson, so three standard deviations are allowed.
    assert.ok(wrong <= promisedWrong + 3 * Math.sqrt(promisedWrong), JSON.stringify(totals))
    assert.ok(found >= foundMin * COUNT, JSON.stringify(totals))
  })
}

test('a failure that is equally frequent everywhere is almost never blamed on a commit', (t) => {
  const { stated } = simulate(byRates(0.25, 0.25), COUNT, 0)
  t.diagnostic(`${stated} of ${COUNT}`)
  assert.ok(stated <= 0.01 * COUNT, `${stated} of ${COUNT}`)
})

test('if the behaviour changes back and forth, a culprit is still bad and its parents are good', () => {
  const random = seededRandom(SEED)
  let found = 0
  for (let round = 0; round < COUNT; round++) {
    const graph = generateGraph(random, 4 + (round % 30))
    const verdicts = graph.commits.map(
      () => ['good', 'good', 'bad', 'bad', 'skipped'][Math.floor(5 * random())],
    )
    Object.assign(verdicts, { [graph.good]: 'good', [verdicts.length - 1]: 'bad' })
    const search = searchOf(graph)
    let sha = search.commits.at(-1)?.sha
    for (; sha !== undefined; sha = locationOf(search).next) {
      assert.ok(search.steps.every((step) => step.sha !== sha))
      search.steps.push({ sha, verdict: verdicts[Number(sha)], confidence: 0.999 } as BisectionStep)
    }
    const { culprit } = conclude(search)
    if (culprit === null) continue
    found += 1
    const { parents = [] } = graph.commits[Number(culprit.sha)] ?? {}
    assert.equal(verdicts[Number(culprit.sha)], 'bad')
    assert.ok(parents.every((parent) => verdicts[parent] === 'good'))
  }
  assert.ok(found > COUNT / 3, `${found} of ${COUNT}`)
})
