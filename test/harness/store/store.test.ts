import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { UserError } from '../../../harness/machine/errors.ts'
import { Capture } from '../../../harness/machine/files/capture.ts'
import { writeWhole } from '../../../harness/machine/files/write.ts'
import { abandonRun, createRun, listRuns, resolveRun } from '../../../harness/store/store.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const { record } = sampleRun({ agents: 2, durationS: 3 })

async function withRuns(...runs: { id: string; startedAt: string }[]) {
  const folder = await temporaryFolder()
  for (const run of runs) {
    const text = JSON.stringify({ ...record, ...run })
    await writeWhole(join(folder.path, run.id), 'record.json', text)
  }
  return folder
}

describe('a run', () => {
  test('whose path leads through a file gives a clear error', async () => {
    await using folder = await temporaryFolder()
    await writeFile(join(folder.path, 'results'), '')
    await assert.rejects(
      createRun('id', join(folder.path, 'results'), join(folder.path, 'traces')),
      (error) => error instanceof UserError && /--out/.test(error.suggestion ?? ''),
    )
  })
})

describe('an abandoned run', () => {
  test('leaves no empty folders', async () => {
    await using folder = await temporaryFolder()
    const [results, traces] = [join(folder.path, 'results'), join(folder.path, 'traces')]
    const run = await createRun('id', results, traces)
    {
      await using capture = new Capture(join(run.traces, 'spans.jsonl'))
      assert.equal(capture.path, join(traces, 'id', 'spans.jsonl'))
    }
    await abandonRun(run)
    assert.deepEqual([await readdir(results), await readdir(traces)], [[], []])
  })

  test('keeps the captures that are not empty', async () => {
    await using folder = await temporaryFolder()
    const run = await createRun('id', join(folder.path, 'results'), join(folder.path, 'traces'))
    {
      await using capture = new Capture(join(run.traces, 'events.jsonl'))
      await capture.append('a line')
      await using _empty = new Capture(join(run.traces, 'spans.jsonl'))
    }
    await abandonRun(run)
    assert.deepEqual(await readdir(run.traces), ['events.jsonl'])
    assert.equal(existsSync(run.results), false)
  })
})

const EARLIER = { id: '20260101-000000-steady-4x-aaaa', startedAt: '2026-01-01T00:00:00.000Z' }
const LATER = { id: '20260102-000000-steady-4x-bbbb', startedAt: '2026-01-02T00:00:00.000Z' }

describe('the list of runs', () => {
  test('is ordered by time, and names the folders without a record', async () => {
    await using folder = await withRuns(LATER, EARLIER)
    await mkdir(join(folder.path, 'cut-off'))
    await writeWhole(join(folder.path, 'broken'), 'record.json', '{"schemaVersion":1,')
    const { runs, broken } = await listRuns(folder.path)
    assert.deepEqual(
      runs.map(({ id }) => id),
      [EARLIER.id, LATER.id],
    )
    assert.deepEqual(
      broken.map(({ id, problem }) => [id, problem.split(':')[0]]),
      [
        ['broken', 'not JSON'],
        ['cut-off', 'no record'],
      ],
    )
  })

  test('is empty if the results folder does not exist', async () => {
    assert.deepEqual(await listRuns('/nowhere/at/all'), { runs: [], broken: [] })
  })
})

describe('a run is found', () => {
  const ways: [string, (path: string) => string, string][] = [
    ['by its id', () => EARLIER.id, EARLIER.id],
    ['by the beginning of its id', () => '20260102', LATER.id],
    ['as the latest', () => 'latest', LATER.id],
    ['by its folder', (path) => join(path, EARLIER.id), EARLIER.id],
    ['by its record', (path) => join(path, EARLIER.id, 'record.json'), EARLIER.id],
  ]
  for (const [how, argument, id] of ways) {
    test(how, async () => {
      await using folder = await withRuns(EARLIER, LATER)
      const run = await resolveRun(argument(folder.path), folder.path)
      assert.deepEqual([run.id, run.record.id, run.folder], [id, id, join(folder.path, id)])
    })
  }

  const mistakes: [string, string, RegExp, number][] = [
    ['a beginning that several share', '2026', /matches 2 runs/, 2],
    ['a name that no run has', 'nothing', /there is no run nothing/, 2],
  ]
  for (const [what, argument, message, exitCode] of mistakes) {
    test(`${what} gives an error with advice`, async () => {
      await using folder = await withRuns(EARLIER, LATER)
      await assert.rejects(resolveRun(argument, folder.path), (error) => {
        assert.ok(error instanceof UserError)
        assert.match(error.message, message)
        assert.equal(error.exitCode, exitCode)
        assert.ok(error.suggestion !== undefined)
        return true
      })
    })
  }

  test('a broken record is an error that names the file and what is wrong with it', async () => {
    await using folder = await temporaryFolder()
    const text = JSON.stringify({ ...record, durationS: 'long' })
    await writeWhole(join(folder.path, 'x'), 'record.json', text)
    await assert.rejects(
      resolveRun('x', folder.path),
      /x\/record\.json is not a run record: durationS/,
    )
  })

  test('latest without any run gives an error that says how to record one', async () => {
    await using folder = await temporaryFolder()
    await assert.rejects(resolveRun('latest', folder.path), /there are no runs in/)
  })
})

test('gzipped records are read like plain ones', async () => {
  await using folder = await temporaryFolder()
  const plain = await readFile('results/reference-crash/record.json')
  await mkdir(join(folder.path, 'packed'))
  await writeFile(join(folder.path, 'packed/record.json.gz'), gzipSync(plain))
  const { runs, broken } = await listRuns(folder.path)
  assert.deepEqual(broken, [])
  assert.deepEqual(
    runs.map(({ record }) => record.config.nodes),
    [5],
  )
})

test('a comparison without blocks is not a run that lacks its record', async () => {
  await using folder = await temporaryFolder()
  const files = { identical: 'comparison.json', cost: 'cost.json', killed: 'views.csv' }
  for (const [id, file] of Object.entries(files)) {
    await mkdir(join(folder.path, id))
    await writeFile(join(folder.path, id, file), '{}')
  }
  const { broken } = await listRuns(folder.path)
  assert.deepEqual(
    broken.map(({ id }) => id),
    ['killed'],
  )
})
