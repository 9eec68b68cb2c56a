import assert from 'node:assert/strict'
import { test } from 'node:test'
import { limitsOf } from '../../../analysis/field/conditions.ts'
import { fieldDocument } from '../../../analysis/field/field-document.ts'
import { captionOf } from '../../../analysis/field/field-panels.ts'
import {
  DETECTION,
  FIELD_METRICS,
  lossesOf,
  placeIn,
  standings,
} from '../../../analysis/field/standings.ts'
import { detections, sampleField } from '../../support/sample-field.ts'

const SMALL = { variant: 'defaults', nodes: 8 } as const
const metricOf = (key) => FIELD_METRICS.find((metric) => metric.key === key)
const ranking = (field, group = SMALL) =>
  standings(field, group, DETECTION).map(({ entry, estimate }) => [entry.name, estimate?.value])
const aheadOf = (field, index = 0) =>
  lossesOf(field, field.entries[index]).map(({ group, ahead }) => [
    group.nodes,
    ...ahead.map(({ name, isClear }) => (isClear ? name : `${name}?`)),
  ])

function withLarger(field, byName) {
  const runs = sampleField(byName).runs.map((run) => ({ ...run, nodes: 16 }))
  return { ...field, runs: [...field.runs, ...runs] }
}

test('timeouts rank after every time, and before what was not measured', () => {
  const field = sampleField({
    failed: [{}],
    missed: detections(1, null, null),
    slow: detections(99),
  })
  assert.deepEqual(ranking(field), [
    ['slow', 99],
    ['missed', Number.POSITIVE_INFINITY],
    ['failed', undefined],
  ])
})

test('an unfinished round counts only until a round is whole', () => {
  const field = sampleField({ a: detections(5, 7, 1) })
  assert.deepEqual(ranking({ ...field, wholeRounds: 2 }), [['a', 6]])
  assert.deepEqual(ranking({ ...field, wholeRounds: 0 }), [['a', 5]])
})

test('a prediction is contradicted only by a whole interval', () => {
  const field = sampleField({
    a: detections(3, 3.1, 3.2),
    b: detections(5, 6, 7),
    c: detections(6, 8, 10),
    d: detections(9, 9.1, 9.2),
  })
  const places = standings(field, SMALL, DETECTION).map(({ estimate }) => placeIn(estimate, [5, 7]))
  assert.deepEqual(places, ['below', 'within', 'inconclusive', 'above'])
})

test('losses are listed for each of our presets and each size, as clear or inconclusive', () => {
  const small = sampleField({
    ours: detections(5.9, 6, 6.1),
    other: detections(1, 1, 1),
    fast: detections(3, 3.1, 3.2),
    noisy: detections(3, 5, 7),
    level: detections(5.8, 5.8, 5.8),
    few: detections(4, 4),
  })
  small.entries[1].isOurs = true
  const field = withLarger(small, {
    other: detections(null, null, null),
    fast: detections(9, 9, 9),
  })
  assert.deepEqual(aheadOf(field), [[8, 'fast', 'few?', 'noisy?']])
  assert.deepEqual(aheadOf(field, 1), [[16, 'fast']])
  const [, ...tables] = fieldDocument(field).blocks.find(({ id }) => id === 'losses').blocks
  assert.deepEqual(
    tables.map(({ rows }) => rows[0].slice(1, 4)),
    [
      ['8', '6.00', 'fast 3.10'],
      ['16', '> 120', 'fast 9.00'],
    ],
  )
})

test('no table of the report hides its last rows', () => {
  const names = Array.from({ length: 25 }, (_, index) => [`n${index}`, detections(index + 1)])
  const tablesIn = ({ blocks = [] }) =>
    blocks.flatMap((block) => (block.kind === 'table' ? block : tablesIn(block)))
  const long = tablesIn(fieldDocument(sampleField(Object.fromEntries(names)))).filter(
    ({ rows }) => rows.length >= 25,
  )
  assert.ok(long.length > 0)
  for (const { label, rows, rowsShort } of long) assert.ok(rowsShort >= rows.length, label)
})

test('no false positives is clearly better wherever one is, and only removals are ranked', () => {
  const deaths = (share, ...counts) =>
    counts.map((events) => ({ lossDeaths: { events, hours: 0.1 }, lossDeadShare: [share] }))
  const field = sampleField({
    ours: deaths(0.5, 6, 6, 6, 6, 6),
    one: deaths(0.1, 1, 0, 0, 0, 0),
    zero: deaths(0, 0, 0, 0, 0, 0),
  })
  assert.deepEqual(aheadOf(field), [[8, 'zero', 'one']])
})

test('a panel has its own sizes, conditions and causes', () => {
  const values = [{ recoveryS: [null], lossDetectionS: [9], rssBytes: [1] }]
  const sample = sampleField({ memberlist: values, scalecube: values })
  const causes = [{ recovery: 'leaves rejoining to the application' }, { loss: 'TCP only' }]
  const entries = sample.entries.map((entry, index) => ({ ...entry, causes: causes[index] }))
  const small = { ...sample, entries }
  const field = withLarger(small, { memberlist: [{ recoveryS: [null] }] })
  const caption = (key) => captionOf(field, 'defaults', metricOf(key))
  assert.match(caption('recoveryS').conditions, /^8 \(top bar\) and 16 members.* 60 to 90 s/)
  assert.match(caption('recoveryS').causes.join(), /^memberlist: .*application$/)
  assert.match(caption('lossDetectionS').conditions, /^8 members\..* 20 % /)
  assert.match(caption('lossDetectionS').causes.join(), /^scalecube: TCP/)
  assert.deepEqual(
    [small, field].map((one) => limitsOf(one).some((text) => text.includes('8 members only'))),
    [true, false],
  )
  const leftOut = (plannedRuns) =>
    limitsOf({ ...field, plannedRuns }).flatMap(
      (text) => /^(\S+) was not measured at (\d+)/.exec(text)?.slice(1) ?? [],
    )
  assert.deepEqual([leftOut(field.runs.length), leftOut(99)], [['scalecube', '16'], []])
  const both = withLarger(small, { memberlist: values, scalecube: values })
  assert.equal(captionOf(both, 'defaults', metricOf('recoveryS')).causes.length, 1)
})
