import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { MeasuredBlock } from '../../../harness/compare/blocks/block-set.ts'
import { measuredSides } from '../../../harness/compare/measured-sides.ts'
import { shownRun } from '../../support/shown-run.ts'

const run = (id: string): RunRecord => shownRun({ id })
const revision = (letter: string) => ({
  name: letter,
  commit: { sha: letter.repeat(40), dirty: false, ref: null },
  checkout: letter.repeat(40),
  subject: `what ${letter} did`,
})

const blocks: MeasuredBlock[] = [
  { block: 1, first: 'candidate', base: run('b1'), candidate: run('c1'), problems: [] },
  { block: 2, first: 'base', base: run('b2'), candidate: undefined, problems: ['it died'] },
]
const measured = {
  id: 'x',
  folder: 'results/x',
  outcome: 'interrupted' as const,
  seed: 7,
  planned: 10,
  base: revision('a'),
  candidate: revision('b'),
  blocks,
  invalidRuns: { cpuShortage: 0, notConverged: 0 },
}

describe('a measurement in blocks', () => {
  test('is compared by block and order, using all of its runs', () => {
    const { design, base, candidate, plannedBlocks, isSelf } = measuredSides(measured)
    assert.equal(design, 'interleaved')
    assert.deepEqual(
      base.side.runs.map(({ id, block, order }) => [id, block, order]),
      [
        ['b1', 1, 'second'],
        ['b2', 2, 'first'],
      ],
    )
    assert.deepEqual(
      candidate.side.runs.map(({ id }) => id),
      ['c1'],
    )
    assert.equal(base.stored[0]?.folder, 'results/x/b1')
    assert.equal(plannedBlocks, 10)
    assert.equal(isSelf, false)
  })

  test('says that the builds chose different transports', () => {
    const { implementation } = run('b1')
    const over = (transport: string) =>
      shownRun({ implementation: { ...implementation, transport } })
    const told = (base: RunRecord, candidate: RunRecord) =>
      measuredSides({
        ...measured,
        blocks: [{ block: 1, first: 'base', base, candidate, problems: [] }],
      }).facts.includes('transport dgram → ffi')
    assert.deepEqual(
      [told(over('dgram'), over('ffi')), told(over('ffi'), over('ffi'))],
      [true, false],
    )
  })

  test('reports problems during the measurement, and recognizes a build compared with itself', () => {
    assert.equal(measuredSides(measured).warnings[0]?.message, 'it died')
    const own = measuredSides({ ...measured, candidate: revision('a') })
    assert.equal(own.isSelf, true)
    assert.equal(own.candidate.about, 'same build as the base')
  })
})
