/** Checkouts of repositories with submodules, Git LFS or missing objects are complete, or give git's reason. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { checkOut } from '../../harness/building/checkout/check-out.ts'
import { resolveRevision } from '../../harness/building/checkout/revision.ts'
import { checkoutVersion } from '../../harness/building/libraries/checkout.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { readCommit } from '../../harness/machine/commit.ts'
import { gitSandbox } from '../support/git-sandbox.ts'

/** Checks `ref` of the repository `user` out into `tree`, and asserts that this changes no byte of the repository. */
async function checkedOut(box, ref, tree = 'tree') {
  const before = box.digests('user')
  const { checkout } = await resolveRevision(box.at('user'), ref)
  const missing = await checkOut(box.at('user'), checkout, box.at(tree))
  assert.deepEqual(box.digests('user'), before)
  return missing
}

const LIBRARY = 'repo lib; git config uploadpack.allowFilter true; version 1; version 2'
const WITH_SUBMODULE = `${LIBRARY}; repo user; submodule add "$TOP/lib"; version a`

describe('a submodule whose URL is unreachable', () => {
  for (const change of ['git mv lib moved', 'git rm -q lib', 'submodule deinit lib']) {
    test(`is taken from the repository after ${change}`, async () => {
      await using box = await gitSandbox()
      box.sh(`${WITH_SUBMODULE}; ${change}; version b; mv ../lib ../gone`)
      assert.deepEqual(await checkedOut(box, 'HEAD~1'), [])
      assert.equal(box.read('tree/lib/version'), '2')
    })
  }

  test("is reported with git's reason if it was never fetched", async () => {
    await using box = await gitSandbox()
    box.sh(`${WITH_SUBMODULE}; cd ..; mv user app; git clone -q app user; mv lib gone`)
    const [{ path, reason }] = await checkedOut(box, 'HEAD')
    assert.equal(path, 'lib')
    assert.ok(reason.includes(box.at('lib')), reason)
  })

  test('ends the checkout if the user has it, but lacks that revision', async () => {
    await using box = await gitSandbox()
    box.sh(`${WITH_SUBMODULE}; mv ../lib ../gone
      git update-index --cacheinfo 160000,${'1'.repeat(40)},lib; git commit -qm b`)
    await assert.rejects(checkedOut(box, 'HEAD'), /lib could not be fetched/)
  })
})

describe('a blobless clone', () => {
  const clone = 'git clone -q --filter=blob:none "file://$TOP/lib"'
  const asSubmodule = `repo user; ${clone}
    git update-index --add --cacheinfo "160000,$(git -C lib rev-parse HEAD~1),lib"; git commit -qm a; version b`
  for (const [place, setUp, file] of [
    ['at the top', `${clone} ../user`, 'version'],
    ['as a submodule', asSubmodule, 'lib/version'],
  ]) {
    test(`${place} fetches an older file, or fails with git's reason`, async () => {
      await using box = await gitSandbox()
      box.sh(`${LIBRARY}; ${setUp}`)
      await checkedOut(box, 'HEAD~1')
      assert.equal(box.read('tree', file), '1')
      box.sh('mv lib gone')
      await assert.rejects(checkedOut(box, 'HEAD~1', 'offline'), /promisor remote/)
    })
  }
})

describe('Git LFS', { skip: !process.env['CI'] && !findProgram('git-lfs') }, () => {
  const useLfs = 'git lfs install --local; git lfs track version'

  test('gives committed and edited files without a server, also in a submodule', async () => {
    await using box = await gitSandbox()
    box.sh(`${WITH_SUBMODULE}; ${useLfs}; (cd lib; ${useLfs}; version 3); version b
      (cd lib; version 4); version c; printf 5 > lib/version; printf d > version; mv ../lib ../gone`)
    assert.deepEqual(await checkedOut(box, 'HEAD~1'), [])
    assert.deepEqual([box.read('tree/version'), box.read('tree/lib/version')], ['b', '3'])
    assert.deepEqual(await checkedOut(box, undefined, 'edited'), [])
    assert.deepEqual([box.read('edited/version'), box.read('edited/lib/version')], ['d', '5'])
  })

  test('reports a pointer that was not replaced by its file', async () => {
    await using box = await gitSandbox()
    box.sh(`repo user; ${useLfs}; version 1; git lfs install --local --skip-smudge`)
    const [{ path }] = await checkedOut(box, 'HEAD')
    assert.equal(path, 'version')
  })
})

describe('the working tree', () => {
  test('includes the files of a nested repository without commits', async () => {
    await using box = await gitSandbox()
    box.sh('repo user; version 1; repo user/empty')
    assert.equal((await resolveRevision(box.at('user'), undefined)).commit.dirty, false)
    box.sh('repo "user/deep/new [1]"; printf text > file')
    assert.deepEqual(await checkedOut(box, undefined), [])
    assert.equal(box.read('tree/deep/new [1]/file'), 'text')
  })

  test('includes an ignored file only if it was added by force', async () => {
    await using box = await gitSandbox()
    box.sh(`repo user; echo '*.gen' > .gitignore; version 1
      printf new > added.gen; touch other.gen gone.gen; git add -f added.gen gone.gen; rm gone.gen`)
    await checkedOut(box, undefined)
    assert.equal(box.sh('cat *.gen; echo; ls', 'tree'), 'new\nadded.gen\nversion')
  })

  test('is checked out although git refuses to convert its line endings', async () => {
    await using box = await gitSandbox()
    box.sh(`repo user; version 1; echo 2 > version
      git config core.autocrlf true; git config core.safecrlf true`)
    await checkedOut(box, undefined)
    assert.equal(box.read('tree/version').trim(), '2')
  })

  test('of a sparse checkout is complete', async () => {
    await using box = await gitSandbox()
    box.sh(`repo user; mkdir a b; printf a > a/file; printf b > b/file; version 1
      git sparse-checkout set --sparse-index a; printf edited > a/file`)
    await checkedOut(box, undefined)
    assert.deepEqual([box.read('tree/a/file'), box.read('tree/b/file')], ['edited', 'b'])
  })

  test('of a repository with SHA-256 and a split index is checked out', async () => {
    await using box = await gitSandbox()
    box.sh('repo user --object-format=sha256; git config core.splitIndex true; version 1')
    box.sh('printf edited > user/version')
    await checkedOut(box, undefined)
    assert.equal(box.sh('git show HEAD:version; git status -s', 'tree'), 'edited')
  })

  test('is described without refreshing its index', async () => {
    await using box = await gitSandbox()
    box.sh(
      'repo user; touch other; version 1; git tag v1; touch -d yesterday other; echo > version',
    )
    const before = box.digests('user')
    assert.equal(await checkoutVersion(box.at('user')), 'v1-dirty')
    assert.equal((await readCommit(box.at('user'))).dirty, true)
    assert.deepEqual(box.digests('user'), before)
  })
})
