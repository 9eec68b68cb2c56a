import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { DoctorCheck } from '../../../../harness/machine/doctor/doctor-check.ts'
import { KERNEL_CHECKS } from '../../../../harness/machine/doctor/kernel.ts'
import { type FakeMachine, fakeMachine } from '../../../support/fake-machine.ts'

async function results(machine: FakeMachine): Promise<Record<string, DoctorCheck>> {
  const all = await Promise.all(KERNEL_CHECKS.map((check) => check(fakeMachine(machine))))
  return Object.fromEntries(all.map((one) => [one.name, one]))
}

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
