import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { parseRunRecord, SCHEMA_VERSION } from '../../../analysis/records/run-record.ts'
import { sampleRun } from '../../support/sample-run.ts'

const { record } = sampleRun({ agents: 5, durationS: 40, crashes: 2, falseSuspicions: 1 })

describe('a run record', () => {
  test('is read back as it was written', () => {
    assert.deepEqual(parseRunRecord(JSON.stringify(record)), { ok: true, record })
  })

  test('of another version is refused with both versions named', () => {
    const parsed = parseRunRecord(JSON.stringify({ ...record, schemaVersion: 99 }))
    assert.deepEqual(parsed, {
      ok: false,
      problem: `schemaVersion 99; this swimbench reads version ${SCHEMA_VERSION}`,
    })
  })

  test('that is invalid is refused with the location of the error', () => {
    const broken = { ...record, rtt: { ...record.rtt, count: -1 } }
    const parsed = parseRunRecord(JSON.stringify(broken))
    assert.ok(!parsed.ok && parsed.problem.startsWith('rtt.count: '))
  })

  test('with an impossible number of members is refused before anything is computed', () => {
    const vast = { ...record, config: { ...record.config, nodes: 2 ** 31 } }
    const parsed = parseRunRecord(JSON.stringify(vast))
    assert.ok(!parsed.ok && parsed.problem.startsWith('config.nodes: '))
  })

  test('reports arbitrary input as a problem and never throws', async () => {
    const text = fc.oneof(fc.string({ unit: 'binary' }), fc.json())
    await fc.assert(fc.property(text, (each) => assert.equal(parseRunRecord(each).ok, false)))
  })
})
