import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { type Document, plainText, type Table } from '../../../analysis/documents/document.ts'
import { renderPage } from '../../../analysis/documents/render/page.ts'
import { recordedDocument } from '../../../analysis/report/recorded-document.ts'
import { NO_ASSETS } from '../../support/no-assets.ts'
import { sampleView } from '../../support/sample-comparison.ts'
import { samplePerfStat } from '../../support/sample-perf-stat.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { shownRun } from '../../support/shown-run.ts'

const NOTHING = { runs: [], captures: [], surveys: [], comparisons: [] }
const crashed = sampleRun({ agents: 5, durationS: 30, crashes: 2 }).record

function rowsOf({ blocks }: Document, id: string): string[][] {
  const tables = blocks.flatMap((block) =>
    block.kind === 'part' && block.id === id ? block.blocks : [],
  )
  return (tables[0] as Table).rows.map((row) => row.map(plainText))
}

describe('the list of stored results', () => {
  test('lists each kind newest first, with its main finding', () => {
    const comparison = sampleView({ change: 0.2 }).comparison
    const document = recordedDocument(
      {
        runs: [
          { record: shownRun({ id: 'older', startedAt: '2026-11-21T10:00:00.000Z' }) },
          { record: { ...crashed, id: 'newer', startedAt: '2026-11-22T10:00:00.000Z' } },
        ],
        captures: [{ record: samplePerfStat() }],
        surveys: [
          {
            id: 'survey-1',
            startedAt: '2026-01-02T00:00:00.000Z',
            finished: 3,
            planned: 8,
            command: 'compare serf memberlist swimbench',
          },
        ],
        comparisons: [{ record: comparison, startedAt: '2026-11-23T10:00:00.000Z' }],
      },
      'results',
    )
    assert.equal(document.title, '2 runs, 1 sweep, 1 comparison, 1 capture in results')
    const [newer = [], older = []] = rowsOf(document, 'runs')
    assert.deepEqual([newer[0], older[0]], ['newer', 'older'])
    assert.deepEqual(older.slice(1, 5), ['2026-11-21 10:00', '579 µs', '–', ''])
    assert.deepEqual(older.slice(6, 9), ['steady', '3', '30 s'])
    assert.match(newer[4] ?? '', /^[\d.]+ s$/)
    const [compared = []] = rowsOf(document, 'comparisons')
    assert.equal(compared[3], 'Regression')
    assert.match(compared[4] ?? '', /^RTT p50 is [\d.]+ % slower/)
    assert.equal(rowsOf(document, 'captures')[0]?.[2], '127.0.0.1:9000')
    assert.deepEqual(rowsOf(document, 'surveys')[0]?.slice(2), [
      '3 of 8',
      'compare serf memberlist swimbench',
    ])
  })

  test('links only to reports that exist', () => {
    const page = renderPage(
      recordedDocument(
        {
          ...NOTHING,
          runs: [
            { record: shownRun(), page: 'results/a run/report.html' },
            { record: shownRun({ id: 'unreported' }) },
          ],
        },
        'results',
      ),
      NO_ASSETS,
    )
    assert.deepEqual(page.match(/<th scope="row"[^>]*>.*?<\/th>/g), [
      '<th scope="row" class="text"><a href="./results/a%20run/report.html">20261122-193301-steady-3x-ab12</a></th>',
      '<th scope="row" class="text">unreported</th>',
    ])
  })

  test('says how to record a run if there are none', () => {
    const { title, blocks } = recordedDocument(NOTHING, 'results')
    assert.equal(title, 'No runs in results')
    assert.match(JSON.stringify(blocks), /swimbench run --duration 30s/)
  })
})
