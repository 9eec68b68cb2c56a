import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { chownSync, lstatSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const WRITE = new URL('../../../../harness/machine/files/write.ts', import.meta.url)
const skip = process.platform !== 'linux' || process.getuid?.() !== 0
const USER = 54321

for (const umask of ['022', '027'])
  test(`root gives its results to the owner of the checkout, and nothing else, with umask ${umask}`, {
    skip,
  }, async () => {
    await using folder = await temporaryFolder()
    chownSync(folder.path, USER, USER)
    const script = `import fs from 'node:fs'
    import { writeWhole } from '${WRITE}'
    process.umask(0o${umask})
    await writeWhole('results/one', 'run.json', '')
    await writeWhole('cache', 'build', '')
    fs.writeFileSync('results/private', '', { mode: 0o600 })
    fs.symlinkSync('../cache', 'results/link')`
    execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: folder.path })
    const paths = ['results', 'results/one/run.json', 'results/private', 'cache', 'cache/build']
    const owners = paths.map((path) => lstatSync(join(folder.path, path)).uid)
    assert.deepEqual(owners, [USER, USER, 0, 0, 0])
  })
