import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runVerdict } from '../../../analysis/reports/run/run-verdict.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { listRuns } from '../../../harness/records/store/store.ts'
import type { MeasuredProgram } from '../../../harness/run/run-options.ts'
import { ownAgent } from '../../../harness/subjects/own-agent.ts'
import { runShort, shortRun } from '../../support/short-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const READY = `echo '{"event":"ready"}'`
const GIVE_UP = `echo '{"event":"error","code":"join-failed","message":"wrong key?","fatal":true}'; exit 1`

/** Runs a seed that only listens and a second member that is the given shell script. */
async function failedRun(script: string) {
  await using base = await temporaryFolder()
  const program: MeasuredProgram = {
    ...ownAgent(),
    commit: null,
    start: ({ addresses, join }) => {
      const isSeed = join.every((seed) => addresses.includes(seed))
      return { file: 'sh', args: ['-c', isSeed ? `${READY}; read line` : script] }
    },
  }
  const options = shortRun(base.path, { nodes: 2, program })
  const error = await runShort(options).catch((thrown: unknown) => thrown)
  assert.ok(error instanceof UserError, String(error))
  const record = (await listRuns(options.resultsDir)).runs[0]?.record
  assert.ok(record !== undefined)
  assert.deepEqual([error.exitCode, record.outcome, runVerdict(record).tone], [1, 'failed', 'bad'])
  assert.deepEqual(record.falsePositives, { suspicions: null, deaths: null })
  const warnings = new Map(record.warnings.map(({ code, message }) => [code, message]))
  assert.equal(warnings.get('cluster-not-formed'), error.message)
  return { message: error.message, isSaturated: warnings.has('cpu-saturated') }
}

test('a member that exits during start-up leaves a failed record with its stderr', async () => {
  const { message } = await failedRun('echo out-of-ports >&2; exit 7')
  assert.match(message, /out-of-ports/)
})

test('a failed join is attributed to CPU saturation only if a member was busy, and never to the key', async () => {
  const [busy, idle] = await Promise.all([
    failedRun(`${READY}; timeout 3.5 sh -c 'while :; do :; done'; ${GIVE_UP}`),
    failedRun(`${READY}; sleep 3.5; ${GIVE_UP}`),
  ])
  assert.deepEqual([busy.isSaturated, idle.isSaturated], [true, false])
  assert.doesNotMatch(busy.message + idle.message, /wrong key/)
})
