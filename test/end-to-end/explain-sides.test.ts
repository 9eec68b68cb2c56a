/** The untimed trials with which `compare` explains a difference between two builds. */

import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { rttCauseOf } from '../../analysis/compare/changes/rtt-cause.ts'
import { trialChanges } from '../../analysis/compare/changes/trial-changes.ts'
import { withCause } from '../../analysis/compare/tail/tail-cause.ts'
import { LaunchedProcess } from '../../harness/cluster/processes/launched-process.ts'
import {
  explainSides,
  storedExplanation,
} from '../../harness/compare/traced-trials/explain-sides.ts'
import { instructionsIn } from '../../harness/compare/traced-trials/instruments.ts'
import { findProgram, runCommand } from '../../harness/machine/command.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { executableOf } from '../../harness/machine/process-info.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { strace } from '../../harness/syscalls/tracers/strace.ts'
import { mockContext } from '../support/mock-executor.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { replaceProperty } from '../support/replace-property.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { tinyRuns } from '../support/tiny-repository.ts'

useMocks(untunedHeap)

const SOURCE = fileURLToPath(new URL('../fixtures/explained/member.c', import.meta.url))
const canTrace = findProgram('gcc') && (await strace.availability(thisMachine())).ok
const skip = canTrace ? await networkMissing() : 'needs gcc and strace'

async function build(folder: string, name: string, ...flags: string[]) {
  const path = join(folder, name)
  const { exit, stderr } = await runCommand('gcc', ['-O2', ...flags, '-o', path, SOURCE], {
    timeoutMs: 60_000,
  })
  assert.equal(exit.code, 0, stderr)
  const { program, protocol } = await openSubject(`${path} {address} 50 {seeds}`)
  return { program, settings: { protocol } }
}

/** One member of `program` panics as soon as strace's attachment no longer excuses an exit. */
function panicWhileTraced(program: string): Disposable {
  const { excuse } = LaunchedProcess.prototype
  let hasPanicked = false
  return replaceProperty(LaunchedProcess.prototype, 'excuse', function () {
    const excused = new DisposableStack()
    excused.defer(() => {
      if (!hasPanicked && executableOf(this.pid) === program)
        hasPanicked = process.kill(this.pid, 'SIGUSR1')
    })
    excused.use(excuse.call(this))
    return excused
  })
}

