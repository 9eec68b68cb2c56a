import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { findProgram, runCommand } from '../../../harness/machine/command.ts'
import { readCommit } from '../../../harness/machine/commit.ts'
import { gitRunner } from '../../../harness/machine/git.ts'
import { replaceProperty } from '../../support/replace-property.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { TinyRepository } from '../../support/tiny-repository.ts'

// On a busy machine, git can miss the short timeout of `readCommit`.
const { run } = gitRunner
const patient = replaceProperty(gitRunner, 'run', (file, args, options) =>
  run(file, args, { ...options, timeoutMs: 120_000 }),
)
after(() => patient[Symbol.dispose]())

test('the commit is the one that is checked out', {
  skip: findProgram('git') === undefined && 'git is missing: apt-get install git',
}, async (t) => {
  const { stdout, exit } = await runCommand('git', ['rev-parse', 'HEAD'])
  if (exit.code !== 0) return t.skip('this is no checkout')
  const commit = await readCommit()
  assert.equal(commit?.sha, stdout.trim())
  assert.equal(typeof commit?.dirty, 'boolean')
})

test('an untracked file is a change only if a build would compile it', async () => {
  await using folder = await temporaryFolder()
  const repository = await TinyRepository.create(folder.path)
  repository.commit({})
  for (const name of ['notes.txt', 'swimbench.adapter.ts', 'net_test.go', 'out/generated.c'])
    repository.write(name, '')
  assert.equal((await readCommit(repository.path))?.dirty, false)
  repository.write('slow ack.go', '')
  assert.equal((await readCommit(repository.path))?.dirty, true)
})
