import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FIELD_METRICS } from '../../../analysis/field/standings.ts'
import { CATALOGUE, catalogue, METRICS } from '../../../analysis/metrics/catalogue.ts'
import { headlineNumbers } from '../../../analysis/run/report/headline-numbers.ts'
import { runsFigures } from '../../../analysis/sweep/repeated-runs.ts'
import { faultOf } from '../../support/fault-of.ts'
import { samplePoint } from '../../support/sample-survey.ts'

/** One member-hour with three false deaths, one of a slow member, and crashes detected after 4, 5 and 12 s. */
function skewedRun() {
  const [record] = samplePoint({ side: 'a', knownAfterS: [4], wrong: 3 }).records
  return {
    ...record,
    faults: [{ ...faultOf('crash', 'm0', 0, null), kind: 'starve' }],
    detection: [4, 5, 12].map((allDeadS) => ({ ...record.detection[0], allDeadS })),
  }
}
const metricNamed = (id) => METRICS.find((metric) => metric.id === id)

test('released ids and sweep keys keep their values', () => {
  const run = skewedRun()
  const { lastVerdict, falseDeaths } = runsFigures([run])
  assert.deepEqual([metricNamed('detection.all').of(run), lastVerdict.mean], [5, 7])
  assert.deepEqual([metricNamed('falsePositives.deaths').of(run), falseDeaths.mean], [3, 2000])
})

test('a title has the same value in comparisons, sweeps and the run summary', () => {
  const run = skewedRun()
  const shown = [
    ...METRICS.map(({ title, of }) => [title, of(run)]),
    ...Object.values(runsFigures([run])).map(({ name, mean }) => {
      const [title, isRate] = name.split(/( per 1,000 member-hours)/)
      return [title, isRate ? mean / 1000 : mean]
    }),
    ...headlineNumbers(run).map(({ label, value }) => [label, Number.parseFloat(value)]),
  ]
  const byTitle = Map.groupBy(shown, ([title]) => title.toLowerCase().replace(/ time$/, ''))
  const values = (title) => byTitle.get(title)?.map(([, value]) => value)
  assert.deepEqual(values('healthy members declared dead'), [2, 2])
  assert.deepEqual(values('false deaths'), [3, 3])
  assert.deepEqual(values('full detection'), [7, 7])
  assert.deepEqual(values('median full detection'), [5])
  const shared = FIELD_METRICS.filter(({ title }) => byTitle.has(title.toLowerCase()))
  assert.deepEqual(
    shared.map(({ key }) => key),
    ['rssBytes'],
  )
})

test('the catalogue refuses a name with two meanings', () => {
  const deaths = CATALOGUE.find(({ id }) => id === 'falsePositives.healthyDeaths')
  const other = { ...deaths, id: 'other', title: 'other', sweep: undefined }
  assert.equal(catalogue([...CATALOGUE, other]).length, CATALOGUE.length + 1)
  for (const [change, kind] of [
    [{ title: 'Healthy members, declared dead' }, /same title/],
    [{ id: deaths.id }, /same id/],
    [{ sweep: deaths.sweep }, /same sweep key/],
  ]) {
    assert.throws(() => catalogue([...CATALOGUE, { ...other, ...change }]), kind)
  }
})
