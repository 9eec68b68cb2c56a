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

function patchesFor(folder, source) {
  mkdirSync(join(folder, 'patches'), { recursive: true })
  writeFileSync(join(folder, 'patches/one.patch'), PATCH)
  writeFileSync(join(folder, 'lib.js'), source)
  return readPatches(join(folder, 'patches'), folder)
}

test('a patch changes the bundled code, and must be used', async () => {
  await using folder = await temporaryFolder()
  const { plugin, assertAllUsed } = patchesFor(folder.path, 'let a = 1\na += 1\nseen.push(a)\n')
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

test('the patches apply to the installed dependencies', () => {
  assert.throws(readPatches('packaging/patches', 'node_modules').assertAllUsed, /@oclif.*grpc/)
})
