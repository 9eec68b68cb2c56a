import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rttErrorOf } from '../../../analysis/compare/metrics/block-weights.ts'
import { CATALOGUE, METRICS } from '../../../analysis/metrics/catalogue.ts'

const read = (id: string, record: object) =>
  CATALOGUE.find((one) => one.id === id)?.of(record as never)
const crashes = (...times: (number | null)[]) => ({
  detection: times.map((allDeadS) => ({ allDeadS })),
})
const sending = (sentPerMemberPerSecond: number) => ({ messages: { sentPerMemberPerSecond } })

for (const [id, record, value] of [
  ['probes.lost', { probes: { sent: 8, timedOut: 2 } }, 0.25],
  ['probes.lost', { probes: { sent: 0, timedOut: 0 } }, null],
  ['probes.lost', { probes: { sent: null, timedOut: 0 } }, undefined],
  ['probes.lost', { probes: { sent: 8, timedOut: null } }, undefined],
  ['detection.all', crashes(3), 3],
  ['detection.all', crashes(3, null), null],
  ['detection.all', crashes(), null],
  ['detection.all.mean', crashes(3, null), 3],
  ['detection.all.mean', crashes(null), null],
  ['messages.perAgent', sending(0.5), 0.5],
  ['messages.perAgent', sending(0), null],
  ['messages.perAgent', { messages: null }, undefined],
  ['bareRtt.p50', { bareRtt: { before: { p50: 1 }, after: { p50: 2 } } }, 1.5],
  ['bareRtt.p50', { bareRtt: { before: null, after: { p50: 2 } } }, 2],
  ['bareRtt.p50', { bareRtt: null }, null],
  ['falsePositives.healthyDeaths', { falsePositives: { deaths: 1 }, faults: [] }, null],
] as const) {
  test(`${id} of ${JSON.stringify(record)} is ${value}`, () =>
    assert.equal(read(id, record), value))
}

test('only rare events have an absolute margin', () => {
  const margins = METRICS.flatMap(({ id, marginAbsolute }) =>
    marginAbsolute ? [[id, marginAbsolute]] : [],
  )
  const {
    'probes.lost': lost,
    'falsePositives.deaths': deaths,
    'rtt.p50': rtt,
  } = Object.fromEntries(margins)
  assert.deepEqual([lost, deaths, rtt], [0.001, 0.5, undefined])
})

test('a metric that missing a crash could improve gates nothing', () => {
  const gating = METRICS.filter(({ id }) => /^(?:field\.|detection\..*mean|reconvergence)/.test(id))
  assert.deepEqual(gating, [])
})

test('the RTT error of a duet run is its interval in standard errors', () => {
  const error = (duet: boolean, p50: number[] | null) =>
    rttErrorOf({ rtt: { intervals: { p50 } }, measuredUnder: { duet } } as never)?.toFixed(6)
  const interval = [0.5, 0.5 * Math.exp(0.392)]
  assert.deepEqual(
    [error(true, interval), error(false, interval), error(true, null)],
    ['0.100000', undefined, undefined],
  )
})

test('events are combined as rates, times on a logarithmic scale, and the rest by their mean', () => {
  const ids = ['field.slowDeaths', 'falsePositives.deaths', 'field.joinS', 'rtt.p50', 'probes.lost']
  assert.deepEqual(
    ids.map((id) => CATALOGUE.find((one) => one.id === id)?.estimator),
    ['rate', 'rate', 'positive-mean', 'positive-mean', 'mean'],
  )
})
