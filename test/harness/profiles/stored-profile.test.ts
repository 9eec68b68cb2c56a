/** Reads stored profiles, both swimbench's and those of other tools. */
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { UserError } from '../../../harness/machine/errors.ts'
import { readProfiles } from '../../../harness/profiles/stored-profile.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const CPU_PROFILE = JSON.stringify({
  nodes: [
    { id: 1, callFrame: { functionName: '(root)', url: '', lineNumber: -1 }, children: [2] },
    { id: 2, callFrame: { functionName: 'work', url: 'file:///a.js', lineNumber: 3 } },
  ],
  startTime: 0,
  endTime: 2000,
  samples: [2, 2],
  timeDeltas: [0, 1000],
})

async function read(name: string, text: string) {
  await using folder = await temporaryFolder()
  const path = join(folder.path, name)
  await writeFile(path, text)
  const { path: at } = folder
  return await readProfiles(path, {
    resultsDir: join(at, 'results'),
    tracesDir: join(at, 'traces'),
  })
}

test('a .cpuprofile becomes one thread, named after the file', async () => {
  const { name, profiles } = await read('protocol.cpuprofile', CPU_PROFILE)
  assert.equal(name, 'protocol.cpuprofile')
  assert.deepEqual(
    profiles.map(({ kind, threads }) => [kind, threads.map((thread) => thread.name)]),
    [['wall', ['protocol']]],
  )
})

test('folded stacks from another tool count as on-CPU time', async () => {
  const { profiles } = await read('out.folded', 'main;work 3\nmain;rest 1\n')
  assert.equal(profiles[0]?.kind, 'on-cpu')
  assert.deepEqual(
    profiles[0]?.frames.map(({ name }) => name),
    ['main', 'work', 'rest'],
  )
})

test('the kind of our own folded stacks follows from the file name', async () => {
  const { profiles } = await read('off-cpu.folded', 'protocol-7;wait 1500\n')
  assert.equal(profiles[0]?.kind, 'off-cpu')
  assert.deepEqual(profiles[0]?.threads[0]?.name, 'protocol')
})

test('a file without stacks is refused, with the accepted formats', async () => {
  for (const [name, text] of [
    ['a.folded', 'nothing here'],
    ['b.cpuprofile', '{"nodes":[]}'],
    ['c.png', 'x'],
  ] as const) {
    await assert.rejects(read(name, text), (error: UserError) => {
      assert.match(error.suggestion ?? '', /\.cpuprofile/)
      return error instanceof UserError
    })
  }
})

test('an unknown name is refused', async () => {
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, 'results'))
  const folders = { resultsDir: join(folder.path, 'results'), tracesDir: folder.path }
  await assert.rejects(readProfiles('nobody', folders), UserError)
})
