import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { RTT_METHOD } from '../../../agent/contract.ts'
import { runValues } from '../../../analysis/compare/judgement/run-values.ts'
import { compareSides } from '../../../analysis/compare/metrics/compare-sides.ts'
import { buildHistory, historyRun } from '../../../analysis/history/build-history.ts'
import { groupComparable } from '../../../analysis/metrics/circumstances.ts'
import { METHOD_VERSION } from '../../../analysis/metrics/measurement-methods.ts'
import { parseRunRecord } from '../../../analysis/records/run-record.ts'
import { sampleRun } from '../../support/sample-run.ts'

const { record } = sampleRun({ agents: 4, durationS: 30 })
const measured = (id, method, transport = 'ffi') => ({
  ...record,
  id,
  implementation: { ...record.implementation, transport },
  measuredUnder: { ...record.measuredUnder, ...method },
})
const CURRENT = { methodVersion: METHOD_VERSION, rttMethod: RTT_METHOD }
const groupsIn = ({ warnings }) =>
  warnings.flatMap(({ code }) => /^different-method-(.*)/.exec(code)?.[1] ?? [])

function compared(...records) {
  const [base, candidate] = records.map((one) => ({ label: one.id, runs: [runValues(one)] }))
  const options = { margin: 0.05, primary: ['rtt.p50'], normalizeBy: 'none', seed: 1 }
  return groupsIn(compareSides(base, candidate, { ...options, design: 'interleaved' }))
}

describe('measurement method warnings', () => {
  test('are absent when both sides use one method', () => {
    assert.deepEqual(compared(measured('a', CURRENT), measured('b', CURRENT)), [])
    assert.deepEqual(compared(measured('a', {}), measured('b', {})), [])
  })

  test('cover RTT when an older agent runs under this harness, on the fast transport only', () => {
    const older = { methodVersion: METHOD_VERSION }
    assert.deepEqual(compared(measured('a', older), measured('b', CURRENT)), ['rtt'])
    assert.deepEqual(compared(measured('a', older, 'dgram'), measured('b', CURRENT, 'dgram')), [])
  })

  test('cover the floor of a format 1 record', () => {
    const stored = JSON.parse(readFileSync('test/fixtures/records/format-1.json', 'utf8'))
    const old = parseRunRecord(JSON.stringify({ ...stored, floor: record.bareRtt })).record
    assert.ok(compared(old, measured('b', {})).includes('baseline'))
  })

  test('appear in a history, which keeps the runs of both methods', () => {
    const history = buildHistory({
      runs: [measured('a', {}), measured('b', CURRENT)].map(historyRun),
    })
    assert.deepEqual(groupsIn(history), ['rtt', 'resources'])
    assert.deepEqual(history.others, [])
  })
})

test('RTTs from different sources are not compared, and other metrics are', () => {
  const changes = (...sources) => {
    const [base, candidate] = sources.map((rttSource) => ({
      label: rttSource,
      runs: [1, 2, 3].map((block) => runValues(measured('a', { rttSource }), { block, order: 1 })),
    }))
    const primary = ['rtt.p50', 'memory.perAgent']
    const options = { margin: 0.05, primary, normalizeBy: 'none', seed: 1, design: 'interleaved' }
    return compareSides(base, candidate, options)
      .metrics.slice(0, 2)
      .map(({ change }) => change)
  }
  assert.deepEqual(changes('inferred', 'inferred'), [0, 0])
  assert.deepEqual(changes('log', 'inferred'), [null, 0])
  assert.deepEqual(changes('events', 'decoder'), [null, 0])
})

test('RTTs of the kernel and the switch are neither compared nor joined, and an older record has the switch', () => {
  const on = (forwarding, id = 'a') => ({
    ...measured(id, { ...CURRENT, forwarding: forwarding === 'both' ? 'switch' : forwarding }),
    world: 'virtual-network',
    warnings: forwarding === 'both' ? [{ code: 'forwarding-changed' }] : [],
  })
  const outcome = (...paths) => {
    const [base, candidate] = paths.map((path) => ({
      label: String(path),
      runs: [1, 2, 3].map((block) => runValues(on(path), { block, order: 1 })),
    }))
    const options = {
      margin: 0.05,
      primary: ['rtt.p50'],
      normalizeBy: 'none',
      seed: 1,
      design: 'interleaved',
    }
    const { metrics, warnings } = compareSides(base, candidate, options)
    return [metrics[0].change, warnings.some(({ code }) => code === 'different-forwarding')]
  }
  assert.deepEqual(outcome('switch', undefined), [0, false])
  assert.deepEqual(outcome('kernel', 'switch'), [null, true])
  assert.deepEqual(outcome(undefined, 'kernel'), [null, true])
  assert.deepEqual(outcome('both', 'switch'), [null, true])
  assert.deepEqual(outcome('both', 'kernel'), [null, true])
  assert.deepEqual(outcome('both', 'both'), [0, false])
  const runs = [on(undefined, 'a'), on('switch', 'b'), on('kernel', 'c'), on('both', 'd')].map(
    historyRun,
  )
  assert.deepEqual(
    groupComparable(runs).map(({ length }) => length),
    [2, 1, 1],
  )
})

test('a run whose format was recognized continues the inferred ones', () => {
  const from = (rttSource) => measured(rttSource, { methodVersion: METHOD_VERSION, rttSource })
  const recognized = { ...from('decoder'), recognizedFormat: 'memberlist' }
  assert.deepEqual(compared(from('inferred'), recognized), [])
  assert.deepEqual(compared(from('log'), recognized), ['rtt'])
})
