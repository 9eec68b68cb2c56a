import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rttIn } from '../../../harness/subjects/log-patterns.ts'
import { validateAdapter } from '../../../harness/subjects/user/validate-adapter.ts'

const PATTERN = /from (?<address>\S+) \(RTT: (?<rtt>[^)]+)\)/
const read = (time) => rttIn(`ACK from 10.0.0.1:9000 (RTT: ${time})`, PATTERN)

test('patterns.rtt reads a time in any unit, and the peer', () => {
  const times = ['234500ns', '234.5\u00b5s', '234.5\u03bcs', '234.5 us', '.2345ms', '2.345e-4s']
  for (const time of times) assert.equal(read(time).rttNs, 234_500, time)
  assert.equal(read('1ms').peer.address, '10.0.0.1:9000')
  assert.equal(rttIn('rtt_ms=0.4', /rtt_(?<unit>\w+)=(?<rtt>\S+)/).rttNs, 400_000)
  assert.equal(rttIn('tick', PATTERN), undefined)
})

test('a time without a known unit is a problem, not a guess', () => {
  for (const time of ['0.4', '3 ticks', '-1ms', 'NaNms', '1e99s'])
    assert.ok(read(time).problem, time)
})

test('patterns.rtt needs its group, and may be used with poll', () => {
  const polled = { name: 'mine', command: () => [], poll: { members: async () => [] } }
  const check = (patterns) => () => validateAdapter({ ...polled, patterns }, 'mine.ts')
  assert.doesNotThrow(check({ rtt: PATTERN }))
  assert.throws(check({ rtt: /(?<address>\S+) (\d+ms)/ }), /patterns\.rtt/)
  assert.throws(check({ rtt: PATTERN, dead: /(?<address>\S+)/ }), /not both/)
})

test('updates need publish, and a pattern with a payload or a poll', () => {
  const members = async () => []
  const polled = { name: 'mine', command: () => [], poll: { members } }
  const [publish, patterns] = [async () => {}, { update: /got (?<payload>\S+)/ }]
  const check = (fields) => () => validateAdapter({ ...polled, ...fields }, 'mine.ts')
  assert.doesNotThrow(check({ publish, patterns }))
  assert.doesNotThrow(check({ publish, poll: { members, updates: members } }))
  assert.throws(check({ publish, patterns: { update: /got (\S+)/ } }), /patterns\.update: /)
  for (const part of [{ publish }, { patterns }, { updates: { delivery: 'each' } }])
    assert.throws(check(part), /need both/)
})

test('expectedCrashes is a pattern that does not match every crash', () => {
  const check = (expectedCrashes) => () =>
    validateAdapter({ name: 'mine', command: () => [], expectedCrashes }, 'mine.ts')
  assert.doesNotThrow(check(/bad settings/))
  for (const value of ['bad settings', /bad settings|/, /.*/, /bad/g])
    assert.throws(check(value), /expectedCrashes: /)
})
