import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  comparableRuns,
  describeRuns,
  recordedSides,
} from '../../../harness/compare/recorded-sides.ts'
import { NOT_CONVERGED, SHORT_OF_CPU } from '../../support/mock-executor.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { shownRun } from '../../support/shown-run.ts'

const { record: RUN } = sampleRun({ agents: 2, durationS: 2 })
const nodes = (nodes: number, more = {}) => ({ config: { ...RUN.config, nodes }, ...more })

describe('recorded sides', () => {
  const side = (label: string, ...changes: object[]) =>
    ({
      kind: 'revision',
      label,
      broken: [],
      runs: changes.map((change, at) => ({
        id: `${at}`,
        folder: '',
        record: { ...RUN, ...change },
      })),
    }) as never

  test('leave out invalid runs and count them, but keep a run that was interrupted', () => {
    const sides = recordedSides(
      side('a', {}, SHORT_OF_CPU, { outcome: 'interrupted' }),
      side('b', {}),
    )
    assert.deepEqual(
      [sides.base.stored.map(({ id }) => id), sides.invalidRuns?.cpuShortage],
      [['0', '2'], 1],
    )
    assert.deepEqual([sides.shortfall, sides.isSelf, sides.warnings], [undefined, false, []])
  })

  test('name a side without a valid run, and use none of its runs', () => {
    const { shortfall, candidate } = recordedSides(side('a', {}), side('b', SHORT_OF_CPU))
    assert.match(shortfall ?? '', /every run of b /)
    assert.deepEqual(candidate.stored, [])
  })

  test('count failures only under the settings that are compared', () => {
    const { failures } = recordedSides(
      side('a', {}),
      side('b', {}, NOT_CONVERGED, nodes(9, NOT_CONVERGED)),
    )
    assert.deepEqual([failures?.candidate.runs, failures?.candidate.failed], [2, 1])
  })

  test('use the settings with the most runs on the smaller side', () => {
    const [small, large] = [nodes(2), nodes(9)]
    const { base, candidate } = comparableRuns(
      side('a', small, small, small, large, large),
      side('b', small, large, large),
    )
    assert.deepEqual(
      [base, candidate].map((runs) => runs.map(({ id }) => id).join('')),
      ['34', '12'],
    )
  })

  test('are refused for different settings unless both were named as runs, or for samples beside runs', () => {
    assert.throws(
      () =>
        comparableRuns(
          { ...(side('a', nodes(9)) as object), kind: 'records' } as never,
          side('b', {}),
        ),
      /different settings/,
    )
    const samples = { kind: 'samples', label: 's' } as never
    for (const [base, candidate] of [
      [samples, side('r', {})],
      [side('r', {}), samples],
    ]) {
      assert.throws(() => recordedSides(base, candidate), /samples \(s\) with runs \(r\)/)
    }
  })
})

const ofCommit = (letter: string, dirty = false) => {
  const commit = { sha: letter.repeat(40), dirty, ref: null }
  return { id: letter, folder: '', record: shownRun({ commit }) }
}

test('runs are described by their commits', () => {
  assert.equal(describeRuns([ofCommit('a'), ofCommit('a')]), '2 runs of commit aaaaaaaa')
  assert.equal(
    describeRuns([ofCommit('a'), ofCommit('b', true)]),
    '2 runs of commit aaaaaaaa, commit bbbbbbbb with changes',
  )
  assert.equal(
    describeRuns(['a', 'b', 'c', 'd'].map((one) => ofCommit(one))),
    '4 runs of 4 commits',
  )
})

test('up to three commits are named, and more are counted', () => {
  const runs = (shas: string) => [...shas].map((sha) => ({ record: { commit: { sha } } })) as never
  assert.equal(describeRuns(runs('abca')), '4 runs of commit a, commit b, commit c')
  assert.equal(describeRuns(runs('abcd')), '4 runs of 4 commits')
})

test('plain samples beside runs are refused by name', () => {
  const samples = { kind: 'samples', label: 'S' }
  const runs = { kind: 'records', label: 'R' }
  for (const [base, candidate] of [
    [samples, runs],
    [runs, samples],
  ])
    assert.throws(() => recordedSides(base as never, candidate as never), /\(S\) with runs \(R\)/)
})
