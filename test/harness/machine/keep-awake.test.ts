import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { isInRootCpuGroup } from '../../../harness/machine/control-groups.ts'
import { HostWatch, keepAwake } from '../../../harness/machine/keep-awake.ts'
import { descendantsOf, readCommandLine, readText } from '../../../harness/machine/process-info.ts'

const SCHED_IDLE = '5'
const POLICY_FIELD = 38
const ROOT_OF_V2 = {
  '/proc/self/cgroup': '0::/\n',
  '/sys/fs/cgroup/cgroup.stat': 'nr_descendants 9\n',
}
const CONTAINER = { ...ROOT_OF_V2, '/sys/fs/cgroup/cgroup.type': 'domain\n' }

/** A machine of two cores whose host took much CPU time long ago, and `stolenTicks` beside the last 200 that were used. */
function pretend(t, { stolenTicks = 10, nice = 0, groups = ROOT_OF_V2 } = {}) {
  const files = {
    '/proc/stat': 'cpu  9 0 9 9 0 0 0 5000 0 0\n',
    ...groups,
  }
  const { readFileSync } = fs
  t.mock.method(
    fs,
    'readFileSync',
    (path, options) =>
      files[path] ?? (`${path}`.startsWith('/sys/fs/cgroup') ? '' : readFileSync(path, options)),
  )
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
  ['in a container', { groups: CONTAINER }],
]) {
  test(`nothing spins ${name}`, async (t) => {
    await using awake = await keepAwake(1000, pretend(t, machine))
    assert.equal(awake, undefined)
  })
}

test('only the root group of the machine has no share that idle loops could use up', () => {
  const session = { ...ROOT_OF_V2, '/proc/self/cgroup': '0::/user.slice/session-1.scope\n' }
  const v1 = { '/proc/self/cgroup': '1:cpu,cpuacct:/\n0::/\n' }
  const rootOfV1 = { ...v1, '/sys/fs/cgroup/cpu/cgroup.sane_behavior': '0\n' }
  const machines: Record<string, Record<string, string>> = {
    'v2 root': ROOT_OF_V2,
    'v2 without the controller': session,
    'v2 slice': { ...session, '/sys/fs/cgroup/user.slice/cpu.weight': '100\n' },
    'v2 container': CONTAINER,
    'v1 root': rootOfV1,
    'v1 group': { ...rootOfV1, '/proc/self/cgroup': '1:cpu,cpuacct:/docker/1f\n' },
    'v1 container': v1,
    unknown: {},
  }
  assert.deepEqual(
    Object.keys(machines).filter((name) => isInRootCpuGroup((path) => machines[name][path] ?? '')),
    ['v2 root', 'v2 without the controller', 'v1 root'],
  )
})
