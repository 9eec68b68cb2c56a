import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startCommand } from '../../../../harness/machine/command.ts'
import { mapInTmp, namesInMap, PerfMaps } from '../../../../harness/profiles/symbols/perf-map.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('an address that V8 has reused has the name of the latest function', () => {
  const nameAt = namesInMap(
    '1000 100 JS:~migrate a.js:1\n1100 80 JS:~kept\n1040 40 JS:*audit b.js:2\n',
  )
  assert.deepEqual([0x1050, 0x1100, 0x1180].map(nameAt), [
    'JS:*audit b.js:2',
    'JS:~kept',
    undefined,
  ])
})

const python = (script: string): string[] => [
  '-c',
  `import os, sys\n${script}\nprint(os.getpid(), flush=True)\nsys.stdin.read()`,
]

test('a map is found by its descriptor, and can be read after its file and its process are gone', {
  skip: process.platform !== 'linux',
}, async () => {
  await using folder = await temporaryFolder()
  const script = `file = open('perf-%d.map' % os.getpid(), 'w'); print('10 8 ack', file=file, flush=True); os.unlink(file.name)`
  await using running = await startCommand('python3', python(script), {
    cwd: folder.path,
    stdin: 'pipe',
  })
  const pid = Number((await running.lines().next()).value)
  using maps = new PerfMaps()
  maps.hold([pid])
  assert.deepEqual(mapInTmp(pid), [])
  await running.stop()
  assert.equal(maps.find(`/tmp/perf-${pid}.map`)?.(0x17), 'ack')
  assert.equal(maps.find(`/tmp/perf-${pid + 1}.map`), undefined)
})
