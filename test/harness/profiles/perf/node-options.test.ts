import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { nodeOptionsForPerf } from '../../../../harness/profiles/perf/node-options.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

for (const [listed, expected] of [
  ['--perf-basic-prof', []],
  ['--perf-basic-prof-path', ['--perf-basic-prof', '--perf-basic-prof-path=/maps']],
]) {
  test(`a Node that lists ${listed} writes no map to /tmp`, async () => {
    await using folder = await temporaryFolder()
    await mkdir(join(folder.path, 'shims'))
    const file = join(folder.path, 'shims/node')
    await writeFile(file, `#!/bin/sh\necho ${listed}\n`, { mode: 0o755 })
    const options = await nodeOptionsForPerf('/maps', { start: () => ({ file, args: ['a.js'] }) })
    assert.deepEqual(
      options.filter((one) => one.startsWith('--perf')),
      expected,
    )
  })
}
