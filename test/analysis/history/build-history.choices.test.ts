/** Which runs, metrics and values a history chooses. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { historyRun, sampleHistory } from '../../../analysis/history/build-history.ts'
import { FLAWLESS, flawed } from '../../support/flawed-runs.ts'
import {
  historyOf,
  metricNamed,
  sampleHistoryRun as run,
  sampleCommits,
} from '../../support/sample-history.ts'

const shas = sampleCommits(4).map(({ sha }) => sha)

test('a run has its commit, its versions and whether members crashed', () => {
  const environment = { ...FLAWLESS.environment, node: 'v24', kernel: '6.1' }
  const commit = { sha: 'a', dirty: false }
  const made = historyRun({ ...FLAWLESS, environment, commit })
  assert.deepEqual(
    [made.id, made.commit, made.versions, made.circumstances.nodes, made.hasCrashes],
    [FLAWLESS.id, commit, { Node: 'v24', kernel: '6.1' }, 3, false],
  )
  assert.equal(historyRun(flawed('crashes-missed')).hasCrashes, true)
})

test('only percentiles that lack an interval and were observed have a rough value', () => {
  const roughOf = (rtt) => historyRun({ ...FLAWLESS, rtt, slowest: [] }).rough
  const rtt = {
    ...FLAWLESS.rtt,
    count: 20,
    max: 9,
    p50: 1,
    p90: null,
    p95: null,
    p99: null,
    p999: 8,
    rough: { p50: 1, p90: 3 },
  }
  assert.deepEqual(roughOf(rtt), { 'rtt.p90': 3, 'rtt.p99': 9 })
  assert.deepEqual([null, { ...rtt, count: 0 }].map(roughOf), [{}, {}])
})

test('a series shows the rough median of its newest point only if no point has a value', () => {
  const seriesWith = (rttP50S, ...roughs) => {
    const newest = roughs.map((value, at) => ({
      ...run({ sha: shas[2], run: at, rttP50S: null }),
      rough: value && { 'rtt.p50': value },
    }))
    const older = [run({ sha: shas[0], rttP50S }), run({ sha: shas[1], rttP50S: null })]
    return historyOf({ runs: [...older, ...newest] }).series[0]
  }
  assert.equal(seriesWith(null, 1, 9, undefined, 2).rough, 2)
  for (const series of [seriesWith(0.1, 1), seriesWith(null, undefined)])
    assert.ok(!('rough' in series))
})

test('the default metrics follow from what any run has measured', () => {
  const idsWith = (more) =>
    historyOf({
      runs: [run({ sha: shas[0] }), { ...run({ sha: shas[1] }), ...more }],
      metrics: undefined,
    })
      .series.map(({ id }) => id)
      .sort()
  const rollout = { 'peers.joinTime': 1, 'peers.backlog': 5, 'peers.cpuPerReplaced': 1 }
  for (const [more, expected] of [
    [{}, ['rtt.p50', 'rtt.p99']],
    [{ hasCrashes: true }, ['detection.all', 'detection.first']],
    [
      { values: { 'updates.missed': 0 } },
      ['updates.cpuPerUpdate', 'updates.latency.p50', 'updates.latency.p99'],
    ],
    [{ values: { 'peers.joinTime': 1 } }, ['cpu.perAgent', 'memory.perAgent']],
    [{ values: rollout }, ['memory.perAgent', 'peers.scenarioCpu']],
  ])
    assert.deepEqual(idsWith(more), expected)
})

/** A run of each of these commits, on these days of June. */
const group = (circumstances, commits, days = []) =>
  commits.map((index, at) =>
    run({ sha: shas[index], run: at, circumstances, startedAt: `2026-06-0${days[at] ?? 1}` }),
  )

test('of groups with as many commits, the one with more runs is shown, and then the one measured last', () => {
  for (const [winner, loser] of [
    [
      [[0, 1]],
      [
        [0, 0, 0],
        [9, 9, 9],
      ],
    ],
    [
      [[0, 0, 1]],
      [
        [0, 1],
        [9, 9],
      ],
    ],
    [
      [
        [0, 1, 2],
        [5, 1, 1],
      ],
      [
        [0, 1, 2],
        [2, 4, 3],
      ],
    ],
  ]) {
    const runs = [...group({ nodes: 4 }, ...winner), ...group({ nodes: 6 }, ...loser)]
    for (const given of [runs, runs.toReversed()])
      assert.equal(historyOf({ runs: given }).circumstances.nodes, 4)
  }
})

test('the other groups are listed with the most similar first', () => {
  const runs = [
    ...group({ nodes: 4, host: 'a' }, [0, 1, 2]),
    ...group({ nodes: 6, host: 'b' }, [0, 1]),
    ...group({ nodes: 6, host: 'a' }, [3]),
  ]
  assert.deepEqual(
    historyOf({ runs }).others.map(({ commits, differences }) => [commits, differences.length]),
    [
      [1, 1],
      [2, 2],
    ],
  )
})

test('plain samples have no commits, circumstances or other groups, and all of them count by default', () => {
  const runs = ['#1', '#2'].map((id) => ({ id, values: { 'rtt.p50': 1 } }))
  const history = sampleHistory({ label: 'a', runs }, [metricNamed('rtt.p50')], 'b', undefined)
  const common = { sha: null, dirty: false, subject: null, at: null, position: null }
  assert.deepEqual(
    history.points,
    runs.map(({ id }) => ({ ...common, label: id, runs: [id] })),
  )
  assert.deepEqual([history.circumstances, history.others], [{}, []])
  assert.deepEqual(
    history.warnings.map(({ code, advice }) => [code, advice]),
    [['too-few-for-change-points', null]],
  )
})

test('a newer clean commit of the same subject and scenario that is left out is a warning', () => {
  const usual = { implementation: 'a', scenario: 'steady', host: 'old' }
  const warningWith = (changes, more, like) => {
    const newer = run({ sha: shas[3], run: 7, circumstances: { ...usual, ...changes }, ...more })
    const { warnings } = historyOf({ runs: [newer, ...group(usual, [1, 2])], like })
    return warnings.find(({ code }) => code === 'newest-left-out')
  }
  const host = 'new'
  const { message, advice } = warningWith({ host })
  assert.match(`${message} ${advice}`, /^c0030000 is newer.* --like c003-7$/)
  for (const given of [
    [{}],
    [{ implementation: 'b' }],
    [{ scenario: 'crash' }],
    [{ host }, { dirty: true }],
    [{ host }, { sha: shas[0] }],
    [{ host }, { sha: shas[2], startedAt: '2026-01-01' }],
    [{ host }, {}, 'c001-0'],
  ])
    assert.equal(warningWith(...given), undefined, JSON.stringify(given))
})
