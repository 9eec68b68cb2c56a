import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { contentOf } from '../../../../harness/building/identity/program-content.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** A local header's mark, and one entry of the central directory. */
function jar(time: number, checksum: number): Buffer {
  const header = Buffer.alloc(46)
  header.write('PK\x01\x02', 'latin1')
  header.writeUInt32LE(time, 12)
  header.writeUInt32LE(checksum, 16)
  header.writeUInt16LE('A.class'.length, 28)
  return Buffer.concat([Buffer.from('PK\x03\x04', 'latin1'), header, Buffer.from('A.class')])
}

test('two builds have the same content unless something that a member can load differs', async () => {
  await using scratch = await temporaryFolder()
  let builds = 0
  const content = async ({ checksum = 1, plugin = 'fast', library = 'a' } = {}) => {
    const folder = join(scratch.path, `build-${++builds}`)
    const tree = join(folder, 'tree')
    mkdirSync(tree, { recursive: true })
    execFileSync('git', ['init', '-q'], { cwd: tree })
    writeFileSync(join(tree, 'a.jar'), jar(builds, checksum))
    writeFileSync(join(tree, 'plugin.js'), `${plugin} in ${tree}`)
    writeFileSync(join(tree, 'test-report.txt'), `${builds} ms`)
    const seen = [
      { path: join(tree, 'a.jar'), digest: String(builds) },
      { path: '/opt/lib/libmine.so', digest: library },
    ]
    return await contentOf(seen, { folder, tree })
  }
  const first = await content()
  assert.equal(await content(), first)
  for (const change of [{ checksum: 2 }, { plugin: 'slow' }, { library: 'b' }])
    assert.notEqual(await content(change), first)
})
