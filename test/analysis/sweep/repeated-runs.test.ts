import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { healthyDeaths } from '../../../analysis/metrics/detection/healthy-members.ts'
import { runsFigures } from '../../../analysis/sweep/repeated-runs.ts'
import { faultOf } from '../../support/fault-of.ts'
import { samplePoint } from '../../support/sample-survey.ts'

describe('repeated runs', () => {
  test('count as one value each', () => {
    const { records } = samplePoint({ side: 'a', knownAfterS: [4, 5, 6] })
    const { lastVerdict } = runsFigures(records)
    assert.equal(lastVerdict?.mean, 5)
    assert.ok((lastVerdict?.interval?.[0] ?? 0) > 2)
  })

  test('have rates by member-hours', () => {
    // Ten members for six minutes are an hour.
    const { records } = samplePoint({ side: 'a', knownAfterS: [4, 4], wrong: 3 })
    assert.equal(runsFigures(records).falseDeaths?.mean, 3000)
  })

  test('without a false positive give an upper bound on the rate', () => {
    const { falseDeaths } = runsFigures(samplePoint({ side: 'a', knownAfterS: [4, 4] }).records)
    assert.equal(falseDeaths?.isUnseen, true)
    assert.equal(falseDeaths?.interval?.[0], 0)
    assert.ok((falseDeaths?.interval?.[1] ?? 0) > 1000)
  })

  test('omit a metric that no run reports', () => {
    const { records } = samplePoint({ side: 'a', knownAfterS: [null] })
    const untold = records.map((record) => {
      return { ...record, messages: null, falsePositives: { suspicions: null, deaths: null } }
    })
    const { lastVerdict, falseDeaths, falseSuspicions, messages } = runsFigures(untold)
    assert.deepEqual(
      [lastVerdict, falseDeaths, falseSuspicions, messages],
      Array(4).fill(undefined),
    )
  })
})

test('slow receivers that are declared dead do not count as healthy members', () => {
  const [record] = samplePoint({ side: 'a', knownAfterS: [4], wrong: 3 }).records
  assert.ok(record !== undefined)
  assert.equal(healthyDeaths(record), 3)
  const starved = { ...faultOf('crash', 'm0', 0, null), kind: 'starve' as const }
  assert.equal(healthyDeaths({ ...record, faults: [starved] }), 2)
  assert.equal(healthyDeaths({ ...record, faults: [{ ...starved, endedAtS: 3 }] }), 3)
})
