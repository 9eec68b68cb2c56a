import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stepAfter } from '../../../../analysis/cost/report/cost-text.ts'

test('more CPU time for the same instructions blames no unchanged function', () => {
  const cpuS = { base: 1, candidate: 3, change: 2, verdict: 'regression' }
  const edited = { name: 'handlePing', file: 'net.go', line: 594, ran: true }
  const named = (measures, changed) => {
    const functions = [{ name: 'write', phase: 'idle', unit: 'seconds', base: 0, candidate: 2 }]
    const cost = {
      members: 1000,
      phases: [{ name: 'idle', cpuS, ...measures }],
      functions,
      changed,
    }
    return /look at (\w+)/.exec(stepAfter(cost, { ...cpuS, phase: 'idle', measure: 'cpuS' }))?.[1]
  }
  const counted = { instructions: { change: 0, verdict: 'equivalent' } }
  assert.equal(named({}, [edited]), 'write')
  assert.notEqual(named({}, []), 'write', 'the commit changed no function')
  assert.equal(named(counted, [edited]), 'handlePing')
  assert.equal(named(counted, [edited, { ...edited, name: 'probe' }]), undefined)
})
