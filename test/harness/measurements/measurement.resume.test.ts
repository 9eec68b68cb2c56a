import assert from 'node:assert/strict'
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { implementation } from '../../../agent/runtime/implementation.ts'
import { storable } from '../../../harness/measurements/experiment/storage.ts'
import { MeasurementHandle } from '../../../harness/measurements/measurement.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const MASKED = storable('member --token=hunter2hunter2')

/** Resumes a measurement whose manifest has `stored`, and checks that no lock is left behind. */
async function resumed(stored: object, args: string[] = [], input = {}) {
  await using folder = await temporaryFolder()
  const manifest = {
    schemaVersion: 1,
    release: implementation().version,
    machine: {},
    programs: {},
    settings: {},
    ...stored,
  }
  writeFileSync(join(folder.path, 'experiment.json'), JSON.stringify(manifest))
  const kind = { command: 'compare', find: async () => folder.path }
  try {
    await using measurement = await MeasurementHandle.open(kind, args, {
      resume: 'latest',
      ...input,
    })
    assert.equal(readdirSync(folder.path).length, 2)
    return measurement.invocation
  } finally {
    assert.deepEqual(readdirSync(folder.path), ['experiment.json'])
  }
}

test('given arguments and options replace the stored ones, and undefined ones do not', async () => {
  const stored = { args: ['a', 'b'], request: { nodes: 4, seed: 1 } }
  assert.deepEqual(await resumed(stored, [], { seed: undefined }), {
    args: ['a', 'b'],
    input: { nodes: 4, seed: 1 },
  })
  assert.deepEqual(await resumed(stored, ['c'], { seed: 2, quiet: true }), {
    args: ['c'],
    input: { nodes: 4, seed: 2 },
  })
})

test('a measurement of another release is refused', async () => {
  for (const release of [undefined, '0.15.0']) {
    const refusal = { exitCode: 2, message: /another release/, suggestion: /swimbench report/ }
    await assert.rejects(resumed({ release, args: ['a'], request: {} }), refusal)
  }
})

test('every argument and option with credentials must be given again', async () => {
  const stored = { args: [MASKED], request: { start: MASKED, nodes: 4 } }
  await assert.rejects(resumed(stored), {
    message: /without its arguments and --start,/,
    suggestion: /^Run swimbench compare --resume .*: '[^']+' --start '[^']+'$/,
  })
  await assert.rejects(resumed(stored, ['a']), {
    message: /without --start,/,
    suggestion: /^Add this.*: --start '[^']+'$/,
  })
  await assert.rejects(resumed(stored, [], { start: 'b' }), {
    message: /without its arguments,/,
    suggestion: /^Add this/,
  })
  assert.deepEqual(await resumed(stored, ['a'], { start: 'b' }), {
    args: ['a'],
    input: { start: 'b', nodes: 4 },
  })
})

test('a new measurement stores pinned values, and locks its folder against other calls only', async () => {
  await using folder = await temporaryFolder()
  await using first = await MeasurementHandle.open({} as never, ['a'], {
    seed: 1,
    nodes: 4,
    out: '.',
  })
  await using second = await MeasurementHandle.open({} as never, [], {})
  first.pin({ seed: 7 })
  assert.deepEqual(first.invocation, { args: ['a'], input: { seed: 7, nodes: 4 } })
  await first.lock(folder.path)
  await first.lock(`${folder.path}/.`)
  await assert.rejects(second.lock(folder.path), new RegExp(`in process ${process.pid}$`))
})
