/** Commands name the real cause when their output cannot be written. Each case has a private mount namespace. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from '../support/temporary-folder.ts'

const MAIN = fileURLToPath(new URL('../../dist/harness/cli/main.js', import.meta.url))
const UNSHARE = ['--map-root-user', '--mount']
const skip = spawnSync('unshare', [...UNSHARE, 'true']).status !== 0 && 'needs mount namespaces'

for (const [mount, code] of [
  ['ro', 'EROFS'],
  ['nr_inodes=1', 'ENOSPC'],
]) {
  test(`a folder that cannot be created is reported as ${code}`, { skip }, async () => {
    await using folder = await temporaryFolder()
    const script = `mount -t tmpfs -o ${mount} none "$0" && exec "$@" --out "$0"`
    const command = [process.execPath, MAIN, 'run', '-d', '1s']
    const { status, stderr } = spawnSync(
      'unshare',
      [...UNSHARE, 'sh', '-c', script, folder.path, ...command],
      { encoding: 'utf8' },
    )
    assert.equal(status, 1, stderr)
    assert.deepEqual(stderr.match(/\bE[A-Z]{4,}\b/g), [code])
  })
}
