import assert from 'node:assert/strict'
import { chown, mkdir, realpath } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { sideNamed } from '../../../harness/compare/named-side.ts'
import { readCommit } from '../../../harness/machine/commit.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { askGit, git, repositoryAt, shaOf } from '../../../harness/machine/git.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { TinyRepository } from '../../support/tiny-repository.ts'

describe('git', () => {
  test('finds the repository from any folder of a working tree', async () => {
    await using base = await temporaryFolder()
    const { path } = await TinyRepository.create(base.path)
    await mkdir(join(path, 'deep', 'down'), { recursive: true })
    assert.equal(await repositoryAt(join(path, 'deep', 'down')), await realpath(path))
  })

  test('gives an error with advice outside a repository', async () => {
    await using base = await temporaryFolder()
    await assert.rejects(repositoryAt(base.path), (error) => {
      assert.ok(error instanceof UserError)
      assert.match(error.message, /is not in a git working tree/)
      assert.match(error.suggestion ?? '', /checkout/)
      assert.equal(error.exitCode, 2)
      return true
    })
  })

  test('passes on the remedy for a repository of another user', {
    skip: process.getuid?.() !== 0,
  }, async (t) => {
    await using base = await temporaryFolder()
    const repository = await TinyRepository.create(base.path)
    repository.commit({})
    await chown(repository.path, 54321, 54321)
    if ((await askGit(repository.path, ['status'])).ok)
      return t.skip('git trusts every folder here')
    const remedy = /git config --global --add safe\.directory '.*tiny repository'$/
    await assert.rejects(shaOf(repository.path, 'HEAD'), { suggestion: remedy })
    await assert.rejects(repositoryAt(repository.path), { suggestion: remedy })
    const places = { resultsDir: base.path, repository: repository.path }
    await assert.rejects(sideNamed('HEAD', places), { suggestion: remedy, exitCode: 2 })
    const notes: string[] = []
    assert.equal(await readCommit(repository.path, (text) => notes.push(text)), null)
    assert.match(notes.join(), remedy)
  })

  test('failing is a result for askGit and an error for git', async () => {
    await using base = await temporaryFolder()
    const { path } = await TinyRepository.create(base.path)
    const question = ['rev-parse', '--verify', 'nothing']
    const { ok, problem } = await askGit(path, question)
    assert.equal(ok, false)
    assert.match(problem, /fatal/)
    await assert.rejects(git(path, question), /git rev-parse --verify failed: fatal/)
  })
})
