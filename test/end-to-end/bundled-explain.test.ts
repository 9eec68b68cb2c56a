import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { explain } from '../../harness/index.ts'

const ROOT = join(import.meta.dirname, '../..')
const CLI = join(ROOT, 'dist/harness/cli/main.js')
const execute = promisify(execFile)

test('the bundled explain command gives the results of the source', async () => {
  for (const pattern of ['*.log', 'packets.pcapng.gz']) {
    const inputs = globSync(join(ROOT, 'test/fixtures/flapping', pattern))
    const { stdout } = await execute(process.execPath, [CLI, 'explain', ...inputs, '--json'])
    assert.deepEqual(JSON.parse(stdout), await explain({ inputs }))
  }
})
