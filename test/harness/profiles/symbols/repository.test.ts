import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { ProfileBuilder } from '../../../../analysis/stacks/profile-builder.ts'
import { repositoryOwners } from '../../../../harness/profiles/symbols/repository.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const FILES = {
  '.git/HEAD': '',
  'env/pyvenv.cfg': '',
  'empty.c': 'int digest;',
  'core/go.mod': 'module example.org/other/core\n',
  'src/Node.java': 'package net.swim;\nclass Node {}',
}

function layersOf(owners, frames) {
  const builder = new ProfileBuilder('on-cpu')
  const thread = builder.thread('')
  const ids = frames.map(([name, file]) => builder.frame({ name, file, line: 0 }))
  thread.hit(thread.stack(ids), 1, 1)
  const profile = builder.build({ title: '', unit: 'samples', durationS: 1 })
  return owners(profile).frames.map(({ layer }) => layer)
}

test("code is the author's if it lies in the repository", async () => {
  await using folder = await temporaryFolder()
  const at = (path) => join(folder.path, path)
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), text)
  }
  const objects = [at('libmine.so'), at('env/libtheirs.so')]
  for (const path of objects) execFileSync('cc', ['-shared', at('empty.c'), '-o', path])
  const env = { ...process.env, LD_PRELOAD: objects.join(':') }
  const member = spawn('sh', ['-c', 'echo; read _'], { cwd: folder.path, env })
  await once(member.stdout, 'data')
  const owners = repositoryOwners([member.pid])
  member.stdin.end()

  const cases = [
    ['digest', 'libmine.so', 'own'],
    ['boost::asio::run', 'libmine.so', 'library'],
    ['inflate', 'libtheirs.so', 'library'],
    ['handle', at('member.py'), 'own'],
    ['parse', at('env/src/parser.py'), 'library'],
    ['parse', '/other/checkout/parser.py', 'library'],
    ['net.swim.Node$Peer.answer', '[jvm]', 'own'],
    ['net.swimming.Codec.read', '[jvm]', 'library'],
    ['java.util.HashMap.get', '[jvm]', 'stdlib'],
    ['example.org/other/core/wire.Decode', 'member', 'own'],
    ['github.com/hashicorp/memberlist.decode', 'member', 'library'],
    ['main.answer', 'member', 'own'],
  ]
  assert.deepEqual(
    layersOf(owners, cases),
    cases.map(([, , layer]) => layer),
  )
  // The author's own packages need not have been sampled.
  assert.deepEqual(layersOf(owners, [cases.at(-2)]), ['library'])
  // A program that is measured from another folder keeps its own code.
  assert.deepEqual(layersOf(owners, [['handle', '/other/checkout/member.py']]), ['own'])
})
