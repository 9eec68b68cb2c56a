import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Allowance } from '../../../../harness/machine/realtime/allowance.ts'

/** The first tick of 200 ms that exceeds an allowance of 0.4 cores, or −1. */
function firstExcess(usesS: readonly number[]): number {
  const allowance = new Allowance(0.4)
  return usesS.findIndex((usedS) => !allowance.spend(usedS, 0.2))
}

test('a steady use within the share, and a long collection every second, are allowed', () => {
  assert.equal(firstExcess(Array(1000).fill(0.079)), -1)
  assert.equal(firstExcess(Array(100).fill([0.2, 0, 0, 0, 0]).flat()), -1)
})

test('a spinning thread is noticed in its second tick, however long it was idle', () => {
  assert.equal(firstExcess([...Array(1000).fill(0), 0.2, 0.2]), 1001)
})

test('a use just above the share is noticed in the end', () => {
  assert.equal(firstExcess(Array(100).fill(0.11)), 6)
})
