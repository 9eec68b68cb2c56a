import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ObservationStore } from '../../../analysis/explain/observation-store.ts'
import { ALIVE, diagnosed, logged, SUSPECT } from '../../support/planted-observations.ts'

const TIMES_S = Array.from({ length: 20_000 }, (_, index) => index)

test('a full store drops the oldest observations, which rules out "healthy"', () => {
  const joins = TIMES_S.map((atS) => logged(atS, 'ash', ALIVE, 'elm'))
  const { gaps, history } = diagnosed(joins, {}, new ObservationStore({ capacity: 1000 }))
  assert.ok(history.events.length <= 1000)
  assert.deepEqual(gaps, [{ kind: 'dropped', count: joins.length - history.events.length }])
})

test('successful probes are sampled, and never displace a failure', () => {
  const store = new ObservationStore({ capacity: 16_000 })
  store.add(logged(0, 'ash', SUSPECT, 'elm'))
  for (const atS of TIMES_S)
    store.add(logged(atS, 'ash', { kind: 'probe', outcome: 'acked' }, 'elm'))
  const { events, successWeight } = store.snapshot()
  assert.equal(successWeight, 16)
  assert.ok(Math.abs((events.length * successWeight) / TIMES_S.length - 1) < 0.1)
  assert.ok(events.some(({ signal }) => signal === 'suspicion'))
})

test('a window forgets old observations and their names', () => {
  const store = new ObservationStore({ windowS: 100, capacity: 1000 })
  for (const atS of TIMES_S) store.add(logged(atS, 'ash', SUSPECT, `pod-${atS}`))
  const { events, dropped } = store.snapshot()
  assert.deepEqual([events.length, events[0]?.subject, dropped], [101, 'pod-19899', 0])
})
