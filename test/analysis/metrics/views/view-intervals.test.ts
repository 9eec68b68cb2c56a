import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { outagesOf } from '../../../../analysis/metrics/detection/outages.ts'
import { viewIntervals } from '../../../../analysis/metrics/views/view-intervals.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { says } from '../../../support/view-script.ts'

describe('view intervals', () => {
  test('last until the agent changes its status for that member', () => {
    const intervals = viewIntervals(
      [
        says('a', 'b', 'alive', 0),
        says('a', 'c', 'alive', 1),
        says('a', 'b', 'suspect', 5),
        says('a', 'b', 'alive', 6, { incarnation: 1 }),
      ],
      10,
      [],
    )
    assert.deepEqual(
      intervals.map(({ member, status, fromS, toS }) => [member, status, fromS, toS]),
      [
        ['b', 'alive', 0, 5],
        ['c', 'alive', 1, 10],
        ['b', 'suspect', 5, 6],
        ['b', 'alive', 6, 10],
      ],
    )
  })

  test('are not cut by a higher incarnation alone, nor drawn beyond the end', () => {
    const intervals = viewIntervals(
      [
        says('a', 'b', 'alive', 0),
        says('a', 'b', 'alive', 4, { incarnation: 1 }),
        says('a', 'c', 'dead', 12),
      ],
      10,
      [],
    )
    assert.deepEqual(
      intervals.map(({ member, fromS, toS }) => [member, fromS, toS]),
      [['b', 0, 10]],
    )
  })

  test('end when their agent stops, and begin again with its reports after a restart', () => {
    const intervals = viewIntervals(
      [says('a', 'b', 'alive', 0), says('c', 'b', 'alive', 0), says('a', 'b', 'alive', 6)],
      10,
      outagesOf([faultOf('crash', 'a', 3, 5), faultOf('pause', 'c', 4)]),
    )
    assert.deepEqual(
      intervals.map(({ agent, fromS, toS }) => [agent, fromS, toS]),
      [
        ['a', 0, 3],
        ['c', 0, 10],
        ['a', 6, 10],
      ],
    )
  })
})
