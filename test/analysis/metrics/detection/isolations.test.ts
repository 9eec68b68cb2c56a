import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { isolationsOf } from '../../../../analysis/metrics/detection/isolations.ts'
import type { Fault } from '../../../../analysis/records/fault.ts'

const MEMBERS = ['a', 'b', 'c', 'd', 'e']

function cut(
  from: string[] | null,
  to: string[] | null,
  startedAtS: number,
  endedAtS: number,
): Fault {
  return { kind: 'cut', from, to, amount: null, startedAtS, endedAtS, agreedAtS: null }
}

function found(faults: readonly Fault[], members = MEMBERS) {
  return isolationsOf(faults, members).map(({ kind, member, fromS, toS, unseenBy }) => [
    `${kind} ${member} ${fromS}–${toS}`,
    [...(unseenBy ?? [])].sort().join(''),
  ])
}

describe('isolations', () => {
  test('a member that receives nothing is cut off, and the others are only apart from it', () => {
    assert.deepEqual(found([cut(null, ['a'], 1, 2)]), [
      ['cut a 1–2', 'bcde'],
      ['apart b 1–2', 'a'],
      ['apart c 1–2', 'a'],
      ['apart d 1–2', 'a'],
      ['apart e 1–2', 'a'],
    ])
  })

  test('of two equal parts both are cut off, of unequal ones the smaller', () => {
    const halves = [cut(['a', 'b'], ['c', 'd'], 1, 2), cut(['c', 'd'], ['a', 'b'], 1, 2)]
    assert.deepEqual(
      found(halves, ['a', 'b', 'c', 'd']).map(([text]) => text),
      ['cut a 1–2', 'cut b 1–2', 'cut c 1–2', 'cut d 1–2'],
    )
    const [first] = found([cut(['a', 'b'], ['c', 'd', 'e'], 1, 2)])
    assert.deepEqual(first, ['cut a 1–2', 'cde'])
  })

  test('a cut link isolates no member while a relay can bridge it', () => {
    assert.deepEqual(found([cut(['a'], ['b'], 1, 2)]), [])
    assert.equal(found([cut(['a'], ['b'], 1, 2)], ['a', 'b']).length, 2)
  })

  test('consecutive cuts with the same effect are one isolation', () => {
    assert.deepEqual(
      found([cut(null, ['a'], 1, 2), cut(['a'], null, 2, 3)]).map(([text]) => text)[0],
      'cut a 1–3',
    )
  })
})
