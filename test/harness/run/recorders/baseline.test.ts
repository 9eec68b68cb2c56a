import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { baselineRecorder } from '../../../../harness/run/recorders/baseline.ts'
import type { RunOptions } from '../../../../harness/run/run-options.ts'
import { FFI_MISSING } from '../../../support/bare-echo.ts'
import { OTHER_PLATFORM } from '../../../support/other-platform.ts'
import { scriptedRun } from '../../../support/scripted-run.ts'

const QUIET = { warmupMs: 400 }

/** Creates a run's baseline recorder, and collects the phases and notes that it shows. */
function baselineOf(some: Partial<RunOptions>) {
  const [phases, notes] = [[] as string[], [] as string[]]
  const observer = { progress() {}, note: (text: string) => notes.push(text) }
  const run = scriptedRun({ bareRtt: true, durationMs: 1000, warmupMs: 0, ...some }, [], {
    observer,
  })
  run.phases = { enter: (phase) => phases.push(phase), describe() {} }
  const recorder = baselineRecorder(run)
  return {
    recorder,
    phases,
    notes,
    warnings: run.warnings,
    async start() {
      await recorder.open()
      recorder.warmUp()
      await recorder.begin()
    },
    giveUp: () => run.failure.abort(),
    finish: () => run.resources.disposeAsync(),
    record: () => recorder.part().bareRtt,
  }
}

async function onOtherPlatform(work: () => Promise<void>): Promise<void> {
  process.env['NODE_OPTIONS'] = OTHER_PLATFORM
  await work().finally(() => delete process.env['NODE_OPTIONS'])
}

describe('the baseline RTT of a run', () => {
  test('is measured before and after, and shown as a phase', { skip: FFI_MISSING }, async () => {
    const run = baselineOf({})
    await run.start()
    assert.equal(run.record()?.after, null)
    await run.finish()
    const { gapS, before, after } = run.record() ?? {}
    assert.equal(gapS, 0.05)
    assert.ok(before?.p50 && before.intervals.p50 && after?.p50 && after.intervals.p50)
    assert.deepEqual(run.phases, ['bare-rtt', 'bare-rtt'])
    assert.deepEqual(run.notes, [])
  })

  test('is not repeated after a start that was given up', { skip: FFI_MISSING }, async () => {
    const run = baselineOf({})
    await run.start()
    run.giveUp()
    await run.finish()
    assert.deepEqual([run.record()?.after, run.phases], [null, ['bare-rtt']])
  })

  test('in a warm-up, uses the processes that it has prepared, for both measurements', {
    skip: FFI_MISSING,
  }, async () => {
    const run = baselineOf(QUIET)
    await run.start()
    // A new process could not measure.
    await onOtherPlatform(run.finish)
    assert.deepEqual([run.record()?.before.count, run.record()?.after?.count], [6, 6])
    assert.deepEqual(run.phases, ['bare-rtt'])
  })

  test('gives one note if the prepared processes cannot measure', async () => {
    const run = baselineOf(QUIET)
    await onOtherPlatform(run.start)
    await run.finish()
    assert.deepEqual([run.record(), run.notes.length], [null, 1])
  })

  test('is absent if it is turned off', async () => {
    const { recorders, resources } = scriptedRun({ bareRtt: false })
    const hasBaseline = recorders.some((recorder) => 'bareRtt' in (recorder.part?.() ?? {}))
    assert.equal(hasBaseline, false)
    await resources.disposeAsync()
  })

  test('is left out with one note where it cannot be measured', async () => {
    const run = baselineOf({})
    await onOtherPlatform(() => run.start().then(run.finish))
    assert.equal(run.record(), null)
    assert.equal(run.notes.length, 1)
    assert.deepEqual(
      run.warnings.map(({ code }) => code),
      ['bare-rtt-missing'],
    )
    assert.match(run.notes[0] ?? '', /baseline RTT: .* sunos is not Linux$/)
  })

  test('ends the run if the first measurement is interrupted, and skips the second after an interruption', {
    skip: FFI_MISSING,
  }, async () => {
    const controller = new AbortController()
    const run = baselineOf({ signal: controller.signal })
    await run.start()
    controller.abort()
    await run.finish()
    assert.equal(run.record()?.after, null)
    const interrupted = baselineOf({ signal: controller.signal })
    await assert.rejects(interrupted.start(), { name: 'AbortError' })
    await interrupted.finish()
    assert.deepEqual([...run.notes, ...interrupted.notes], [])
  })
})
