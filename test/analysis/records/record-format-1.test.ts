import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { renderMarkdown } from '../../../analysis/documents/render/markdown.ts'
import { recordWarnings } from '../../../analysis/metrics/record-warnings.ts'
import { parseRunRecord, type RunRecord } from '../../../analysis/records/run-record.ts'
import { runDocument } from '../../../analysis/run/report/run-document.ts'

/** Three crashes among five agents, as format 1 had them; all but two of the slowest cycles were taken out. */
const text = readFileSync(new URL('../../fixtures/records/format-1.json', import.meta.url), 'utf8')
const old = JSON.parse(text)

function read(changes: object = {}): RunRecord {
  const parsed = parseRunRecord(JSON.stringify({ ...old, ...changes }))
  if (!parsed.ok) assert.fail(parsed.problem)
  return parsed.record
}

describe('a record of format 1', () => {
  const record = read()

  test('is read as format 2 with all its values', () => {
    assert.equal(record.schemaVersion, 2)
    assert.deepEqual(record.rtt, old.rtt)
    assert.deepEqual(record.lag, old.lag)
    assert.deepEqual(record.bareRtt, old.floor)
    assert.ok((record.bareRtt?.before?.p50 ?? 0) > 0)
    for (const same of [
      'id',
      'probes',
      'messages',
      'cpu',
      'memory',
      'telemetry',
      'runtime',
      'environment',
      'accusations',
      'falsePositives',
      'convergenceS',
    ] as const) {
      assert.deepEqual(record[same], old[same], same)
    }
  })

  test('keeps its warnings, except those about too few samples, which reports now derive', () => {
    const codes = (warnings: RunRecord['warnings']) => warnings.map(({ code }) => code)
    assert.deepEqual(codes(old.warnings), ['few-samples', 'spans-lost'])
    assert.deepEqual(record.warnings, old.warnings.slice(1))
  })

  test('has its slowest cycles, with the time until their ack', () => {
    const { rttS, ...first } = old.slowest[0]
    assert.deepEqual(record.slowest[0], { ...first, answerS: rttS })
    assert.equal(record.slowest.length, 2)
  })

  test('has its settings under implementation, and keeps its scenario options', () => {
    const { name, version, transport, settings } = record.implementation
    assert.deepEqual({ name, version, transport }, old.implementation)
    assert.deepEqual(settings, old.config.protocol)
    assert.deepEqual(record.config.scenarioOptions, { crashes: 3 })
    assert.deepEqual([record.world, record.config.preset], ['local', 'default'])
    const steady = read({ config: { ...old.config, crashes: null } })
    assert.deepEqual(steady.config.scenarioOptions, {})
  })

  test('has each crash as one fault, over when the member was started again', () => {
    const [crash, restart] = old.faults
    assert.equal(record.faults.length, 3)
    assert.deepEqual(record.faults[0], {
      kind: 'crash',
      from: null,
      to: [crash.member],
      amount: null,
      startedAtS: crash.atS,
      endedAtS: restart.atS,
      agreedAtS: null,
    })
    const [detection] = record.detection
    assert.deepEqual([detection?.goneAtS, detection?.backAtS], [crash.atS, restart.atS])
    const alone = read({ faults: [{ kind: 'died', member: 'a', atS: 3 }] })
    assert.deepEqual(alone.faults[0]?.endedAtS, null)
  })

  test('warns if its RTTs include indirect acks', () => {
    assert.equal(record.relayed, null)
    const mixed = read({ probes: { ...old.probes, ackedIndirect: 7 } })
    assert.match(mixed.warnings.at(-1)?.message ?? '', /^7 of .* indirect acks/)
  })

  test('keeps its thresholds, under the current metric names', () => {
    const rest = { unit: 'seconds', operator: '<', limit: 0.001 }
    const thresholds = [
      { ...rest, text: 'floor.p50<1ms', metric: 'floor.p50', value: 0.0001, isMet: true },
      { ...rest, text: 'rtt.p99<1ms', metric: 'rtt.p99', value: null, isMet: false },
    ]
    assert.deepEqual(
      read({ thresholds }).thresholds.map(({ metric, value, reason }) => [metric, value, reason]),
      [
        ['bareRtt.p50', 0.0001, null],
        ['rtt.p99', null, 'not measured, or too few samples'],
      ],
    )
  })

  test('can be reported as any other', () => {
    assert.match(renderMarkdown(runDocument(record)), /Baseline RTT p50 .*\d µs before/)
    assert.deepEqual(recordWarnings(record), [])
  })

  test('is read without segments, baseline RTT, runtime and thresholds if it predates them', () => {
    const { floor: _floor, runtime: _runtime, thresholds: _thresholds, ...rest } = old
    const { segments: _segments, ...rtt } = old.rtt
    const slowest = old.slowest.map(({ blame: _blame, ...cycle }: { blame: unknown }) => cycle)
    const parsed = parseRunRecord(JSON.stringify({ ...rest, rtt, slowest }))
    assert.ok(parsed.ok)
    assert.equal(parsed.record.rtt?.segments, null)
    assert.equal(parsed.record.rtt?.p50, old.rtt.p50)
    assert.equal(parsed.record.bareRtt, null)
    assert.equal(parsed.record.runtime, null)
    assert.equal(parsed.record.slowest[0]?.blame, null)
    assert.deepEqual(parsed.record.thresholds, [])
  })

  test('that is invalid is refused with the location of the error', () => {
    const parsed = parseRunRecord(JSON.stringify({ ...old, faults: [{ kind: 'crash' }] }))
    assert.ok(!parsed.ok && parsed.problem.startsWith('faults.0.member: '))
  })
})
