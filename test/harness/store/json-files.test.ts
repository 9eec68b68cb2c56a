import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { describeRevision } from '../../../harness/building/checkout/revision.ts'
import { performCompare } from '../../../harness/compare/perform-compare.ts'
import { storedOptions } from '../../../harness/measurements/block-run-options.ts'
import { MeasurementHandle } from '../../../harness/measurements/measurement.ts'
import { resolveSide } from '../../../harness/measurements/sides/side.ts'
import { findSurvey } from '../../../harness/sweep/survey-store.ts'
import { openSweep } from '../../../harness/sweep/sweep.ts'
import { session } from '../../support/experiment-kinds.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { shortRun } from '../../support/short-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const side = 'sh {address} {seeds} --otlp http://user:hunter2@collector'

test('credentials in a command are neither stored nor shown, and a masked plan is not run', async () => {
  await using folder = await temporaryFolder()
  const points = [{ side, settings: {} }]
  const owner = await MeasurementHandle.open({ command: 'compare' }, [side], {})
  const request = {
    args: [side],
    owner,
    seed: 1,
    rounds: 1,
    resumed: undefined,
    resultsDir: folder.path,
    tracesDir: folder.path,
  }
  const conditions = { programs: { [side]: {} }, settings: { start: side } }
  const sweep = await openSweep(
    { command: 'compare', points },
    { ...request, ...mockContext() },
    conditions,
  )
  for (const kept of [
    readFileSync(join(sweep.folder, 'experiment.json'), 'utf8'),
    await findSurvey('latest', folder.path),
    describeRevision(await resolveSide(folder.path, side)),
    storedOptions({ ...shortRun(folder.path), project: { build: side, start: side } }),
  ]) {
    assert.match(JSON.stringify(kept), /@collector/)
    assert.doesNotMatch(JSON.stringify(kept), /hunter2/)
  }
  await owner[Symbol.asyncDispose]()
  const resumed = performCompare([], { resume: sweep.folder }, session(mockContext()))
  await assert.rejects(resumed, { exitCode: 2, message: /without its arguments/ })
})
