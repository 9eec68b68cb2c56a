import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { FAILURE_FILE, readStages } from '../../../harness/compare/workload-stage.ts'
import { writeStored } from '../../../harness/store/json-files.ts'
import { BLOCKS_FILE } from '../../../harness/store/recorded-folders.ts'
import { writeRecord } from '../../../harness/store/write-run.ts'
import { FLAWLESS, flawed } from '../../support/flawed-runs.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const revision = (name) => ({ name, commit: null, checkout: name, subject: name })
const NONE = { runs: 1, failed: 0, exited: 0 }
const [BASE, CANDIDATE] = ['block-01-base', 'block-01-candidate']

/** The crash stage, as it is read back. It has one block, in which the candidate had a violation. */
async function crashStage(changes, failure) {
  await using folder = await temporaryFolder()
  const crash = join(folder.path, 'crash')
  mkdirSync(crash)
  await writeRecord(join(crash, BASE), { ...FLAWLESS, id: BASE })
  await writeRecord(join(crash, CANDIDATE), { ...flawed('violation'), id: CANDIDATE })
  const set = {
    schemaVersion: 1,
    id: 'crash',
    startedAt: FLAWLESS.startedAt,
    seed: 1,
    planned: 1,
    base: revision('a'),
    candidate: revision('b'),
    options: {},
    criteria: { margin: 0.05, normalizeBy: 'none', stage: 'crash' },
    blocks: [{ block: 1, first: 'base', base: BASE, candidate: CANDIDATE, problems: [] }],
  }
  if (changes) await writeStored(crash, BLOCKS_FILE, { ...set, ...changes })
  if (failure) writeFileSync(join(crash, FAILURE_FILE), failure)
  const steady = {
    folder: folder.path,
    blocks: [{ base: FLAWLESS, candidate: FLAWLESS }],
    failures: { base: NONE, candidate: NONE },
  }
  return (await readStages(steady)).crash
}

test('a finished stage has its runs, its failures and its share of the error rate', async () => {
  const { base, candidate, failures } = await crashStage({})
  assert.deepEqual(
    [
      base[0].id,
      candidate[0].id,
      failures.base.failed,
      failures.candidate.failed,
      failures.errorShare,
    ],
    [BASE, CANDIDATE, 0, 1, 0.5],
  )
})

test('a stage that failed, was interrupted or never began has a reason instead', async () => {
  assert.equal(await crashStage({}, 'no port'), 'no port')
  assert.match(await crashStage({ planned: 2 }), /interrupted/)
  assert.match(await crashStage(undefined), /interrupted/)
})
