/** `check --simulate` on the built-in agent, which needs no toolchain. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { readCheck } from '../../../harness/check/check.ts'
import { check } from '../../../harness/library/api.ts'
import { simulationsInThisThread, useMocks } from '../../support/mocks.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(simulationsInThisThread)

test('counts the failing seeds, and gives one of them for real processes', async () => {
  await using folder = await temporaryFolder()
  const [out, junit] = [folder.path, join(folder.path, 'check.xml')]
  // A pause of this length ends in a death only if a probe comes early in it.
  const options = { simulate: true, runs: 8, seed: 1, toleratedPause: '3.1s', out, junit }
  const result = await check({ ...options, case: ['crash', 'short-pause', 'churn'] })
  const [crash, pause, churn] = result.cases
  assert.deepEqual(
    crash.runs.map(({ seed, result }) => [seed, result]),
    [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => [seed, 'passed']),
  )
  const failing = pause.runs.filter((run) => run.result === 'failed')
  assert.ok(failing.length > 0 && failing.length < 8, `${failing.length} seeds failed`)
  assert.deepEqual([pause.result, pause.reason], ['failed', 'false-positive'])
  assert.equal(
    pause.repeat,
    `swimbench check --tolerated-pause 3.1s --case short-pause --seed ${failing[0].seed}`,
  )
  assert.ok(existsSync(pause.timeline) && pause.timeline.startsWith(failing[0].folder))
  assert.deepEqual([churn.result, churn.runs, result.interrupted], ['not-simulated', [], false])
  assert.match(await readFile(junit, 'utf8'), /failures="1" errors="0" .* skipped="1"/)
  assert.deepEqual(await readCheck(join(out, 'results', result.id, 'check.json')), result)
})

test('an interrupted case is inconclusive, and resumes with its other seeds', async () => {
  await using folder = await temporaryFolder()
  const stop = new AbortController()
  const common = { out: folder.path }
  const onProgress = ({ kind }) => kind === 'step' && stop.abort()
  const runs = 2 + availableParallelism()
  const asked = { ...common, simulate: true, runs, case: 'crash', signal: stop.signal, onProgress }
  const cut = await check(asked)
  assert.deepEqual([cut.interrupted, cut.cases[0].result], [true, 'inconclusive'])
  const { id, cases } = await check({ ...common, resume: 'latest' })
  assert.deepEqual([id, cases[0].result, cases[0].runs.length], [cut.id, 'passed', runs])
})

test('flags for the other backend are refused', async () => {
  await using folder = await temporaryFolder()
  for (const options of [{ runs: 5 }, { simulate: true, attempts: 2 }, { simulate: true, jobs: 2 }])
    await assert.rejects(check({ ...options, out: folder.path }), { exitCode: 2 })
})
