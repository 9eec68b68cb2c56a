import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { checkOut } from '../../../../harness/building/checkout/check-out.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

function git(folder: string, ...args: string[]): string {
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@localhost']
  return execFileSync('git', ['-C', folder, ...identity, ...args], { encoding: 'utf8' }).trim()
}

for (const kind of ['repository', 'shallow clone', 'linked worktree']) {
  test(`a checkout from a ${kind} works with git and leaves the source as it was`, async () => {
    await using folder = await temporaryFolder()
    const [origin, other, tree] = ['origin', 'other', 'build/tree'].map((name) =>
      join(folder.path, name),
    )
    mkdirSync(origin)
    git(origin, 'init', '--quiet')
    for (const version of ['v0', 'v1', 'v2']) {
      writeFileSync(join(origin, 'version'), version)
      git(origin, 'add', '.')
      git(origin, 'commit', '--quiet', '-m', version)
      git(origin, 'tag', version)
    }
    if (kind === 'shallow clone') git(origin, 'clone', '-q', '--depth=2', `file://${origin}`, other)
    if (kind === 'linked worktree') git(origin, 'worktree', 'add', '--quiet', other)
    const source = kind === 'repository' ? origin : other
    writeFileSync(join(source, 'version'), 'edited')
    const state = () => [git(source, 'worktree', 'list'), git(source, 'diff', 'HEAD')]
    const before = state()

    await checkOut(source, git(source, 'rev-parse', 'HEAD~1'), tree)
    assert.equal(readFileSync(join(tree, 'version'), 'utf8'), 'v1')
    assert.equal(git(tree, 'describe', '--tags', '--dirty'), 'v1')
    assert.deepEqual(state(), before)
  })
}
