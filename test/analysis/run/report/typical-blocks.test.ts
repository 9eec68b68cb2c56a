import assert from 'node:assert/strict'
import { test } from 'node:test'
import { typicalBlocks } from '../../../../analysis/run/report/typical-blocks.ts'

const FSYNC = {
  member: 'peer',
  activity: 'waits',
  waitsFor: 'disk',
  call: 'fsync',
  function: 'save',
}

function blocksOf(traced?) {
  const peerS = { waking: 10e-6, running: 490e-6, preempted: 0, asleep: 1500e-6 }
  const typicalRoundTrip = { divided: 100, rttS: 2e-3, peerS, proberS: 0, networkS: 0, traced }
  const [table, text] = typicalBlocks({
    cpu: {},
    faults: [],
    rtt: { count: 100, p50: 2e-3 },
    typicalRoundTrip,
  })
  return { rows: table.rows, text: text?.text }
}

const tracedWith = (share) => ({ roundTrips: 9, sites: [{ state: 'asleep', cause: FSYNC, share }] })

test('the longest part comes first, with a bar of its share', () => {
  const { rows, text } = blocksOf(tracedWith(1))
  assert.deepEqual(rows, [
    ['peer waiting for the disk', '1.50 ms', { text: '█'.repeat(15), bar: 0.75 }],
    ['peer running', '490 µs', { text: '████▉', bar: 0.245 }],
  ])
  assert.match(text, /fsync, called from save/)
})

test('a delayed acknowledgement is the lead only if it is most of the round trip', () => {
  const blocksWith = (heldS: number) => {
    const peerS = { waking: 0, running: 0.042 - heldS, preempted: 0, asleep: 0 }
    return typicalBlocks({
      cpu: {},
      faults: [],
      rtt: { count: 100, p50: 0.042 },
      requestKinds: [{ p50: 0.042, delayedAck: { p50: heldS, heldIn: 'request' } }],
      typicalRoundTrip: { divided: 100, rttS: 0.042, peerS, proberS: 0, networkS: heldS },
    })
  }
  const [table, lead] = blocksWith(0.041)
  assert.deepEqual(table.rows[0].slice(0, 2), ['waiting for a delayed ACK', '41.0 ms'])
  assert.match(lead.text, /41\.0 ms.*TCP_NODELAY/)
  assert.equal(blocksWith(0.02).length, 1)
})

test('a row is not named for a site that has only half of it, or that was not traced', () => {
  const half = blocksOf(tracedWith(0.5))
  assert.match(half.text, /50 %/)
  for (const { rows } of [half, blocksOf()]) assert.doesNotMatch(rows[0][0], /disk/)
  assert.equal(blocksOf().text, undefined)
})

test('a missing profiler is named with its remedy', () => {
  const unnamed = { reason: 'py-spy is not installed', advice: 'pip install py-spy' }
  assert.match(blocksOf({ roundTrips: 0, sites: [], unnamed }).text, /pip install py-spy/)
})
