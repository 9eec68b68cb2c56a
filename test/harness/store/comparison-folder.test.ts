import assert from 'node:assert/strict'
import { join, relative } from 'node:path'
import { test } from 'node:test'
import { comparisonFolder } from '../../../harness/store/comparison-folder.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('a comparison has a folder of its own below comparisons, whatever its sides are called', async () => {
  await using out = await temporaryFolder()
  const folder = async (...labels: string[]) =>
    relative(out.path, await comparisonFolder(join(out.path, 'results'), labels, []))
  assert.equal(await folder('main (1a2b3c4d)', 'b'), 'results/comparisons/main-1a2b3c4d..b')
  assert.equal(await folder('results/reference-*', 'b'), 'results/comparisons/results-reference..b')
  assert.equal(await folder('../../etc/passwd', '..'), 'results/comparisons/etc-passwd..unnamed')
  assert.equal(await folder('Ψ/π', 'b'), 'results/comparisons/Ψ-π..b')
  assert.ok((await folder('x'.repeat(500), 'b')).length < 100)
  assert.equal(await folder('a'), 'results/comparisons/a')
  assert.match(await folder('a', 'b', 'c', 'd'), /^results\/comparisons\/a\.\.b-and-2-more-\w{8}$/)
  assert.notEqual(await folder('a', 'b', 'c'), await folder('a', 'b', 'd'))
  assert.notEqual(await folder('a_b'), await folder('a-b'))
})
