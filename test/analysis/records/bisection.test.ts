import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { parseBisection } from '../../../analysis/records/bisection.ts'
import { sampleBisection } from '../../support/sample-bisection.ts'

describe('a bisection on disk', () => {
  test('reads back as it was written', () => {
    const parsed = parseBisection(JSON.stringify(sampleBisection()))
    assert.deepEqual(parsed, { ok: true, bisection: sampleBisection() })
  })

  test('with the former metric name floor.p50 is read under the current name', () => {
    const old = { ...sampleBisection(), metric: 'floor.p50' }
    const parsed = parseBisection(JSON.stringify(old))
    assert.ok(parsed.ok)
    assert.equal(parsed.bisection.metric, 'bareRtt.p50')
  })

  test('with invalid JSON or an invalid field is reported with the location', () => {
    const problemOf = (text: string) => {
      const parsed = parseBisection(text)
      assert.ok(!parsed.ok)
      return parsed.problem
    }
    assert.match(problemOf('{'), /not JSON/)
    assert.match(problemOf(JSON.stringify({ ...sampleBisection(), margin: -1 })), /^margin: /)
    assert.match(
      problemOf(JSON.stringify({ ...sampleBisection(), schemaVersion: 2 })),
      /^schemaVersion/,
    )
  })
})
