import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { agentFiles } from '../../harness/measurements/sides/build-agent.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const ROOT = join(import.meta.dirname, '../..')

test('the build of the agent alone has the bytes of the agent in the full build', async () => {
  await using folder = await temporaryFolder()
  const manifests = ['package.json', 'package-lock.json', 'tsconfig.json']
  for (const name of ['agent', 'packaging', 'harness/machine/own-build', ...manifests])
    cpSync(join(ROOT, name), join(folder.path, name), { recursive: true })
  // Bundles contain the paths of their inputs, so a symbolic link would change them.
  const copy = 'cp -al "$0" . 2>/dev/null || cp -af "$0" .'
  execFileSync('sh', ['-c', copy, join(ROOT, 'node_modules')], { cwd: folder.path })
  execFileSync(process.execPath, ['packaging/build-agent.ts'], { cwd: folder.path })
  assert.deepEqual(await agentFiles(folder.path), await agentFiles(ROOT))
})
