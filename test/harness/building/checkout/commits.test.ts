import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { describe, test } from 'node:test'
import {
  commitOnLine,
  commitsBetween,
  readCommitLine,
} from '../../../../harness/building/checkout/commits.ts'
import { resolveRevision } from '../../../../harness/building/checkout/revision.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { makeRepository } from '../../../support/stored-history.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository } from '../../../support/tiny-repository.ts'

async function repositoryIn(base: string) {
  const repository = await TinyRepository.create(base)
  repository.commit({}, { delayUs: 1 }, { delayUs: 2 })
  const between = async (good: string, bad: string) => {
    const revision = (ref: string) => resolveRevision(repository.path, ref)
    return commitsBetween(repository.path, await revision(good), await revision(bad))
  }
  return { repository, between }
}

describe('the commits between two revisions', () => {
  test('go from the first one after GOOD to BAD', async () => {
    await using base = await temporaryFolder()
    const { repository, between } = await repositoryIn(base.path)
    const [, second = '', third = ''] = repository.shas
    assert.deepEqual((await between('HEAD~2', 'main')).commits, [
      { sha: second, subject: 'change 2: {"delayUs":1}' },
      { sha: third, subject: 'change 3: {"delayUs":2}' },
    ])
  })

  test('include merged branches, with their parents and the commits where they began', async () => {
    await using base = await temporaryFolder()
    const { repository, between } = await repositoryIn(base.path)
    repository.git('checkout', '--quiet', '-b', 'side', 'HEAD~1')
    repository.write('side.txt', '')
    repository.git('add', '--all')
    repository.git('commit', '--quiet', '-m', 'on the side')
    repository.git('checkout', '--quiet', 'main')
    repository.git('merge', '--quiet', '--no-ff', '-m', 'merge the side', 'side')
    const { commits, bases } = await between('HEAD~1', 'main')
    const [, fork, good] = repository.shas
    assert.deepEqual(
      commits.map(({ subject, parents }) => [subject, parents]),
      [
        ['on the side', [fork]],
        ['merge the side', [good, commits[0]?.sha]],
      ],
    )
    assert.deepEqual(
      bases?.map(({ sha }) => sha),
      [fork],
    )
  })

  test('are refused for the same commit twice, or in reverse order', async () => {
    await using base = await temporaryFolder()
    const { between } = await repositoryIn(base.path)
    await assert.rejects(between('HEAD', 'main'), /HEAD and main are the same commit/)
    await assert.rejects(between('main', 'HEAD~1'), {
      message: /HEAD~1 \(\w{8}\) does not descend from main/,
      suggestion: 'Name the older commit first: swimbench bisect HEAD~1 main',
      exitCode: 2,
    })
  })

  test('are refused if GOOD has no ancestor in common with BAD', async () => {
    await using base = await temporaryFolder()
    const { repository, between } = await repositoryIn(base.path)
    repository.git('checkout', '--quiet', '--orphan', 'side')
    repository.commit({ delayUs: 9 })
    await assert.rejects(between('side', 'main'), { suggestion: /--unshallow/ })
  })
})

describe('the commit history', () => {
  test('goes from the first commit to HEAD, by first parents only', async () => {
    await using folder = await temporaryFolder()
    const { shas } = makeRepository(folder.path, 3)
    const git = (...args: string[]) =>
      execFileSync('git', ['-C', folder.path, ...args], { encoding: 'utf8' }).trim()
    const tree = git('rev-parse', 'HEAD^{tree}')
    const as = ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.org', 'commit-tree', tree]
    const aside = git(...as, '-p', shas[0] ?? '', '-m', 'aside')
    const merge = git(...as, '-p', shas[2] ?? '', '-p', aside, '-m', 'merge  "it"\tall')
    git('update-ref', 'refs/heads/main', merge)
    const line = await readCommitLine(folder.path)
    assert.deepEqual(
      line?.commits.map(({ sha }) => sha),
      [...shas, merge],
    )
    assert.equal(line?.commits[0]?.subject, 'change 1')
    assert.equal(line?.commits[3]?.subject, 'merge  "it"\tall')
    assert.equal(Date.parse(line?.commits[1]?.committedAt ?? ''), (1_790_000_000 + 86_400) * 1000)
    assert.equal(await commitOnLine(line, 'HEAD~1'), shas[2])
    await assert.rejects(
      commitOnLine(line, aside),
      (error) => error instanceof UserError && /first-parent/.test(error.message),
    )
    for (const ref of ['nothing', '--all', '']) {
      await assert.rejects(
        commitOnLine(line, ref),
        (error) => error instanceof UserError && error.exitCode === 2,
      )
    }
  })

  test('is undefined outside a repository', async () => {
    await using folder = await temporaryFolder()
    assert.equal(await readCommitLine(folder.path), undefined)
    assert.equal(await readCommitLine('/nowhere/at/all'), undefined)
  })

  test('is undefined in a repository without a commit', async () => {
    await using folder = await temporaryFolder()
    execFileSync('git', ['-C', folder.path, 'init', '--quiet'])
    assert.equal(await readCommitLine(folder.path), undefined)
  })
})
