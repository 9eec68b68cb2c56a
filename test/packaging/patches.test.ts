/** Tests the patches that the build applies to bundled dependencies. */
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { build } from 'esbuild'
import { readPatches } from '../../packaging/patches.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const PATCH =
  'The reason.\n\n--- a/lib.js\n+++ b/lib.js\n@@ -1,2 +1,2 @@\n let a = 1\n-a += 1\n+a += 41\n'

function patchesFor(folder, source, patch = PATCH) {
  mkdirSync(join(folder, 'patches'), { recursive: true })
  writeFileSync(join(folder, 'patches/one.patch'), patch)
  writeFileSync(join(folder, 'lib.js'), source)
  return readPatches(join(folder, 'patches'), folder)
}

for (const end of ['\n', '\r\n'])
  test(`a patch with ${JSON.stringify(end)} line ends changes the bundled code, and must be used`, async () => {
    await using folder = await temporaryFolder()
    const source = 'let a = 1\na += 1\nseen.push(a)\n'
    const { plugin, assertAllUsed } = patchesFor(folder.path, source, PATCH.replaceAll('\n', end))
    assert.throws(assertAllUsed, /not bundled.*lib\.js/)
    const entryPoints = [join(folder.path, 'lib.js')]
    const { outputFiles } = await build({ entryPoints, write: false, plugins: [plugin] })
    const seen = []
    new Function('seen', outputFiles[0].text)(seen)
    assert.deepEqual(seen, [42])
    assertAllUsed()
  })

test('a patch is refused if its lines changed or occur twice', async () => {
  await using folder = await temporaryFolder()
  for (const source of ['let a = 1\na += 2\n', 'let a = 1\na += 1\n'.repeat(2)]) {
    assert.throws(() => patchesFor(folder.path, source), /one\.patch does not apply/)
  }
})

test('a patch without hunks is refused', async () => {
  await using folder = await temporaryFolder()
  assert.throws(() => patchesFor(folder.path, 'a\n', PATCH.replace('@@ -', '-')), /without hunks/)
})

test('the patches apply to the installed dependencies', () => {
  assert.throws(readPatches('packaging/patches', 'node_modules').assertAllUsed, /@oclif.*otlp/)
})
