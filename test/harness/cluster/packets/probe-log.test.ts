import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { ProbeLog } from '../../../../harness/cluster/packets/probe-log.ts'

function countsOf(source: string, probers: string[]) {
  const log = new ProbeLog(
    async () => {},
    () => ({ source, reason: null }),
  )
  for (const agent of probers)
    log.take({ event: 'probes', agent, source, targets: ['b'], rows: [[1, 0, 5, 5, 6, 'acked']] })
  return ['a', 'b'].map((member) => log.count({ fromNs: 0, toNs: 10 }, member).count)
}

test('a member began no cycle only if its cycles would have been seen', () => {
  assert.deepEqual(countsOf('events', ['a']), [1, 0])
  assert.deepEqual(countsOf('events', []), [null, null])
  assert.deepEqual(countsOf('inferred', ['a']), [1, null])
})

test('a count of inferred cycles lists the assumptions, also if there are none', () => {
  for (const assumptions of [[], ['probe']]) {
    const source = 'inferred'
    const log = new ProbeLog(
      async () => {},
      () => ({ source, reason: null }),
      () => assumptions,
    )
    log.take({
      event: 'probes',
      agent: 'a',
      source,
      targets: ['b'],
      rows: [[1, 0, 5, 5, 6, 'acked']],
    })
    assert.deepEqual(log.count({ fromNs: 0, toNs: 10 }, 'a').rttAssumptions, assumptions)
  }
})

test('members that settle at the same time share a flush', async () => {
  const members = ['a', 'b', 'c']
  const report = (sentNs) => {
    for (const agent of members)
      log.take({
        event: 'probes',
        agent,
        targets: ['d'],
        rows: [[1, 0, 0, sentNs, null, 'timed-out']],
      })
  }
  let flushes = 0
  const log = new ProbeLog(async () => {
    flushes++
    await setTimeout(200)
    report(Number.MAX_VALUE)
  })
  report(0)
  await Promise.all(members.map((member) => log.settle(member, new AbortController().signal)))
  assert.equal(flushes, 1)
})
