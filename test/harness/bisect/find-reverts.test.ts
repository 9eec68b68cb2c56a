import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { findReverts } from '../../../harness/bisect/find-reverts.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('a commit that takes lines back is found, and one that only moves them or edits others is not', async () => {
  await using folder = await temporaryFolder()
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.com', ...args], {
      cwd: folder.path,
      encoding: 'utf8',
    }).trim()
  git('init', '-q')
  const [, delay = '', moved = '', unguarded = '', reverted, guarded, tip = ''] = [
    'guard(); receive(); send();',
    'guard(); receive(); sleep(); send();',
    'guard(); sleep(); receive(); send(); log();',
    'sleep(); receive(); send(); log();',
    'receive(); send(); log(); count();',
    'guard(); receive(); send(); log(); count();',
    'guard(); receive(); sleep(); send(); log(); count();',
  ].map((calls) => {
    writeFileSync(join(folder.path, 'my [member].c'), `${calls.replaceAll(' ', '\n')}\n`)
    git('add', '-A')
    git('commit', '-qm', 'change')
    return git('rev-parse', 'HEAD')
  })
  const found = []
  for (const sha of [delay, unguarded, moved]) found.push(await findReverts(folder.path, sha, tip))
  assert.deepEqual(found, [[reverted], [guarded], []])
})
