import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { beginCommand } from '../../../harness/building/checkout/command-scope.ts'
import { WORKING_TREE } from '../../../harness/building/checkout/revision.ts'
import { type RecordedSide, refuseSame, sideNamed } from '../../../harness/compare/named-side.ts'
import { readCommit } from '../../../harness/machine/commit.ts'
import { storeSide } from '../../support/sample-comparison.ts'
import { shownRun } from '../../support/shown-run.ts'
import { makeRepository } from '../../support/stored-history.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

async function stored() {
  const folder = await temporaryFolder()
  const repository = join(folder.path, 'repository')
  await mkdir(repository)
  const { shas } = makeRepository(repository, 2)
  const [old = '', young = ''] = shas
  const commit = (sha: string, dirty = false) => ({ sha, dirty, ref: 'main' })
  await storeSide(folder.path, { name: 'old', commit: commit(old), runs: 2 })
  await storeSide(folder.path, { name: 'young', commit: commit(young), runs: 3 })
  await storeSide(folder.path, { name: 'dirty', commit: commit(young, true), runs: 1 })
  const resultsDir = join(folder.path, 'results')
  const idsOf = async (argument: string | undefined, acceptsUnknownChanges = false) => {
    const side = await sideNamed(argument, { resultsDir, repository, acceptsUnknownChanges })
    assert.notEqual(side.kind, 'samples')
    return (side as RecordedSide).runs.map(({ id }) => id)
  }
  return { folder, resultsDir, repository, young, idsOf }
}

describe('a side of a comparison', () => {
  test('may be a commit, whose runs are found, except those with uncommitted changes', async () => {
    const { folder, idsOf, young } = await stored()
    await using _ = folder
    assert.deepEqual(await idsOf('main'), ['young-0', 'young-1', 'young-2'])
    assert.deepEqual(await idsOf('main~1'), ['old-0', 'old-1'])
    assert.deepEqual(await idsOf(young.slice(0, 9)), ['young-0', 'young-1', 'young-2'])
  })

  test('defaults to the working tree, with or without uncommitted changes', async () => {
    const { folder, idsOf, repository } = await stored()
    await using _ = folder
    assert.deepEqual(await idsOf(undefined), ['young-0', 'young-1', 'young-2'])
    await writeFile(join(repository, 'new.go'), 'x')
    beginCommand()
    assert.deepEqual([await idsOf(undefined), await idsOf(undefined, true)], [[], ['dirty-0']])
    await storeSide(folder.path, { name: 'x', commit: await readCommit(repository), runs: 1 })
    await writeFile(join(repository, 'output.json'), '{}')
    beginCommand()
    assert.deepEqual([await idsOf(undefined), await idsOf(undefined, true)], [['x-0'], ['x-0']])
    await writeFile(join(repository, 'new.go'), 'y')
    beginCommand()
    assert.deepEqual(await idsOf(undefined), [])
  })

  test('may be runs, named by id, id prefix, path, folder or pattern', async () => {
    const { folder, idsOf, resultsDir } = await stored()
    await using _ = folder
    assert.deepEqual(await idsOf('old-1'), ['old-1'])
    assert.deepEqual(await idsOf('old-'), ['old-0', 'old-1'])
    assert.deepEqual(await idsOf(join(resultsDir, 'old-0', 'record.json')), ['old-0'])
    assert.deepEqual(await idsOf(join(resultsDir, '{old,dirty}-*')), ['dirty-0', 'old-0', 'old-1'])
    assert.equal((await idsOf(resultsDir)).length, 6)
    assert.deepEqual(await idsOf('latest'), ['young-2'])
  })

  test('may be samples of another tool', async () => {
    const { folder, resultsDir, repository } = await stored()
    await using _ = folder
    const path = join(folder.path, 'samples.txt')
    await writeFile(path, '1\n2\n')
    const side = await sideNamed(`before=${path}`, { resultsDir, repository })
    assert.equal(side.kind, 'samples')
    assert.equal(side.label, 'before')
  })

  test('that is none of these is refused, with the accepted forms', async () => {
    const { folder, idsOf } = await stored()
    await using _ = folder
    await assert.rejects(idsOf('missing.csv'), /missing.csv: no such file, and no run or commit/)
    await assert.rejects(idsOf('v1.2.typo'), { suggestion: /unknown commit "v1.2.typo"/ })
    await assert.rejects(idsOf('nobody'), /nobody is neither recorded in .* nor a commit/)
    await assert.rejects(idsOf(join(folder.path, 'results', 'none-*')), /nothing matches/)
    await assert.rejects(idsOf(join(folder.path, 'repository')), /no run record found in/)
  })
})

function side(label: string, runs: readonly string[], commit?: string): RecordedSide {
  const sha = commit?.repeat(40)
  return {
    kind: sha === undefined ? 'records' : 'revision',
    label,
    runs: runs.map((id) => ({ id, folder: `results/${id}`, record: shownRun() })),
    broken: [],
    revision: sha && {
      name: label,
      commit: { sha, dirty: false, ref: null },
      checkout: sha,
      subject: '',
    },
  } as RecordedSide
}

test('two names for the same commit are refused, with advice', () => {
  assert.throws(() => refuseSame(side('main', [], 'a'), side('HEAD', [], 'a')), {
    message: 'main and HEAD are both aaaaaaaa: there is nothing to compare',
    suggestion: /Name an older commit, such as HEAD~1\./,
    exitCode: 1,
  })
  assert.throws(() => refuseSame(side('HEAD', ['x'], 'a'), side(WORKING_TREE, ['x'], 'a')), {
    message: /^HEAD and the working tree are both aaaaaaaa:/,
  })
})

test('two names for the same run are refused', () => {
  assert.throws(() => refuseSame(side('latest', ['x']), side('x', ['x'])), {
    message: 'latest and x are both run x: there is nothing to compare',
  })
  assert.throws(() => refuseSame(side('a*', ['x', 'y']), side('b*', ['y', 'x'])), {
    message: /are both the same runs/,
  })
})

test('any two different sides may be compared', () => {
  refuseSame(side('main', ['x'], 'a'), side('HEAD', ['y'], 'b'))
  refuseSame(side('main', [], 'a'), side('HEAD', [], 'b'))
  refuseSame(side('a*', ['x', 'y']), side('y', ['y']))
})
