import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { programIn } from '../../../../harness/cluster/hosts/own-program.ts'
import { runCommand } from '../../../../harness/machine/command.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('a build is packed with its dependencies, wherever npm has installed them', async () => {
  await using folder = await temporaryFolder()
  const root = join(folder.path, 'node_modules', 'it')
  const write = async (path: string, text: string) => {
    await mkdir(dirname(join(root, path)), { recursive: true })
    await writeFile(join(root, path), text)
  }
  const manifest = (...names: readonly string[]) =>
    JSON.stringify({
      version: '1.0.0',
      dependencies: Object.fromEntries(names.map((n) => [n, '1'])),
    })
  await write('package.json', manifest('within', 'beside'))
  await write('dist/main.js', 'first')
  await write('node_modules/within/package.json', manifest('deeper'))
  await write('node_modules/within/node_modules/deeper/package.json', manifest())
  await write('../beside/package.json', manifest('not-for-this-platform'))
  await write('../stranger/package.json', manifest())

  const program = programIn(root, ['dist'])
  const archive = join(folder.path, 'archive')
  await program.pack(archive)
  const { stdout } = await runCommand('tar', ['-tzf', archive])
  const files = stdout.split('\n').filter((path) => path !== '' && !path.endsWith('/'))
  assert.deepEqual(files.sort(), [
    'bin/node',
    'dist/main.js',
    'node_modules/beside/package.json',
    'node_modules/within/node_modules/deeper/package.json',
    'node_modules/within/package.json',
    'package.json',
  ])
  assert.equal(programIn(root, ['dist']).digest, program.digest)
  await write('dist/main.js', 'second')
  assert.notEqual(programIn(root, ['dist']).digest, program.digest)
})
