import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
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

test('the plain name has the latest report, and each set of inputs keeps its own', async () => {
  await using out = await temporaryFolder()
  const read = (folder) => readFileSync(join(folder, 'verdict'), 'utf8')
  const plain = join(out.path, 'comparisons/old..new')
  const folders = {}
  for (const [input, verdict] of ['d1', 'a1', 'b1', 'b2', 'c1', 'b3', 'a2']) {
    writeFileSync(join(out.path, input), '')
    folders[input] = await comparisonFolder(out.path, ['old', 'new'], [join(out.path, input)])
    writeFileSync(join(folders[input], 'verdict'), input + verdict)
    assert.equal(read(plain), input + verdict)
  }
  assert.deepEqual(Object.values(folders).map(read), ['d1', 'a2', 'b3', 'c1'])
})

test("a folder of 0.12.0 gets the marker, and a user's folder of the same name does not", async () => {
  await using out = await temporaryFolder()
  const filesAfter = async (name, page) => {
    mkdirSync(join(out.path, 'comparisons', name), { recursive: true })
    writeFileSync(join(out.path, 'comparisons', name, 'index.html'), page)
    return readdirSync(await comparisonFolder(out.path, [name], []))
  }
  assert.deepEqual(await filesAfter('a', '<title>a – swimbench</title>'), ['.inputs', 'index.html'])
  assert.deepEqual(await filesAfter('b', '<title>My results</title>'), ['index.html'])
})
