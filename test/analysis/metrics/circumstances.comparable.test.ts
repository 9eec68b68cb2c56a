import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  contradictions,
  differences,
  groupComparable,
} from '../../../analysis/metrics/circumstances.ts'
import type { Circumstances } from '../../../analysis/records/comparison.ts'

const run = (id: string, circumstances: Circumstances) => ({ id, circumstances })
const ids = (groups: readonly (readonly { readonly id: string }[])[]) =>
  groups.map((group) => group.map(({ id }) => id))

describe('comparable runs', () => {
  test('agree in all recorded conditions', () => {
    const groups = groupComparable([
      run('a', { scenario: 'steady', nodes: 4 }),
      run('b', { scenario: 'crash', nodes: 4 }),
      run('c', { nodes: 4, scenario: 'steady' }),
    ])
    assert.deepEqual(ids(groups), [['a', 'c'], ['b']])
  })

  test('include an older run that lacks a newer setting', () => {
    const groups = groupComparable([
      run('old', { scenario: 'steady' }),
      run('new', { scenario: 'steady', 'settings.buddy': true }),
    ])
    assert.deepEqual(ids(groups), [['old', 'new']])
  })

  test('exclude that older run if it fits several groups', () => {
    const groups = groupComparable([
      run('old', { scenario: 'steady' }),
      run('with', { scenario: 'steady', 'settings.buddy': true }),
      run('older', { scenario: 'steady' }),
      run('without', { scenario: 'steady', 'settings.buddy': false }),
    ])
    assert.deepEqual(ids(groups).sort(), [['old', 'older'], ['with'], ['without']])
  })

  test('are each in one group, and none contradicts another of its group', async () => {
    const told = fc.dictionary(fc.constantFrom('a', 'b', 'c'), fc.constantFrom('1', '2'))
    await fc.assert(
      fc.property(fc.array(told), (all) => {
        const runs = all.map((one, index) => run(String(index), one))
        const groups = groupComparable(runs)
        assert.deepEqual(
          groups
            .flat()
            .map(({ id }) => Number(id))
            .sort((a, b) => a - b),
          runs.map((_, index) => index),
        )
        for (const group of groups) {
          const pairs = group.flatMap((one) => group.map((other) => [one, other] as const))
          for (const [one, other] of pairs) {
            assert.deepEqual(contradictions(one.circumstances, other.circumstances), [])
          }
        }
      }),
    )
  })
})

test('differences include conditions that only one side records', () => {
  const here = { nodes: 4, tool: 'none' }
  assert.deepEqual(differences(here, { nodes: 6, tool: 'none', 'settings.buddy': false }), [
    { key: 'nodes', here: 4, there: 6 },
    { key: 'settings.buddy', here: null, there: false },
  ])
})
