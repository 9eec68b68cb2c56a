import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MEMBERS_MAX } from '../../../../analysis/packets/evidence.ts'
import { openCapture } from '../../../../harness/watch/watch-packets.ts'
import { pcap } from '../../../support/captures.ts'
import { alive, probe, udp } from '../../../support/gossip-traffic.ts'

test('probes are reported during silence, also after the clock was set back', () => {
  const outcomes: string[] = []
  const capture = openCapture(
    7946,
    [],
    [{ onObservation: (one) => one.kind === 'probe' && outcomes.push(one.outcome) }],
  )
  capture.push(pcap([...probe(100, 1, 2, 1), ...probe(0, 1, 2, 2)]))
  capture.idle(10)
  assert.deepEqual(outcomes, ['acked', 'acked'])
})

test('the member table is bounded under address churn, and keeps active members', () => {
  const capture = openCapture(7946, [], [])
  const updates = Array.from({ length: 3 * MEMBERS_MAX }, (_, index) =>
    udp(index / 100, 1, 2, alive(index % 1000 === 0 ? 1 : index + 1, 1)),
  )
  capture.push(pcap(updates))
  assert.ok(capture.members().size <= 2 * MEMBERS_MAX)
  assert.equal(capture.members().get('10.0.0.1:7946'), 'alive')
})
