import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { RunBareRtt } from '../../../../harness/run/bare-rtt/run-bare-rtt.ts'
import type { RunOptions, RunProgress } from '../../../../harness/run/run-options.ts'
import { RunPhases } from '../../../../harness/run/run-phases.ts'
import { FFI_MISSING } from '../../../support/bare-echo.ts'
import { OTHER_PLATFORM } from '../../../support/other-platform.ts'
import { shortRun } from '../../../support/short-run.ts'

/** Creates a run's baseline RTT measurement, and collects the progress and notes that it shows. */
function bareRttOf(some: Partial<RunOptions>) {
  const [seen, notes] = [new Set<RunProgress['phase']>(), [] as string[]]
  const state = { agentsRunning: 0, agents: 3, membersAlive: 0, probes: 0 }
  const observer = { progress: ({ phase }: RunProgress) => seen.add(phase), note() {} }
  const phases = new RunPhases(
    observer,
    () => ({ ...state, rttP50Ms: undefined, rttP99Ms: undefined }),
    'starting',
  )
  const bareRtt = new RunBareRtt(shortRun('', { bareRtt: true, ...some }), phases, (text) =>
    notes.push(text),
  )
  return { bareRtt, seen, notes, [Symbol.dispose]: () => phases[Symbol.dispose]() }
}

describe('the baseline RTT of a run', () => {
  test('is measured before and after, and shown as a phase', { skip: FFI_MISSING }, async () => {
    using run = bareRttOf({})
    await run.bareRtt.measureBefore()
    assert.equal(run.bareRtt.record?.after, null)
    await run.bareRtt.measureAfter()
    const { gapS, before, after } = run.bareRtt.record ?? {}
    assert.equal(gapS, 0.05)
    assert.ok(before?.p50 && before.intervals.p50 && after?.p50 && after.intervals.p50)
    assert.ok(run.seen.has('bare-rtt'))
    assert.deepEqual(run.notes, [])
  })

  test('in a warm-up, uses the processes that it has prepared, for both measurements', {
    skip: FFI_MISSING,
  }, async () => {
    using run = bareRttOf({ warmupMs: 0 })
    await using bareRtt = run.bareRtt
    bareRtt.prepare()
    await bareRtt.measureInWarmUp()
    // A new process could not measure.
    process.env['NODE_OPTIONS'] = OTHER_PLATFORM
    await bareRtt.measureAfter().finally(() => delete process.env['NODE_OPTIONS'])
    assert.deepEqual([bareRtt.record?.before.count, bareRtt.record?.after?.count], [6, 6])
  })

  test('gives one note if the prepared processes cannot measure', async () => {
    using run = bareRttOf({ warmupMs: 0 })
    await using bareRtt = run.bareRtt
    process.env['NODE_OPTIONS'] = OTHER_PLATFORM
    bareRtt.prepare()
    await bareRtt.measureInWarmUp().finally(() => delete process.env['NODE_OPTIONS'])
    await bareRtt.measureAfter()
    assert.deepEqual([bareRtt.record, run.notes.length], [null, 1])
  })

  test('is absent if it is turned off', async () => {
    using run = bareRttOf({ bareRtt: false })
    await run.bareRtt.measureBefore()
    await run.bareRtt.measureAfter()
    assert.equal(run.bareRtt.record, null)
    assert.ok(!run.seen.has('bare-rtt'))
  })

  test('is left out with one note where it cannot be measured', async () => {
    using run = bareRttOf({})
    process.env['NODE_OPTIONS'] = OTHER_PLATFORM
    try {
      await run.bareRtt.measureBefore()
      await run.bareRtt.measureAfter()
    } finally {
      delete process.env['NODE_OPTIONS']
    }
    assert.equal(run.bareRtt.record, null)
    assert.equal(run.notes.length, 1)
    assert.match(run.notes[0] ?? '', /baseline RTT: .* sunos is not Linux$/)
  })

  test('ends the run if the first measurement is interrupted, and skips the second after an interruption', {
    skip: FFI_MISSING,
  }, async () => {
    const controller = new AbortController()
    using run = bareRttOf({ signal: controller.signal })
    await run.bareRtt.measureBefore()
    controller.abort()
    await run.bareRtt.measureAfter()
    assert.equal(run.bareRtt.record?.after, null)
    await assert.rejects(run.bareRtt.measureBefore(), { name: 'AbortError' })
    assert.deepEqual(run.notes, [])
  })
})
