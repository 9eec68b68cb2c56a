import assert from 'node:assert/strict'
import { test } from 'node:test'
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
