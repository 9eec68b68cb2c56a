import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ExchangeLog } from '../../../analysis/round-trips/legs.ts'

/** Times are in microseconds. a pings b at 1,000, which acks at 1,100, and then it pings c. */
function legsOf(target, sentUs, ackUs) {
  const log = new ExchangeLog()
  const at = (us) => ({ fromNs: us * 1000, toNs: us * 1000 })
  log.take({ prober: 'a', target: 'c', ping: at(2000), ack: at(2100) })
  log.take({ prober: 'a', target: 'b', ping: at(1000), ack: at(1100) })
  const trip = log.roundTripOf({ prober: 'a', target, sentNs: sentUs * 1000, ackNs: ackUs * 1000 })
  return trip?.legs
    .map(({ member, fromNs, toNs }) => `${member} ${fromNs / 1000}-${toNs / 1000}`)
    .join()
}

test('an RTT from packets has only the leg of the peer', () => {
  assert.equal(legsOf('b', 1000, 1100), 'b 1000-1100')
})

test('an RTT that the prober timed has its legs too', () => {
  assert.equal(legsOf(undefined, 980, 1170), 'a 980-1000,b 1000-1100,a 1100-1170')
})

test('a log line that comes late is moved back to its ping', () => {
  assert.equal(legsOf('b', 4980, 5170), 'b 1000-1100,a 1100-1190')
})

test('an exchange that is longer than the RTT, or far older, belongs to another probe', () => {
  assert.equal(legsOf('b', 1500, 1550), undefined)
  assert.equal(legsOf('b', 900_000, 900_200), undefined)
})
