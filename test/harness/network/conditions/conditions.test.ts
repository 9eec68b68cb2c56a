import assert from 'node:assert/strict'
import { test } from 'node:test'
import { conditionsProblems } from '../../../../harness/network/conditions/conditions.ts'

test('conditions within their bounds are valid', () => {
  assert.deepEqual(conditionsProblems({}), [])
  assert.deepEqual(conditionsProblems({ loss: 0.05, delayMs: 20, jitterMs: 5 }), [])
  assert.deepEqual(conditionsProblems({ from: 'a', to: ['b', 'c'], cut: true }), [])
  assert.deepEqual(conditionsProblems({ to: 'a', starvedMs: 200 }), [])
})

test('each invalid condition is reported by name', () => {
  const cases: [string, object][] = [
    ['loss', { loss: 5 }],
    ['delayMs', { delayMs: -1 }],
    ['lag', { lag: 5 }],
    ['constructor', { constructor: 5 }],
    ['cut', { cut: 'yes' }],
    ['protocol', { protocol: 'icmp', cut: true }],
    ['protocol', { protocol: 'udp' }],
    ['largerThanBytes', { largerThanBytes: Number.NaN, cut: true }],
    ['starvedMs', { from: 'a', starvedMs: 200 }],
    ['starvedMs', { protocol: 'udp', starvedMs: 200 }],
    ['interfaceDown', { from: 'a', interfaceDown: true }],
  ]
  for (const [name, conditions] of cases) {
    const named = conditionsProblems(conditions).map((problem) => problem.includes(name))
    assert.deepEqual(named, [true], JSON.stringify(conditions))
  }
  assert.equal(conditionsProblems({ loss: 5, delayMs: -1 }).length, 2)
})
