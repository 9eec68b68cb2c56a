/** Schedules of the random case on real processes: a correct member passes, and planted bugs fail. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, it } from 'node:test'
import { check } from '../../harness/index.ts'
import { planted } from '../fixtures/planted/adapter.ts'
import { networkMissing } from '../support/network-missing.ts'
import { scheduleOf, stepOf } from '../support/random-schedules.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const LONG_CUT = stepOf('cut', { forMs: 6000 })
const RESTART = stepOf('crash', { atMs: 1000, forMs: 500, members: [3], returns: 'restart' })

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

describe('a schedule', { skip: await networkMissing() }, () => {
  it('passes a correct member', async () => {
    const { result, random } = await replay('none', [LONG_CUT, RESTART, stepOf('interface-down')])
    assert.deepEqual(
      [result, Object.keys(random.exercised).sort()],
      ['passed', ['crash', 'cut', 'interface-down', 'views']],
    )
  })

  it('fails a lasting split only if the guarantees cover it', async () => {
    assert.equal((await replay('no-reconnect', [LONG_CUT])).reason, 'not-converged')
    assert.equal((await replay('no-reconnect', [LONG_CUT, RESTART])).result, 'passed')
  })

  it('fails an exit', async () => {
    assert.equal((await replay('send-error-uncaught', [stepOf('interface-down')])).reason, 'exited')
  })
})
