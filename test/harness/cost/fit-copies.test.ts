import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fitCopies } from '../../../harness/cost/fit-copies.ts'
import { scriptedCost } from '../../support/scripted-cost.ts'

async function fitted(missesJoin, isSized = false) {
  const { verdict, cost } = await scriptedCost((run) => missesJoin(run) && { undoneIn: 'join' }, {
    isBuiltIn: false,
    setup: { format: undefined, members: 16, isSized },
    prepare: fitCopies,
  })
  return [verdict, cost.members, cost.unformedMembers]
}

test('a base that misses joins is counted in a small cluster', async () => {
  assert.deepEqual(await fitted(() => false), ['equivalent', 16, undefined])
  assert.deepEqual(await fitted(({ members, number }) => members > 8 && number === 2), [
    'equivalent',
    4,
    16,
  ])
})

test('the size stays if the user set it, or if only the candidate misses joins', async () => {
  assert.deepEqual(await fitted(({ members }) => members > 8, true), [
    'inconclusive',
    16,
    undefined,
  ])
  assert.deepEqual(await fitted(({ members, side }) => members > 8 && side === 'candidate'), [
    'regression',
    16,
    undefined,
  ])
})

test('members that never all meet, as in a star, are refused after the trials', async () => {
  await assert.rejects(
    fitted(() => true),
    /all learn of each other/,
  )
})
