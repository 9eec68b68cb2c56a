import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { lstatSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { handOverRootFiles } from '../../../../harness/machine/sudo/root-files.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const skip = process.platform !== 'linux' || process.getuid?.() !== 0
const USER = { uid: 54321, gid: 54322 }

test('the user gets what root has just made with their group, and nothing behind a link', {
  skip,
}, async () => {
  await using folder = await temporaryFolder()
  const shell = (script, gid = USER.gid) =>
    execFileSync('sh', ['-ec', script], { cwd: folder.path, gid })
  shell(`mkdir -p project/src outside; chown -R ${USER.uid} project; touch project/old; sleep 0.05`)
  const sinceMs = Date.now() - 20
  shell(`touch outside/new; cd project; mkdir -m 700 src/new; touch src/new/file
    ln -s ../outside folder-link; ln -s ../outside/new file-link; ln old hard-link; echo >>old`)
  shell('touch project/of-another-command', 0)
  handOverRootFiles({ folders: [join(folder.path, 'project')], sinceMs }, USER)
  const ownersOf = (...names) => names.map((name) => lstatSync(join(folder.path, name)).uid)
  const made = ['src/new', 'src/new/file', 'folder-link', 'file-link']
  assert.deepEqual(ownersOf(...made.map((name) => `project/${name}`)), Array(4).fill(USER.uid))
  const others = ['outside', 'outside/new', 'project/hard-link', 'project/of-another-command']
  assert.deepEqual(ownersOf(...others), [0, 0, 0, 0])
})
