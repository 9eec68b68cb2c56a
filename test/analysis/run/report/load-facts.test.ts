import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { loadFacts } from '../../../../analysis/run/report/load-facts.ts'
import { shownRun } from '../../../support/shown-run.ts'

describe('the load of a run', () => {
  test("covers the agents' messages, resource use and pauses", () => {
    assert.deepEqual(loadFacts(shownRun()), [
      ['sent per agent', '19.9 messages/s, 179 B/s'],
      ['by message type', '1,200 ping, 1 nack'],
      ['CPU per agent', '0.26 % of a core'],
      ['CPU steal', '20.0 ms, 1.23 % of demand'],
      ['memory per agent', '64.0 MiB'],
      ['telemetry', '240 spans, 240 received, 0 dropped'],
      [
        'telemetry queue delay',
        '60 times, 12.3 ms in total, none longer than the 33.0 ms seen at startup',
      ],
      ['garbage collection, protocol thread', '2 times, 800 µs in total, at most 500 µs'],
      ['garbage collection, telemetry thread', 'never'],
    ])
  })

  test('omits what was not measured, and reports anomalies', () => {
    const record = shownRun()
    const facts = loadFacts({
      ...record,
      cpu: { perAgent: null },
      machineCpu: null,
      memory: { rssBytesPerAgent: null },
      measuredUnder: { ...record.measuredUnder, spans: false },
      runtime: null,
      messages: { ...record.messages, malformed: { 'too-short': 2, 'wrong-cluster': 1 } },
    })
    assert.deepEqual(
      facts.map(([name]) => name),
      ['sent per agent', 'by message type', 'malformed'],
    )
    assert.equal(facts[2]?.[1], '3 datagrams')
  })
})
