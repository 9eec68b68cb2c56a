import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { keepAwake } from '../../../harness/machine/keep-awake.ts'
import { descendantsOf, readCommandLine, readText } from '../../../harness/machine/process-info.ts'

const SCHED_IDLE = '5'
const POLICY_FIELD = 38

/** A machine of two cores without a quota, whose host has taken `stolenTicks`. */
function pretend(t, stolenTicks: number, nice = 0) {
  const { readFileSync } = fs
  t.mock.method(fs, 'readFileSync', (path, options) => {
    if (path === '/proc/stat') return `cpu  9 0 9 9 0 0 0 ${stolenTicks} 0 0\n`
    return path === '/proc/self/cgroup' ? '' : readFileSync(path, options)
  })
  t.mock.method(os, 'availableParallelism', () => 2)
  t.mock.method(os, 'getPriority', () => nice)
  syncBuiltinESMExports()
  t.after(() => {
    t.mock.restoreAll()
    syncBuiltinESMExports()
  })
}

const loops = () =>
  descendantsOf(process.pid)
    .map(({ pid }) => pid)
    .filter((pid) => readCommandLine(pid).includes('keep-awake'))

test('each core of a virtual machine gets a loop at the idle priority, until the result is disposed of', {
  skip: process.platform !== 'linux',
}, async (t) => {
  pretend(t, 1)
  await using awake = await keepAwake(1000)
  // The shell that waits for them is the third.
  while (loops().length < 3) await sleep(10)
  const pids = loops()
  const policies = pids.map(
    (pid) => readText(`/proc/${pid}/stat`).split(') ')[1]?.split(' ')[POLICY_FIELD] ?? SCHED_IDLE,
  )
  assert.deepEqual(new Set(policies), new Set([SCHED_IDLE]))
  await awake[Symbol.asyncDispose]()
  assert.deepEqual(
    pids.flatMap(readCommandLine).filter((word) => word === 'keep-awake'),
    [],
  )
})

for (const [name, stolenTicks, nice] of [
  ['where no host takes CPU time', 0, 0],
  ['under nice', 1, 5],
]) {
  test(`nothing spins ${name}`, async (t) => {
    pretend(t, stolenTicks, nice)
    assert.equal(await keepAwake(1000), undefined)
  })
}
