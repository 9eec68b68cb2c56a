import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import {
  describeRevision,
  resolveRevision,
  restoreSnapshot,
  WORKING_TREE,
} from '../../../../harness/building/checkout/revision.ts'
import { snapshotRepository } from '../../../../harness/building/checkout/snapshot.ts'
import { readCommit } from '../../../../harness/machine/commit.ts'
import { git, shaOf } from '../../../../harness/machine/git.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository } from '../../../support/tiny-repository.ts'

async function twoCommits(base: string): Promise<TinyRepository> {
  const repository = await TinyRepository.create(base)
  repository.commit({}, { delayUs: 5 })
  return repository
}

describe('a ref', () => {
  test('resolves to a commit, and to a branch if it names one', async () => {
    await using base = await temporaryFolder()
    const repository = await twoCommits(base.path)
    const [first = '', second = ''] = repository.shas
    const main = await resolveRevision(repository.path, 'main')
    assert.deepEqual(main.commit, { sha: second, dirty: false, ref: 'main' })
    assert.equal(main.checkout, second)
    assert.equal(main.subject, 'change 2: {"delayUs":5}')
    const parent = await resolveRevision(repository.path, 'HEAD~1')
    assert.deepEqual(parent.commit, { sha: first, dirty: false, ref: null })
    assert.equal(describeRevision(parent), `HEAD~1 (${first.slice(0, 8)})`)
    assert.equal(
      describeRevision(await resolveRevision(repository.path, first.slice(0, 7))),
      first.slice(0, 8),
    )
  })

  test('that names nothing, or would be taken for an option, is refused', async () => {
    await using base = await temporaryFolder()
    const repository = await twoCommits(base.path)
    for (const ref of ['no-such-branch', '--all', '-q', '', 'HEAD:agent.js']) {
      await assert.rejects(resolveRevision(repository.path, ref), /unknown commit/, ref)
    }
  })
})

describe('the working tree', () => {
  test('without changes is its commit', async () => {
    await using base = await temporaryFolder()
    const repository = await twoCommits(base.path)
    const tree = await resolveRevision(repository.path, undefined)
    assert.deepEqual(tree, {
      ...(await resolveRevision(repository.path, 'HEAD')),
      name: WORKING_TREE,
    })
  })

  test('with changes and new files is a commit on top of HEAD that is on no branch', async () => {
    await using base = await temporaryFolder()
    const repository = await twoCommits(base.path)
    repository.change({ delayUs: 7 })
    repository.write('new.txt', 'new')
    await mkdir(join(repository.path, 'dist'))
    repository.write('dist/ignored', '')
    const before = repository.git('status', '--porcelain')
    const { commit, checkout } = await resolveRevision(repository.path, undefined)
    const { changes, ...head } = commit
    assert.deepEqual(head, { sha: repository.shas[1], dirty: true, ref: 'main' })
    assert.match(changes ?? '', /^[0-9a-f]{12}$/)
    assert.equal((await readCommit(repository.path))?.changes, changes)
    assert.notEqual(checkout, repository.shas[1])
    const inSnapshot = (...args) => git(snapshotRepository(checkout), args)
    assert.equal(await inSnapshot('show', `${checkout}:settings.json`), '{"delayUs":7}')
    assert.equal(await inSnapshot('show', `${checkout}:new.txt`), 'new')
    assert.equal(await inSnapshot('rev-parse', `${checkout}^`), repository.shas[1])
    assert.doesNotMatch(await inSnapshot('ls-tree', '--name-only', checkout), /dist/)
    assert.equal(await inSnapshot('branch', '--contains', checkout), '')
    assert.equal(await shaOf(repository.path, checkout), undefined)
    assert.equal(repository.git('status', '--porcelain'), before, 'its index was left alone')
  })

  test('gets the same hash for the same content, and another hash for other content', async () => {
    await using base = await temporaryFolder()
    const repository = await twoCommits(base.path)
    const checkout = async (delayUs: number) => {
      repository.change({ delayUs })
      return (await resolveRevision(repository.path, WORKING_TREE)).checkout
    }
    const [one, other, again] = [await checkout(8), await checkout(9), await checkout(8)]
    assert.equal(one, again)
    assert.notEqual(one, other)
  })
})

test('a version is stated once', () => {
  const labels = ['foca@2.0.0 2.0.0', 'serf@0.11.0 v0.11.0', 'consul@1.7 1.7.3'].map((checkout) =>
    describeRevision({ name: '', commit: null, checkout, subject: '' }),
  )
  assert.deepEqual(labels, ['foca@2.0.0', 'serf@0.11.0', 'consul@1.7 1.7.3'])
})

test('the working tree of another process is restored only if its content is the same', async () => {
  await using base = await temporaryFolder()
  const repository = await twoCommits(base.path)
  repository.change({ delayUs: 77 })
  const module = import.meta.resolve('../../../../harness/building/checkout/revision.ts')
  const script = `console.log(JSON.stringify(await (await import('${module}')).workingTree('.')))`
  const args = ['--input-type=module', '-e', script]
  const stored = JSON.parse(
    execFileSync(process.execPath, args, { cwd: repository.path, encoding: 'utf8' }),
  )
  repository.change({ delayUs: 78 })
  await assert.rejects(restoreSnapshot(repository.path, stored), { exitCode: 2 })
  repository.change({ delayUs: 77 })
  await restoreSnapshot(repository.path, stored)
  assert.ok(snapshotRepository(stored.checkout))
})
