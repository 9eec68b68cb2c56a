import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import { ackDelays } from '../../../../analysis/syscalls/report/ack-delays.ts'
import {
  decodeWords,
  feed,
  probing,
  probingAndAnswering,
  waitingBeforeAcks,
} from '../../../support/fake-syscall.ts'

const reportOf = (calls, options = { decode: decodeWords }) =>
  feed(new SyscallSummary(options), calls).summary()
const waitsIn = (...args) =>
  reportOf(...args).ackWaits?.calls.map(({ name, acks, waitS }) => [name, acks, waitS.toFixed(4)])
const sleepingProber = (rttUs) =>
  probing(40, { rttUs }).map((call) =>
    call.name === 'epoll_pwait' ? { ...call, name: 'nanosleep' } : call,
  )

for (const name of ['clock_nanosleep', 'futex', 'fsync', 'epoll_wait']) {
  test(`2 ms in ${name} before every ack are found`, () => {
    assert.deepEqual(waitsIn(waitingBeforeAcks(name)), [[name, 40, '0.0020']])
  })
}

test('a wait counts on the thread that receives or sends, and on no other', () => {
  const counts = [1, 2, 3].map(
    (waiter) => waitsIn(waitingBeforeAcks('nanosleep', { waiter, sender: 2 }))?.length,
  )
  assert.deepEqual(counts, [1, 1, undefined])
})

test('in an unknown format a sleep is found, but a poll may be the rest between two heartbeats', () => {
  assert.deepEqual(waitsIn(waitingBeforeAcks('nanosleep'), {}), [['nanosleep', 39, '0.0020']])
  assert.equal(waitsIn(waitingBeforeAcks('epoll_wait'), {}), undefined)
})

test('the rest between probes delays no ack', () => {
  for (const calls of [
    probingAndAnswering(40),
    sleepingProber(100),
    probing(40, { rttUs: 3000 }),
  ]) {
    assert.deepEqual([reportOf(calls), reportOf(calls, {})].flatMap(ackDelays), [])
  }
})

test('a prober that sleeps before it reads its ack is named', () => {
  assert.match(ackDelays(reportOf(sleepingProber(3040)))[0].text, /3\.00 ms in nanosleep/)
})
