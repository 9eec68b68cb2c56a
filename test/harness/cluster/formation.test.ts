import assert from 'node:assert/strict'
import { open } from 'node:fs/promises'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { runVerdict } from '../../../analysis/run/report/run-verdict.ts'
import { runCommand } from '../../../harness/machine/command.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import type { MeasuredProgram } from '../../../harness/run/run-options.ts'
import { listRuns } from '../../../harness/store/store.ts'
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

/** The member starts `load`, and gives up when its CPU use has been watched for three seconds. */
async function failedJoin(load: string) {
  await using folder = await temporaryFolder()
  const pipe = `${folder.path}/pipe`
  await runCommand('mkfifo', [pipe])
  const failing = failedRun(`${load} & ${READY}; read line <'${pipe}'; kill $!; ${GIVE_UP}`)
  {
    // It opens when the member is ready. The harness shares this event loop, so its samples precede a later timer.
    await using _ = await open(pipe, 'w')
    await sleep(100)
    await sleep(3200)
  }
  return await failing
}

test('a failed join is attributed to CPU saturation only if a member was busy, and never to the key', async () => {
  const [busy, idle] = await Promise.all([
    failedJoin('while :; do :; done'),
    failedJoin('sleep 600'),
  ])
  assert.deepEqual([busy.isSaturated, idle.isSaturated], [true, false])
  assert.doesNotMatch(busy.message + idle.message, /wrong key/)
})