describe('untimed trials', () => {
  test('find the planted changes in a C member, and are stored', { skip }, async () => {
    await using folder = await temporaryFolder()
    const builds = {
      base: await build(folder.path, 'before'),
      candidate: await build(folder.path, 'after', '-DSYSCALL', '-DLEAK', '-DLARGE', '-DBUSY'),
    }
    const sides = {
      folder: folder.path,
      builds,
      runOptions: tinyRuns(folder.path),
      set: { seed: 1 },
    }
    const { signal, observer } = mockContext()
    const explanation = await explainSides(sides, { signal, observer })
    assert.ok(explanation)
    const names = trialChanges(explanation).map(({ name }) => name)
    for (const name of ['getsockname', 'UDP', 'memory.growth'])
      assert.ok(names.includes(name), JSON.stringify([names, explanation.warnings]))
    // Whether its time is significant depends on the machine's load.
    const isSampled = explanation.frames.some(({ name }) => name === 'validate_ping')
    assert.ok(isSampled || explanation.warnings.some(({ message }) => /^functions/.test(message)))
    assert.deepEqual(await storedExplanation(folder.path), explanation)
  })

  test('name the call in which a few acks wait', { skip }, async () => {
    await using folder = await temporaryFolder()
    const builds = {
      base: await build(folder.path, 'before'),
      candidate: await build(folder.path, 'after', '-DRARE_WAIT'),
    }
    const tail = { verdict: 'regression', change: 0.1, delayS: 0.02 }
    const runOptions = tinyRuns(folder.path)
    const sides = { folder: folder.path, builds, runOptions, set: { seed: 1 }, tail }
    const { signal, observer } = mockContext()
    const explanation = await explainSides(sides, { signal, observer })
    assert.deepEqual(await storedExplanation(folder.path), explanation)
    const { probes, ...counted } = explanation
    assert.deepEqual(withCause(tail, counted).newCalls, ['clock_nanosleep'])
    // perf sees system calls only with a privilege.
    if (!explanation.frames.some(({ name }) => /_sys_p?poll/.test(name))) return
    if (!probes.base.ordinary.flat().some(({ activity }) => activity === 'waits')) return
    const { member, activity, call } = withCause(tail, explanation).cause
    assert.deepEqual([member, activity, call], ['peer', 'waits', 'clock_nanosleep'])
  })

  test('name the call in which every ack waits', { skip }, async () => {
    await using folder = await temporaryFolder()
    const builds = {
      base: await build(folder.path, 'before'),
      candidate: await build(folder.path, 'after', '-DWAIT'),
    }
    const delayS = 0.01
    const runOptions = tinyRuns(folder.path)
    const sides = { folder: folder.path, builds, runOptions, set: { seed: 1 }, delayS }
    const { signal, observer } = mockContext()
    const explanation = await explainSides(sides, { signal, observer })
    assert.deepEqual(await storedExplanation(folder.path), explanation)
    for (const { syscalls } of explanation.candidate.flat()) {
      const [count, timeS] = [syscalls.counts, syscalls.timesS].map((of) => of.clock_nanosleep ?? 0)
      // A call that is in progress at either end is cut short.
      assert.ok(timeS >= 0.01 * (count - 2), JSON.stringify(syscalls))
    }
    // perf sees system calls only with a privilege, and a busy machine can lose the context switches.
    const { site } = rttCauseOf(explanation, delayS) ?? {}
    if (site?.call === undefined) return
    assert.deepEqual([site.member, site.waitsFor, site.call], ['peer', 'timer', 'clock_nanosleep'])
  })

  test('in which a member exits are replaced, and the exit is kept', { skip }, async () => {
    await using folder = await temporaryFolder()
    const base = await build(folder.path, 'before')
    const candidate = await build(folder.path, 'after', '-DSYSCALL')
    using _panic = panicWhileTraced('after')
    const runOptions = tinyRuns(folder.path)
    const builds = { base, candidate }
    const sides = { folder: folder.path, builds, runOptions, set: { seed: 1 }, isUnchanged: true }
    const { signal, observer } = mockContext()
    const explanation = await explainSides(sides, { signal, observer })
    const [failed, ...others] = explanation.trials.filter(({ exits }) => exits.length > 0)
    assert.deepEqual([failed.side, failed.exits[0].code, others], ['candidate', 7, []])
    assert.deepEqual([explanation.base.length, explanation.candidate.length], [2, 2])
    const names = trialChanges(explanation).map(({ name }) => name)
    assert.ok(names.includes('getsockname'), JSON.stringify([names, explanation.warnings]))
    const output = join(runOptions.tracesDir, basename(folder.path), failed.name, 'events.jsonl')
    assert.match(await readFile(output, 'utf8'), /panic: planted/)
  })

  test('that were damaged on disk become a warning', async () => {
    await using folder = await temporaryFolder()
    assert.equal(await storedExplanation(folder.path), undefined)
    await writeFile(join(folder.path, 'explanation.json'), '{"schemaVersion":1,"ba')
    const damaged = await storedExplanation(folder.path)
    assert.ok(damaged)
    assert.deepEqual(trialChanges(damaged), [])
    assert.deepEqual(
      damaged.warnings.map(({ code }) => code),
      ['not-explained'],
    )
  })

  test('are repeated if a tool was missing, and reused otherwise', async () => {
    await using folder = await temporaryFolder()
    const { signal, observer } = mockContext()
    // Trials on other hosts end at once, with no clusters.
    const sides = { folder: folder.path, runOptions: { hosts: [] } }
    const clustersAfter = async (warnings) => {
      const stored = {
        schemaVersion: 1,
        base: [[]],
        candidate: [[]],
        frames: [],
        stacks: [],
        warnings,
      }
      await writeFile(join(folder.path, 'explanation.json'), JSON.stringify(stored))
      return (await explainSides(sides, { signal, observer })).base.length
    }
    assert.equal(await clustersAfter([]), 1)
    assert.equal(await clustersAfter([{ code: 'not-explained', message: '', advice: null }]), 0)
  })

  test('read instructions as perf stat prints them, also for a hybrid CPU', () => {
    assert.equal(
      instructionsIn('# started on Mon\n\n48211,,instructions:u,90211,100.00,,\n'),
      48_211,
    )
    const hybrid = [
      '<not counted>,,cpu_atom/instructions/u,0,0.00,,',
      '700,,cpu_core/instructions/u,90211,100.00,,',
    ]
    assert.equal(instructionsIn(hybrid.join('\n')), 700)
    assert.equal(instructionsIn('<not supported>,,instructions:u,0,100.00,,\n'), undefined)
  })
})
