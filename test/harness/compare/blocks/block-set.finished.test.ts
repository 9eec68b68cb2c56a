import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  findMeasuredBlocks,
  readBlocks,
  storedPlan,
} from '../../../../harness/compare/blocks/block-set.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const [base, candidate] = ['a', 'b'].map((name) => ({
  name,
  commit: null,
  checkout: name,
  subject: '',
}))
const BLOCK = { block: 1, first: 'base', base: null, candidate: null, problems: [] }
const PLAN = { schemaVersion: 1, startedAt: '2026-01-01T00:00:00Z', seed: 0, options: {} }

/** Stores a finished measurement of one block, with `changes`. */
function store(resultsDir: string, id: string, changes = {}) {
  const set = { ...PLAN, id, planned: 1, base, candidate, blocks: [BLOCK], ...changes }
  mkdirSync(join(resultsDir, id))
  writeFileSync(join(resultsDir, id, 'blocks.json'), JSON.stringify(set))
}

test('the newest measurement that reached its end or a verdict is found', async () => {
  await using folder = await temporaryFolder()
  const found: unknown[] = []
  for (const [id, changes] of Object.entries({
    a: {},
    b: { planned: 2 },
    c: { planned: 2, stopped: 'decided' },
    d: { stopped: 'unmeasurable' },
    e: { abandoned: 'busy' },
    f: { planned: 'broken' },
    g: { base: candidate },
    h: { candidate: base },
  })) {
    store(folder.path, id, changes)
    found.push((await findMeasuredBlocks(folder.path, [base, candidate]))?.id)
  }
  assert.equal(found.join(''), 'aacccccc')
})

test('a measurement with missing blocks is complete only if it was stopped or abandoned', async () => {
  await using folder = await temporaryFolder()
  const outcomes: string[] = []
  for (const [id, changes] of [{}, { stopped: 'budget' }, { abandoned: 'busy' }].entries()) {
    store(folder.path, `${id}`, { planned: 2, ...changes })
    outcomes.push((await readBlocks(await storedPlan(`${id}`, folder.path))).outcome)
  }
  assert.deepEqual(outcomes, ['interrupted', 'complete', 'complete'])
})
