import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { buildHistory, historyRun, sampleHistory } from '../../../analysis/history/build-history.ts'
import type { History } from '../../../analysis/history/history.ts'
import { historyDocument } from '../../../analysis/history/history-document.ts'
import { HOSTILE } from '../../support/hostile-record.ts'
import {
  blocksIn,
  factsIn,
  outlineOf,
  partIds,
  partIn,
  rowsIn,
  saidIn,
  tableIn,
  warningsIn,
} from '../../support/in-document.ts'
import {
  historyOf,
  metricNamed,
  sampleCommits,
  sampleHistoryRun,
  steppedHistory,
  steppedRuns,
} from '../../support/sample-history.ts'
import { shownRun } from '../../support/shown-run.ts'

describe('the document of a history', () => {
  const document = historyDocument(steppedHistory())

  test('opens with its change points, each with commit, size and position', () => {
    assert.equal(document.title, 'rtt.p50 over 40 commits, 121 runs')
    assert.equal(document.verdict?.tone, 'attention')
    assert.match(
      document.verdict.text,
      /^rtt\.p50 rose by [\d.]+ % at c0250000 “change 25”, from [\d.]+ µs to [\d.]+ µs\.$/,
    )
    assert.deepEqual(outlineOf(document), [
      'list',
      'charts',
      'warnings',
      'text',
      'points',
      'common',
      'others',
    ])
    const [, step, subject, culprit] = saidIn(document).split('\n')
    assert.match(
      step ?? '',
      /^rtt\.p50 at c0250000 \+[\d.]+ % \(.*\), worse: [\d.]+ µs → [\d.]+ µs$/,
    )
    assert.equal(subject, 'change 25')
    assert.equal(culprit, 'The first commit after c0240000.')
  })

  test('has a sparkline with the change point marked', () => {
    assert.match(saidIn(document), /^c0000000 [▁-█]{41} c0390000\+\n {34}▲$/m)
  })

  test('lists the newest commits first, and marks those with uncommitted changes', () => {
    const rows = rowsIn(document, 'Points')
    assert.equal(rows.length, 41)
    assert.deepEqual(rows[0], ['c0390000+', '108 µs', '', '1', '2026-02-09', 'change 39'])
    const marked = tableIn(document, 'Points').rows.filter(([, value]) => typeof value !== 'string')
    assert.equal(marked.length, 1)
    assert.match(warningsIn(document).join(), /1 point marked \+/)
  })

  test('names the runs that cannot be compared, and how to see them', () => {
    assert.equal(
      saidIn(partIn(document, 'others')),
      '3 runs of 1 commit: agents 6 instead of 4\nswimbench history --like c039-3',
    )
  })

  test('shows the rough p99 that a short run printed, and gives it no point', () => {
    const record = shownRun()
    const runs = [historyRun({ ...record, rtt: { ...record.rtt, rough: { p99: 0.0011 } } })]
    const history = buildHistory({ runs })
    assert.match(factsIn(historyDocument(history))['RTT p99'], /^~1\.10 ms at 90873ee0\+?; rough/)
    assert.equal(history.series[1].spreads[0].median, null)
  })

  test('says that it is too short, and what is missing', () => {
    const short = historyDocument(
      historyOf({ runs: [sampleHistoryRun({ sha: 'a', rttP50S: null })] }),
    )
    assert.match(
      short.verdict?.text ?? '',
      /^There are too few commits to tell a change from noise/,
    )
    assert.match(factsIn(short)['RTT p50'] ?? '', /^no data: too few samples, or not/)
    assert.deepEqual(blocksIn(short, 'charts'), [])
    assert.match(warningsIn(short).join(), /change points need 20 clean commits; there are 0/)
    assert.ok(!partIds(short).includes('others'))
  })

  test('names both commits of a short history, with their values', () => {
    const runs = [
      sampleHistoryRun({ sha: 'a' }),
      sampleHistoryRun({ sha: 'b', rttP50S: 120e-6, run: 1 }),
    ]
    const short = historyDocument(historyOf({ runs }))
    assert.match(short.verdict?.text ?? '', /^rtt\.p50 was 100 µs at a and 120 µs at b\. /)
    assert.match(saidIn(short), /^a {2}100 µs\nb {2}120 µs$/m)
  })

  test('shows the value of a single commit without a chart', () => {
    const single = historyDocument(historyOf({ runs: [sampleHistoryRun({ sha: 'a' })] }))
    assert.equal(factsIn(single)['RTT p50'], '100 µs')
    assert.deepEqual(blocksIn(single, 'charts'), [])
  })

  test('names the few kinds of run that are closest, and counts the others', () => {
    const runs = [5, 4, 3, 2, 1].map((run) =>
      sampleHistoryRun({
        sha: null,
        run,
        circumstances: { nodes: run, scenario: run > 3 ? 'crash' : 'steady' },
      }),
    )
    const shown = [0, 9].map((run) =>
      sampleHistoryRun({ sha: null, run, circumstances: { nodes: 9, scenario: 'steady' } }),
    )
    const others = saidIn(
      partIn(historyDocument(historyOf({ runs: [...runs, ...shown] })), 'others'),
    )
    assert.deepEqual(
      others.match(/^1 run of .*$/gm),
      [3, 2, 1].map((nodes) => `1 run of 1 commit: agents ${nodes} instead of 9`),
    )
    assert.match(others, /^2 more kinds of run differ/m)
  })

  test('says so when there is no change point', () => {
    const runs = sampleCommits(25).map(({ sha }) => sampleHistoryRun({ sha }))
    const flat = historyDocument(historyOf({ runs }))
    assert.deepEqual(flat.verdict, {
      tone: 'good',
      text: 'No lasting change in rtt.p50 was found from c0000000 to c0240000.',
    })
    assert.match(saidIn(flat), /^RTT p50 {2}100 µs/m)
  })

  test('lists negligible changes separately in one dimmed sentence', () => {
    const runs = steppedRuns(sampleCommits(40), 20, 1.03)
    const slight = historyDocument(historyOf({ runs }))
    assert.deepEqual(slight.verdict, {
      tone: 'good',
      text: 'No relevant change in rtt.p50 was found from c0000000 to c0390000.',
    })
    assert.ok(!outlineOf(slight).includes('list'))
    assert.match(
      saidIn(slight),
      /^Within the margin or the noise: rtt\.p50 \+[23]\.\d % at c0200000\.$/m,
    )
    assert.doesNotMatch(saidIn(slight), /▲/)
  })

  test('does not let an outlier flatten the other values', () => {
    const runs = sampleCommits(40).map(({ sha }, index) => {
      return sampleHistoryRun({ sha, rttP50S: index === 7 ? 0.01 : index < 20 ? 0.0001 : 0.0002 })
    })
    assert.match(saidIn(historyDocument(historyOf({ runs }))), / ▁{7}█▁{12}█{20} /)
  })

  test('of plain samples is a list of runs', () => {
    const runs = [1.5, 2].map((value, index) => ({
      id: `#${index + 1}`,
      values: { value },
      startedAt: null,
      bareRttP50S: null,
    }))
    const quantity = { ...metricNamed('rtt.p50'), id: 'value', title: 'value' }
    const plain = historyDocument(
      sampleHistory({ label: 'other', runs }, [quantity], '2 numbers', undefined),
    )
    assert.deepEqual(plain.about, ['other: 2 numbers'])
    assert.equal(partIn(plain, 'points').title, 'Runs')
    assert.deepEqual(rowsIn(plain, 'Points'), [
      ['#2', '2.00 s'],
      ['#1', '1.50 s'],
    ])
    assert.ok(!partIds(plain).includes('common'))
  })

  test('sanitizes commit subjects in chart data too', () => {
    const history: History = steppedHistory()
    const points = history.points.map((point) => ({ ...point, subject: HOSTILE, label: HOSTILE }))
    assert.doesNotMatch(JSON.stringify(historyDocument({ ...history, points })), /\u202e/)
  })
})
