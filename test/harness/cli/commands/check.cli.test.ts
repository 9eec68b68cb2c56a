/** `swimbench check` as a command: its input checks, files and exit codes. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import type { CheckResult } from '../../../../analysis/check/result.ts'
import { CASE_NAMES } from '../../../../analysis/conformance/guarantees.ts'
import { check } from '../../../../harness/library/api.ts'
import { listRecorded } from '../../../../harness/report/result-kinds.ts'
import { cli } from '../../../support/cli.ts'
import { networkMissing } from '../../../support/network-missing.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const shellWords = (command: string) =>
  execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' })
    .trimEnd()
    .split('\n')

test('--list names every case', async () => {
  const { cases }: CheckResult = JSON.parse((await cli(['check', '--list', '--json'])).stdout)
  assert.deepEqual(
    cases.map(({ name }) => name),
    CASE_NAMES,
  )
})

test('bad options are refused before anything is written', async () => {
  await using folder = await temporaryFolder()
  const out = folder.path
  await assert.rejects(check({ out, case: 'crsah' }), { exitCode: 2, suggestion: /crash\?/ })
  for (const options of [
    { junit: out },
    { junit: join(import.meta.filename, 'check.xml') },
    { detectionTime: 0 },
    { detectionTime: 1000, toleratedPause: 2000 },
    { guaranteed: 'churn', notGuaranteed: 'churn' },
  ]) {
    await assert.rejects(check({ out, ...options }), { exitCode: 2 })
  }
  assert.deepEqual(await readdir(out), [])
})

test('Ctrl-C still gives results, JUnit and a command to repeat each case', {
  skip: await networkMissing(),
}, async () => {
  await using folder = await temporaryFolder()
  const subject = [`sh -c 'sleep 600' "it's $HOME" {address} {seeds}`, '--repair-time', '9s']
  const selection = ['--case', 'crash', '--seed', '7']
  let isInterrupted = false
  const { code, stdout } = await cli(
    ['check', ...selection, ...subject, '--json', '--junit', 'ci/check.xml'],
    {
      cwd: folder.path,
      onOutput(_, kill) {
        if (!isInterrupted) kill('SIGINT')
        isInterrupted = true
      },
    },
  )
  const { id, cases }: CheckResult = JSON.parse(stdout)
  assert.equal(code, 130)
  assert.deepEqual(
    cases.map(({ result, repeat }) => [result, shellWords(repeat)]),
    [['inconclusive', ['swimbench', 'check', ...subject, ...selection]]],
  )
  assert.match(await readFile(join(folder.path, 'ci/check.xml'), 'utf8'), /errors="1"/)
  const { recorded, broken } = await listRecorded(
    { resultsDir: join(folder.path, 'results'), tracesDir: '' },
    '.',
  )
  assert.deepEqual([recorded.checks?.map(({ record }) => record.id), broken], [[id], []])
})
