import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { DoctorCheck } from '../../../../harness/machine/doctor/doctor-check.ts'
import { KERNEL_CHECKS } from '../../../../harness/machine/doctor/kernel.ts'
import { type FakeMachine, fakeMachine } from '../../../support/fake-machine.ts'

async function results(machine: FakeMachine): Promise<Record<string, DoctorCheck>> {
  const all = await Promise.all(KERNEL_CHECKS.map((check) => check(fakeMachine(machine))))
  return Object.fromEntries(all.map((one) => [one.name, one]))
}

const PARANOID = '/proc/sys/kernel/perf_event_paranoid'
const SCOPE = '/proc/sys/kernel/yama/ptrace_scope'

describe('the kernel checks', () => {
  test('look for BTF type information', async () => {
    assert.equal((await results({}))['BTF']?.status, 'missing')
    const { BTF } = await results({ files: { '/sys/kernel/btf/vmlinux': '\u009f\u00eb' } })
    assert.equal(BTF?.status, 'ok')
  })

  test('tell root how to enable the tracepoints that bpftrace needs', async () => {
    assert.equal((await results({}))['tracepoints']?.status, 'ok')
    const { tracepoints } = await results({ isRoot: true })
    assert.equal(tracepoints?.advice, 'mount -t tracefs nodev /sys/kernel/tracing')
    const id = '/sys/kernel/tracing/events/syscalls/sys_enter_sendto/id'
    const mounted = await results({ isRoot: true, files: { [id]: '1431' } })
    assert.equal(mounted['tracepoints']?.status, 'ok')
  })

  test('warn when perf may not profile the kernel, except for root', async () => {
    const status = async (level: string, isRoot: boolean) =>
      (await results({ isRoot, files: { [PARANOID]: level } }))['perf_event_paranoid']?.status
    assert.deepEqual(
      await Promise.all([
        status('-1', false),
        status('1', false),
        status('2', false),
        status('2', true),
      ]),
      ['ok', 'ok', 'warn', 'ok'],
    )
  })

  test('say when perf is refused altogether, by its level or by a sandbox', async () => {
    const detail = async (level, trial = {}, isRoot = false) => {
      const programs = { 'perf stat -e task-clock:u -- true': trial }
      const found = await results({ isRoot, files: { [PARANOID]: level }, programs })
      return found['perf_event_paranoid']?.detail
    }
    const refusal = { code: 255, text: 'No permission to enable task-clock:u event.' }
    assert.match(await detail('2'), /cannot profile the kernel/)
    assert.match(await detail('3', refusal), /refused altogether/)
    // Only some distributions give the levels above 2 a meaning.
    assert.match(await detail('3'), /cannot profile the kernel/)
    assert.match(await detail('1', refusal), /refused altogether/)
    assert.match(await detail('4', {}, true), /does not restrict root/)
  })

  test('warn when strace may not attach', async () => {
    const status = async (level: string, isRoot: boolean) =>
      (await results({ isRoot, files: { [SCOPE]: level } }))['ptrace_scope']?.status
    assert.deepEqual(
      await Promise.all([
        status('0', false),
        status('1', false),
        status('2', false),
        status('2', true),
        status('3', true),
      ]),
      ['ok', 'warn', 'warn', 'ok', 'warn'],
    )
  })

  test('try to create a virtual network, and name the setting that forbids it', async () => {
    const nested = 'unshare --net -- unshare --net -- true'
    const without = `unshare --user --map-current-user --keep-caps -- ${nested}`
    const found = async (machine: FakeMachine) => (await results(machine))['virtual network']
    assert.equal((await found({}))?.advice, 'sudo apt-get install util-linux')
    assert.equal((await found({ programs: { [without]: {} } }))?.status, 'ok')
    const forbidden = { [without]: { code: 1, text: 'unshare: write failed /proc/self/uid_map' } }
    const apparmor = '/proc/sys/kernel/apparmor_restrict_unprivileged_userns'
    assert.equal(
      (await found({ programs: forbidden, files: { [apparmor]: '1' } }))?.advice,
      'sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0',
    )
    const asRoot = { [`unshare -- ${nested}`]: { code: 1 } }
    const container = await found({ isRoot: true, programs: asRoot })
    assert.match(container?.advice ?? '', /--privileged/)
  })

  test('suggest the highest available limit on open files', async () => {
    const limits = (soft: string, hard: string) => ({
      files: {
        '/proc/self/limits': `Limit   Soft Limit  Hard Limit  Units\nMax open files            ${soft}                 ${hard}              files`,
      },
    })
    assert.equal(
      (await results(limits('1024', '524288')))['open files']?.advice,
      'ulimit -n 524288',
    )
    assert.equal(
      (await results(limits('1024', 'unlimited')))['open files']?.advice,
      'ulimit -n 4096',
    )
    assert.equal((await results(limits('65536', '65536')))['open files']?.status, 'ok')
    assert.equal((await results(limits('unlimited', 'unlimited')))['open files']?.status, 'ok')
  })
})
