import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { firstBlocksFor } from '../../../../harness/compare/blocks/admission.ts'

const BUILD = { program: {} }

/** The first round of idle members, one block of which keeps all cores busy for `startS` while it starts. */
function blocksAt(startS: number, criteria: object, machineShare = 0) {
  const builds = { base: BUILD, candidate: BUILD }
  const pairing = { builds, runOptions: { nodes: 4, isDuet: true }, set: { criteria } }
  const startCpuS = startS * availableParallelism()
  return firstBlocksFor(pairing, { cores: 0, bytes: 1, packetsPerS: 8, startCpuS, machineShare })
}

test('a first round is smaller the more its start costs, and only a bound is content with six blocks', () => {
  const starts = [0.1, 1, 2]
  assert.deepEqual(
    starts.map((startS) => blocksAt(startS, { bound: 0.1 })),
    [16, 8, 6],
  )
  assert.deepEqual(
    starts.map((startS) => blocksAt(startS, {})),
    [16, 8, 8],
  )
})

test('on a full machine, a first round has the four blocks that decide a large change', () => {
  assert.equal(blocksAt(0.1, { bound: 0.1 }, 1), 4)
})
