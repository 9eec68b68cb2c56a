import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { HostWatch, keepAwake } from '../../../harness/machine/keep-awake.ts'
import { descendantsOf, readCommandLine, readText } from '../../../harness/machine/process-info.ts'

const SCHED_IDLE = '5'
const POLICY_FIELD = 38

/** A machine of two cores whose host took much CPU time long ago, and `stolenTicks` beside the last 200 that were used. */
function pretend(t, { stolenTicks = 10, nice = 0, quota = 'max' } = {}) {
  const files = {
    '/proc/stat': 'cpu  9 0 9 9 0 0 0 5000 0 0\n',
    '/proc/self/cgroup': '0::/\n',
    '/sys/fs/cgroup/cpu.max': `${quota} 100000\n`,
  }
  const { readFileSync } = fs
  t.mock.method(fs, 'readFileSync', (path, options) => files[path] ?? readFileSync(path, options))
  t.mock.method(os, 'availableParallelism', () => 2)
  t.mock.method(os, 'getPriority', () => nice)
  syncBuiltinESMExports()
  t.after(() => {
    t.mock.restoreAll()
    syncBuiltinESMExports()
  })
  const host = new HostWatch()
  files['/proc/stat'] = `cpu  209 0 9 9 0 0 0 ${5000 + stolenTicks} 0 0\n`
  return host
}

const loops = () =>
  descendantsOf(process.pid)
    .map(({ pid }) => pid)
    .filter((pid) => readCommandLine(pid).includes('keep-awake'))

test('each core of a virtual machine gets a loop at the idle priority, until the result is disposed of', {
  skip: process.platform !== 'linux',
}, async (t) => {
  await using awake = await keepAwake(1000, pretend(t))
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

for (const [name, machine] of [
  ['for steal time of the past', { stolenTicks: 0 }],
  ['for a trace of steal time', { stolenTicks: 1 }],
  ['under nice', { nice: 5 }],
  ['within a quota that Node reports as the number of cores', { quota: '200000' }],
]) {
  test(`nothing spins ${name}`, async (t) => {
    await using awake = await keepAwake(1000, pretend(t, machine))
    assert.equal(awake, undefined)
  })
}
