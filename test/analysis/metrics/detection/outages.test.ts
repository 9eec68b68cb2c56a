import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { isUp, outagesOf } from '../../../../analysis/metrics/detection/outages.ts'
import { faultOf } from '../../../support/fault-of.ts'

describe('outages', () => {
  test('are the periods of the faults that stop a member from answering', () => {
    const outages = outagesOf([
      faultOf('leave', 'c', 7),
      faultOf('crash', 'a', 1, 5),
      faultOf('pause', 'b', 4, 6),
      faultOf('died', 'e', 9),
      { ...faultOf('loss', 'd', 8), from: ['a'], amount: 0.05 },
    ])
    assert.deepEqual(outages, [
      { kind: 'crash', member: 'a', fromS: 1, toS: 5 },
      { kind: 'pause', member: 'b', fromS: 4, toS: 6 },
      { kind: 'leave', member: 'c', fromS: 7, toS: Number.POSITIVE_INFINITY },
      { kind: 'crash', member: 'e', fromS: 9, toS: Number.POSITIVE_INFINITY },
    ])
  })

  test('apply to every member of a fault', () => {
    const outages = outagesOf([{ ...faultOf('pause', 'a', 1, 2), to: ['a', 'b'] }])
    assert.deepEqual(
      outages.map(({ member }) => member),
      ['a', 'b'],
    )
  })

  test('say whether a member was up', () => {
    const outages = outagesOf([faultOf('crash', 'a', 1, 5)])
    assert.deepEqual(
      [0.9, 1, 4.9, 5].map((atS) => isUp(outages, 'a', atS)),
      [true, false, false, true],
    )
    assert.equal(isUp(outages, 'b', 2), true)
  })
})
