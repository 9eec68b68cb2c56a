/** The same events give the same answer, however they are ordered, repeated, split or spelled. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { diagnosisDocument } from '../../../analysis/explain/report/diagnosis-document.ts'
import { explainResult } from '../../../analysis/explain/report/explain-result.ts'
import { incidentBlocks } from '../../../analysis/explain/report/incident-blocks.ts'
import type { Observation } from '../../../analysis/records/observation.ts'
import {
  addressOf,
  causesIn,
  diagnosed,
  formed,
  namesOf,
  PLANTERS,
} from '../../support/planted-observations.ts'

const RUNS = { seed: 1, numRuns: 150 }
/** The causes that log lines state outright are tested in diagnose.products.test.ts. */
const CAUSES = Object.keys(PLANTERS)
const causes = fc.constantFrom(...CAUSES)
const clusters = fc
  .tuple(causes, fc.integer({ min: 4, max: 12 }), fc.nat())
  .map(([cause, size, pick]) => {
    const names = namesOf(size)
    const victim = names[pick % size] as string
    const fault = PLANTERS[cause](
      victim,
      names.filter((name) => name !== victim),
    )
    return { cause, victim, names, fault, all: [...formed(names), ...fault] }
  })

function answer(observations: readonly Observation[]): unknown {
  const { status, members, suspicions, findings } = diagnosed(observations)
  const found = findings.map(({ member, cause, isCertain, evidence }) => [
    member,
    cause,
    isCertain,
    evidence.length,
  ])
  return [status, members, suspicions.length, found]
}

test('one fault is one problem, for any victim and cluster size', async () => {
  await fc.assert(
    fc.property(clusters, ({ all, victim, cause }) => {
      assert.deepEqual(causesIn(diagnosed(all)), [`${victim} ${cause}`])
    }),
    RUNS,
  )
})

test('two simultaneous faults are two problems', () => {
  const names = namesOf(8)
  const peers = names.slice(2)
  for (const one of CAUSES) {
    for (const other of CAUSES.filter((cause) => cause < one)) {
      const all = [
        ...formed(names),
        ...PLANTERS[one]('node-1', peers),
        ...PLANTERS[other]('node-2', peers),
      ]
      assert.deepEqual(causesIn(diagnosed(all)), [`node-1 ${one}`, `node-2 ${other}`])
    }
  }
})

test('order, duplicates and file boundaries do not matter', async () => {
  const mixed = clusters.chain(({ all }) =>
    fc.tuple(
      fc.constant(all),
      fc.shuffledSubarray(all, { minLength: all.length }),
      fc.subarray(all),
    ),
  )
  await fc.assert(
    fc.property(mixed, ([all, shuffled, copies]) => {
      const split = [...copies, ...shuffled].map((one, index) => ({
        ...one,
        ref: { source: `part-${index % 3}`, line: index + 1 },
      }))
      assert.deepEqual(answer(split), answer(all))
    }),
    RUNS,
  )
})

test('the date, and names or addresses, do not matter', async () => {
  await fc.assert(
    fc.property(clusters, fc.nat(), ({ all, names, fault }, shiftS) => {
      const respelled = fault.map((one, index) =>
        index % 2 ? one : { ...one, subject: addressOf(one.subject) },
      )
      const shifted = [...formed(names), ...respelled].map((one) => ({
        ...one,
        atS: one.atS + shiftS,
        observer: `consul-${one.observer}`,
      }))
      assert.deepEqual(answer(shifted), answer(all))
    }),
    RUNS,
  )
})

test('missing lines give neither an all-clear nor certainty about another member', async () => {
  const partial = clusters.chain((cluster) =>
    fc.tuple(fc.constant(cluster), fc.subarray(cluster.fault, { minLength: 1 })),
  )
  await fc.assert(
    fc.property(partial, ([{ names, victim }, kept]) => {
      fc.pre(kept.some((one) => one.kind !== 'membership' || one.state !== 'alive'))
      const diagnosis = diagnosed([...formed(names), ...kept])
      const { status, findings } = explainResult(diagnosis)
      assert.notEqual(status, 'healthy')
      assert.deepEqual(
        findings.filter(({ isCertain, member }) => isCertain && member !== victim),
        [],
      )
      assert.ok(findings.every(({ evidence }) => evidence.length > 0))
      const { verdict } = diagnosisDocument(diagnosis, {
        label: '',
        extras: incidentBlocks(diagnosis),
      })
      assert.notEqual(verdict?.tone, 'good')
    }),
    RUNS,
  )
})
