import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allCharts } from '../../../../analysis/documents/document.ts'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { decidedSurvey } from '../../../../analysis/sweep/report/sweep-document.ts'
import { renderDocument } from '../../../../harness/cli/terminal/render-document.ts'
import { type SamplePoint, samplePoint } from '../../../support/sample-survey.ts'

const documentOf = (...points: SamplePoint[]) =>
  decidedSurvey({ command: 'compare', id: 'survey-1', points: points.map(samplePoint) }).document
const quick = [4, 4.1, 4.2]

describe('the report of a sweep', () => {
  test('of one configuration lists its metrics with their intervals', () => {
    const text = renderMarkdown(documentOf({ side: 'a', knownAfterS: quick }))
    assert.match(text, /full detection time \| 4\.10 s \| 3\.\d+ s … 4\.\d+ s/)
    assert.match(text, /declared dead per 1,000 member-hours \| 0 \| at most/)
  })

  test('of several configurations has a row for each, and one chart of all', () => {
    const document = documentOf(
      { side: 'serf', knownAfterS: quick },
      { side: 'mine', knownAfterS: [9, 9.1, 9.3], wrong: 2 },
    )
    assert.match(renderMarkdown(document), /serf \| 0 of 3/)
    const charts = allCharts(document.blocks)
    assert.deepEqual(
      charts.map(({ id }) => id),
      ['speed-and-mistakes'],
    )
    assert.deepEqual(
      charts[0]?.table.rows.map(([name, , missed]) => [name, missed]),
      [
        ['serf', '0'],
        ['mine', '0'],
      ],
    )
  })

  test('gives a note about the machine no warning mark', () => {
    const point = samplePoint({ side: 'a', knownAfterS: quick })
    const warnings = [{ code: 'busy-machine', message: 'the load was 9', advice: null }]
    const records = point.records.map((record) => ({ ...record, warnings }))
    const points = [{ ...point, records }]
    const text = renderMarkdown(
      decidedSurvey({ command: 'compare', id: 'survey-1', points }).document,
    )
    assert.match(text, /About this machine: the load was 9/)
  })

  test('charts every metric over the swept flag', () => {
    const at = (suspicion: string, knownAfterS: number[]) => {
      return { side: 'a', knownAfterS, settings: { suspicion } }
    }
    const charts = allCharts(documentOf(at('2s', quick), at('4s', [8, 8.1, 8.3])).blocks)
    const chart = charts.find(({ id }) => id === 'swept-suspicion-lastverdict')
    assert.deepEqual(
      chart?.table.rows.map(([value, , mean]) => [value, mean]),
      [
        ['2s', '4.10 s'],
        ['4s', '8.13 s'],
      ],
    )
  })

  test('charts the reported cluster size if members disagreed', () => {
    const sizesOf = (...points: SamplePoint[]) =>
      allCharts(documentOf(...points).blocks).find(({ id }) => id === 'cluster-size')
    const agreed = { side: 'a', knownAfterS: quick }
    assert.equal(sizesOf(agreed), undefined)
    assert.match(sizesOf({ ...agreed, seen: 7 })?.summary ?? '', /7 of 10 members/)
    assert.deepEqual(sizesOf(agreed, { ...agreed, side: 'b', seen: 7 })?.table.rows, [
      ['b', '70.0 %', '7 of 10'],
    ])
  })

  test('of a simulated library keeps detection time, false deaths and traffic in 80 columns', () => {
    const traffic = { bytesPerMemberPerSecond: 416, packetsPerMemberPerSecond: 5 }
    const points = ['0', '10%'].map((loss) => {
      const point = samplePoint({ side: 'foca', settings: { loss }, knownAfterS: quick, wrong: 2 })
      const records = point.records.map((one) => ({ ...one, world: 'simulated', traffic }))
      return { ...point, records }
    })
    const document = decidedSurvey({ command: 'simulate', id: 'simulate-1', points }).document
    const text = renderDocument(document, { columns: 80, paint: (_, plain) => plain })
    assert.match(text, /loss 10% +0 of 3 +4\.10 s .* 2,000 .*416 B/)
  })

  test('leaves out points without a run', () => {
    const empty = { side: 'b', knownAfterS: [] }
    assert.doesNotMatch(
      renderMarkdown(documentOf({ side: 'a', knownAfterS: quick }, empty)),
      /\bb\b/,
    )
  })
})

test('a sweep gets no ✓ while a configuration or a run is missing, or a threshold is missed', () => {
  const points = [
    samplePoint({ side: 'serf', knownAfterS: quick }),
    samplePoint({ side: 'mine', knownAfterS: [9, 9.1, 9.3] }),
  ]
  const toneWith = (more) =>
    decidedSurvey({ command: 'compare', id: 'survey-1', points, ...more }).document.verdict.tone
  const thresholds = [{ isMet: false }]
  const records = points[1].records.map((record) => ({ ...record, thresholds }))
  assert.deepEqual(
    [
      toneWith({}),
      toneWith({ points: [...points, { side: 'third', settings: {}, records: [] }] }),
      toneWith({ planned: 12 }),
      toneWith({ problems: ['the network failed'] }),
      toneWith({ points: [points[0], { ...points[1], records }] }),
    ],
    ['good', 'attention', 'attention', 'attention', 'bad'],
  )
})
