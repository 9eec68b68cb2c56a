/** `--resume` of measurements among scripted peers that 0.7.0 began. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { cliInProcess } from '../../support/cli-in-process.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const FORMER = {
  count: 20,
  known: 20,
  join: null,
  changes: { joins: 3, leaves: 2, crashes: 1, pauses: 0, updates: 0 },
  updatesReceived: 0,
  dropped: 0,
  samples: [],
  script: null,
}
const CHURN = ['--scenario', 'churn', '--blocks', '2', '--seed', '5']
const SWEEP = ['swimbench', '--sweep', 'peers=20,40', '--serial', ...CHURN]
const COMPARISON = ['swimbench', 'swimbench', '--peers', '20', ...CHURN]

function asStoredBy07(key: string, value: unknown): unknown {
  if (key === 'untilRest' || ['isFromRest', 'hasOwnBacklog', 'everyMs'].includes(key))
    return undefined
  return key === 'warmupMs' ? 2000 : value
}

/** Measures as 0.7.0 did, loses the run `missing`, and resumes. */
async function resumed(args: string[], missing?: string, asStored = asStoredBy07) {
  await using out = await temporaryFolder()
  const compare = async (peers: object, ...words: string[]) => {
    const { executor, measured } = mockContext(() => ({ peers }))
    const result = await cliInProcess(['compare', ...words, '--out', out.path], { executor })
    assert.equal(result.code, 0, result.stderr)
    return {
      stderr: result.stderr,
      runs: measured().filter(({ name }) => !name.startsWith('pilot')),
    }
  }
  await compare(FORMER, ...args)
  const results = join(out.path, 'results')
  const [id = ''] = readdirSync(results)
  for (const name of readdirSync(join(results, id)).filter((one) => one.endsWith('.json'))) {
    const path = join(results, id, name)
    writeFileSync(path, JSON.stringify(JSON.parse(readFileSync(path, 'utf8'), asStored)))
  }
  if (missing) rmSync(join(results, id, missing), { recursive: true })
  const { stderr, runs } = await compare({ ...FORMER, backlogS: 0 }, '--resume', id)
  return {
    stderr,
    names: runs.map(({ name }) => name).sort(),
    timings: [...new Set(runs.map(({ warmupMs, untilRest }) => `${warmupMs} ${!!untilRest}`))],
    paces: [...new Set(runs.map(({ scenarioOptions }) => scenarioOptions.every))],
    measurements: readdirSync(results).length,
  }
}

test('a resumed sweep keeps the pace in its plan', async () => {
  const withPace = (key: string, value: unknown) => (key === 'everyMs' ? 777 : value)
  const { paces, measurements } = await resumed(SWEEP, 'point-02-run-002', withPace)
  assert.deepEqual([paces, measurements], [[777], 1])
})

test('a finished sweep or comparison is only reported again', async () => {
  for (const args of [SWEEP, COMPARISON]) {
    const { names, measurements } = await resumed(args)
    assert.deepEqual([names, measurements], [[], 1])
  }
})

test('an unfinished sweep is repeated whole beside the former one, from rest to rest', async () => {
  const { names, timings, paces, measurements, stderr } = await resumed(SWEEP, 'point-02-run-002')
  assert.deepEqual([names.length, timings, paces, measurements], [4, ['10000 true'], [3000], 2])
  assert.match(stderr, /earlier release/)
})

test('a comparison keeps its timing, and no block mixes a former run with a new one', async () => {
  const { names, timings, measurements, stderr } = await resumed(COMPARISON, 'block-02-base')
  assert.deepEqual(
    [names, timings, measurements],
    [['block-02-base', 'block-02-candidate-2'], ['2000 false'], 1],
  )
  assert.match(stderr, /earlier release/)
})
