import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { summarizeLatency } from '../../../../analysis/metrics/latency/summarize-latency.ts'
import {
  answerTimeText,
  disseminationPart,
  mayMissSyncs,
} from '../../../../analysis/run/report/packet-statistics.ts'
import { shownRun } from '../../../support/shown-run.ts'

const of = (...samplesS: number[]) => summarizeLatency([Float64Array.from(samplesS)])
const witnessed = {
  answerTime: of(0.001, 0.001, 0.002, 0.002, 0.002, 0.009),
  newsAge: { alive: of(), suspect: of(0.01, 0.2), dead: of(0.1), left: of() },
  ackedByStream: 0,
  unread: {},
}

describe('the packet statistics of a run', () => {
  test('include ping response times', () => {
    assert.equal(
      answerTimeText(shownRun({ witnessed })),
      'Ping response time (from ping arrival to ack sent): 2.00 ms at the median (95 % CI 1.00 ms … 9.00 ms); at most 9.00 ms',
    )
    assert.equal(answerTimeText(shownRun()), '')
  })

  test('include the dissemination time of updates, if there were any', () => {
    const [table] = disseminationPart(shownRun({ witnessed }))?.blocks ?? []
    assert.ok(table?.kind === 'table')
    assert.deepEqual(table.rows, [
      ['suspect', '2', '–', '–', '200 ms'],
      ['dead', '1', '–', '–', '100 ms'],
    ])
    assert.equal(disseminationPart(shownRun()), undefined)
  })
})

test('a real run may miss state syncs until every member has had time for its first', () => {
  const misses = (durationS, nodes, antiEntropyS = 30, world = 'processes') =>
    mayMissSyncs({
      world,
      durationS,
      config: { nodes },
      implementation: { settings: { antiEntropyS } },
    })
  assert.deepEqual(
    [misses(30, 4), misses(60, 4), misses(120, 254), misses(150, 254)],
    [true, false, true, false],
  )
  assert.deepEqual([misses(30, 4, 0), misses(30, 4, 30, 'simulated')], [false, false])
})
