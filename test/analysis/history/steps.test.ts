import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { buildHistory } from '../../../analysis/history/build-history.ts'
import type { HistoryRun, HistorySeries, HistoryStep } from '../../../analysis/history/history.ts'
import {
  historyOf,
  metricNamed,
  sampleCommits,
  sampleHistoryRun,
  steppedRuns,
} from '../../support/sample-history.ts'

const commits = sampleCommits(40)

function stepsOf(runs: readonly HistoryRun[]): readonly HistoryStep[] {
  const metrics = [metricNamed('rtt.p50')]
  const history = buildHistory({ runs, metrics, commits, since: undefined, like: undefined })
  return history?.series[0]?.steps ?? []
}

describe('a step', () => {
  test('is found at its commit, with its size', () => {
    const steps = stepsOf(steppedRuns(commits, 25, 1.1))
    assert.equal(steps.length, 1)
    const [step] = steps as [HistoryStep]
    assert.deepEqual(
      [step.from, step.to, step.direction, step.scale, step.commits],
      [24, 25, 'worse', 'ratio', 1],
    )
    const [low, high] = step.interval ?? [0, 0]
    assert.ok(low < 0.1 && 0.1 < high && high - low < 0.02, `${low} … ${high}`)
    assert.ok(Math.abs(step.change - 0.1) < 0.01)
    assert.ok(Math.abs(step.before - 0.0001) < 1e-6 && Math.abs(step.after - 0.00011) < 1e-6)
    assert.ok(step.p < 0.001)
  })

  test('downwards is an improvement', () => {
    assert.equal(stepsOf(steppedRuns(commits, 20, 0.9))[0]?.direction, 'better')
  })

  test('counts the commits that were not measured', () => {
    const gap = new Set([23, 24].map((index) => commits[index]?.sha))
    const runs = steppedRuns(commits, 25, 1.1).filter(({ commit }) => !gap.has(commit?.sha))
    const [step] = stepsOf(runs)
    assert.equal(step?.commits, 3)
  })

  test('is not caused by runs with uncommitted changes', () => {
    const runs = steppedRuns(commits, 99, 1)
    const dirty = commits
      .slice(20)
      .map(({ sha }) => sampleHistoryRun({ sha, dirty: true, rttP50S: 0.0002 }))
    assert.deepEqual(stepsOf([...runs, ...dirty]), [])
  })

  test('is not found in pure noise', () => {
    assert.deepEqual(stepsOf(steppedRuns(commits, 99, 1)), [])
  })

  test('is neither created nor moved by an outlier, which is reported', () => {
    const wild = commits[21]?.sha
    const runs = steppedRuns(commits, 25, 1.1).map((run) =>
      run.commit?.sha === wild ? { ...run, values: { 'rtt.p50': 0.0005 } } : run,
    )
    const history = historyOf({ runs, commits })
    const [series] = history.series as [HistorySeries]
    assert.deepEqual(
      series.steps.map(({ from, to }) => [from, to]),
      [[24, 25]],
    )
    assert.ok(Math.abs((series.steps[0]?.before ?? 0) - 0.0001) < 1e-6)
    assert.deepEqual(series.strays, [21])
    const told = history.warnings.find(({ code }) => code === 'strays')
    assert.match(told?.message ?? '', /^1 commit .*: c0210000 \(rtt\.p50 500 µs\)$/)
    assert.match(told?.advice ?? '', /`swimbench compare c0200000 c0210000`/)
  })

  test('below the margin is marked as slight', () => {
    assert.deepEqual(
      [1.03, 1.1].map((factor) => stepsOf(steppedRuns(commits, 25, factor))[0]?.isSlight),
      [true, false],
    )
  })

  test('lists the other things that changed at the same commit', () => {
    const runs = steppedRuns(commits, 25, 1.1).map((run, index) => ({
      ...run,
      versions: { Node: index < 75 ? '24.1.0' : '24.2.0', kernel: '6.1' },
      bareRttP50S: index < 75 ? 0.00005 : 0.00006,
    }))
    assert.deepEqual(stepsOf(runs)[0]?.alongside, ['Node 24.1.0 → 24.2.0', 'baseline RTT +20.0 %'])
  })

  test('of a metric that may be zero is a difference', () => {
    const runs = steppedRuns(commits, 25, 1.5).map((run, index) => ({
      ...run,
      values: { 'probes.lost': index < 75 ? 0 : 0.01 },
    }))
    const metrics = [metricNamed('probes.lost')]
    const history = buildHistory({ runs, metrics, commits, since: undefined, like: undefined })
    const [step] = history?.series[0]?.steps ?? []
    assert.deepEqual(
      [step?.to, step?.scale, step?.before, step?.after],
      [25, 'difference', 0, 0.01],
    )
    assert.equal(step?.change, 0.01)
  })
})
