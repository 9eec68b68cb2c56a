import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../../../harness/machine/files/temporary-folder.ts'
import { linkFiles, runningFiles } from '../../../../harness/profiles/perf/replaced-files.ts'

const skip = process.platform !== 'linux'

test('the links of a rebuilt program lead to the file that it runs', { skip }, async (t) => {
  await using folder = await temporaryFolder()
  const program = join(realpathSync(folder.path), 'sh')
  copyFileSync('/bin/sh', program)
  const child = spawn(program, ['-c', 'echo; read line'])
  t.after(() => child.kill())
  await once(child.stdout, 'data')
  assert.equal(runningFiles([child.pid]).size, 0)

  rmSync(program)
  writeFileSync(program, 'rebuilt')
  const links = join(folder.path, 'links')
  await linkFiles(runningFiles([child.pid]), links)
  for (const name of [program, `${program} (deleted)`])
    assert.ok(readFileSync(join(links, name)).equals(readFileSync('/bin/sh')), name)
})
