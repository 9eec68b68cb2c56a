/** Checks with real processes that the conformance cases and random schedules pass a correct member and catch planted bugs. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, describe, it } from 'node:test'
import { configFrom } from '../../agent/protocol/presets.ts'
import { judgeCase } from '../../analysis/check/judge.ts'
import { limitsOf } from '../../analysis/check/limits.ts'
import type { Reason } from '../../analysis/check/result.ts'
import { CASE_MEMBERS, CASE_NAMES, type CaseName } from '../../analysis/conformance/guarantees.ts'
import { CASES } from '../../harness/check/cases/registry.ts'
import { caseScenario } from '../../harness/check/trial.ts'
import { check } from '../../harness/index.ts'
import { clusterExecutor, type Executor } from '../../harness/measurements/experiment/executors.ts'
import { registerScenario } from '../../harness/run/scenarios/find-scenario.ts'
import { fromAdapter } from '../../harness/subjects/from-adapter.ts'
import { BUGS, GUARANTEES, planted } from '../fixtures/planted/adapter.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { scheduleOf, stepOf } from '../support/random-schedules.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const ATTEMPTS_MAX = 4
const protocol = configFrom('lan', {})
const limits = limitsOf(GUARANTEES, protocol.probeIntervalMs)
const LONG_CUT = stepOf('cut', { forMs: 6000 })
const RESTART = stepOf('crash', { atMs: 1000, forMs: 500, members: [3], returns: 'restart' })

const skip = await networkMissing()

describe('the conformance cases', { skip, concurrency: true }, () => {
  const pool = clusterExecutor('auto')
  after(() => pool[Symbol.asyncDispose]())

  it('each have a planted bug', () => {
    assert.deepEqual(new Set(BUGS.map(([, name]) => name)), new Set(CASE_NAMES))
  })

  // The longest cases are last in the list, and should start first.
  for (const name of CASE_NAMES.toReversed()) {
    it(`${name} passes a correct member`, () => assertJudged(pool, 'none', name, null))
  }

  for (const [bug, name, reason] of BUGS) {
    it(`${name} catches ${bug}`, () => assertJudged(pool, bug, name, reason))
  }
})

// A check is inconclusive while other tests starve its members, so these belong in a file that runs alone.
describe('a schedule of the random case', { skip, concurrency: true }, () => {
  it('passes a correct member', async () => {
    const { result, random } = await replay('none', [LONG_CUT, RESTART, stepOf('interface-down')])
    assert.deepEqual(
      [result, Object.keys(random.exercised).sort()],
      ['passed', ['crash', 'cut', 'interface-down', 'views']],
    )
  })

  it('fails a lasting split only if the guarantees cover it', async () => {
    const [covered, uncovered] = await Promise.all([
      replay('no-reconnect', [LONG_CUT]),
      replay('no-reconnect', [LONG_CUT, RESTART]),
    ])
    assert.deepEqual([covered.reason, uncovered.result], ['not-converged', 'passed'])
  })

  it('fails an exit', async () => {
    assert.equal((await replay('send-error-uncaught', [stepOf('interface-down')])).reason, 'exited')
  })
})

/** The member tolerates more delay than the pool does, so a CPU shortage matters only if the result is unexpected. */
async function assertJudged(pool: Executor, bug: string, name: CaseName, reason: Reason | null) {
  for (let attempt = 1; ; attempt++) {
    const { cpuDelay, ...record } = await recordCase(pool, bug, name)
    const judged = judgeCase(record, limits)
    if (judged.reason !== reason && cpuDelay?.isShort && attempt < ATTEMPTS_MAX) continue
    const expected = [reason === null ? 'passed' : 'failed', reason]
    return assert.deepEqual(
      [judged.result, judged.reason],
      expected,
      JSON.stringify({ judged, cpuDelay }),
    )
  }
}

async function recordCase(pool: Executor, bug: string, name: CaseName) {
  await using folder = await temporaryFolder()
  using scenario = registerScenario(caseScenario(CASES[name], limits, undefined), name)
  const program = await fromAdapter(planted(bug)).open('lan', () => {})
  const options = shortRun(folder.path, {
    scenario: scenario.key,
    nodes: CASES[name].members ?? CASE_MEMBERS,
    program: { ...program, commit: null },
    protocol,
  })
  return await pool.run({ ...options, name: 'case', report: false }, { progress() {}, note() {} })
}

async function replay(bug, steps) {
  await using folder = await temporaryFolder()
  const schedule = join(folder.path, 'schedule.json')
  writeFileSync(schedule, JSON.stringify(scheduleOf(steps)))
  const { cases } = await check({
    implementation: planted(bug),
    schedule,
    runs: 2,
    out: folder.path,
  })
  return cases[0]
}
