import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { diffTraces, loadTrace } from '../../../harness/syscalls/diff-traces.ts'
import { unpackStored } from '../../compatibility/releases.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const STRACE = `12 1795395364.000000000 read(3</srv/x>, "a", 1) = 1 <0.000010000>
12 1795395365.000000000 write(1</srv/y>, "a", 1) = 1 <0.000020000>
`

describe('a trace to compare', () => {
  test('may be a file, or the folder of traces that it is in', async () => {
    await using folder = await temporaryFolder()
    const path = join(folder.path, 'strace.txt')
    await writeFile(path, STRACE)
    for (const named of [path, folder.path]) {
      const { name, tool, report } = await loadTrace(named, 'results')
      assert.deepEqual([name, tool, report.calls], [path, 'strace', 2])
    }
  })

  test('is limited to the calls that the other one’s filter covers too', async () => {
    await using folder = await temporaryFolder()
    unpackStored('fee1bf9', folder.path)
    const results = join(folder.path, 'results')
    const [id] = readdirSync(results).filter((name) => name.includes('syscalls'))
    const stored = JSON.parse(readFileSync(join(results, id, 'capture.json'), 'utf8'))
    const [kept, ...others] = stored.syscalls.bySyscall
    const tool = { ...stored.tool, options: [`--filter ${kept.name}`] }
    const syscalls = { ...stored.syscalls, bySyscall: [kept], calls: kept.calls }
    mkdirSync(join(results, 'narrow'))
    const narrow = JSON.stringify({ ...stored, id: 'narrow', tool, syscalls })
    await writeFile(join(results, 'narrow/capture.json'), narrow)
    const { rows, calls } = (await diffTraces('narrow', id, results)).diff
    assert.ok(others.length > 0)
    assert.deepEqual([rows.map(({ name }) => name), calls.a], [[kept.name], calls.b])
  })

  test('is refused if it is neither a file nor a capture', async () => {
    await using folder = await temporaryFolder()
    await assert.rejects(loadTrace('20261122', folder.path), /there is no capture 20261122/)
  })

  test('is compared per second if it has no probe cycles', async () => {
    await using folder = await temporaryFolder()
    const [a, b] = ['a.txt', 'b.txt'].map((name) => join(folder.path, name)) as [string, string]
    await writeFile(a, STRACE)
    await writeFile(b, STRACE.replace('read(', 'fsync('))
    const { diff, names, tools } = await diffTraces(a, b, folder.path)
    assert.equal(diff.per, 'second')
    assert.deepEqual(
      [names, tools],
      [
        { a, b },
        { a: 'strace', b: 'strace' },
      ],
    )
    const presence = diff.rows.map((row) => [row.name, row.presence]).sort()
    assert.deepEqual(presence, [
      ['fsync', 'new'],
      ['read', 'vanished'],
      ['write', 'both'],
    ])
  })

  test('cannot be compared without timestamps', async () => {
    await using folder = await temporaryFolder()
    const path = join(folder.path, 'strace.txt')
    await writeFile(path, 'read(3, "a", 1) = 1\n')
    await assert.rejects(diffTraces(path, path, folder.path), /neither probe cycles nor times/)
  })
})
