import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { NETWORK_CALLS as calls } from '../../../../harness/machine/tools/call-filter.ts'
import { bpftrace } from '../../../../harness/syscalls/tracers/bpftrace.ts'
import { startChatting } from '../../../support/chatting-process.ts'
import { wasSuspended } from '../../../support/clock-offset.ts'
import { lostByBpftrace, readBpftrace } from '../../../support/datagram-calls.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { toolMissing } from '../../../support/tool-missing.ts'
import { udpSockets } from '../../../support/udp-sockets.ts'

const skip = await toolMissing('bpftrace')
const programs = { 'bpftrace --version': { text: 'bpftrace v0.17.0' } }
const BTF = { '/sys/kernel/btf/vmlinux': '' }
const TRACEPOINT = { '/sys/kernel/tracing/events/raw_syscalls/sys_enter/id': '1234' }

describe('bpftrace', () => {
  test('is available to root, on a kernel with BTF and tracepoints', async () => {
    const whole = { programs, isRoot: true, files: { ...BTF, ...TRACEPOINT } }
    const reasonOf = async (machine: Parameters<typeof fakeMachine>[0]) => {
      const available = await bpftrace.availability(fakeMachine(machine))
      return available.ok ? available.version : `${available.reason}: ${available.advice}`
    }
    assert.equal(await reasonOf(whole), '0.17.0')
    assert.equal(
      await reasonOf({ ...whole, programs: {} }),
      'bpftrace is not installed: apt-get install bpftrace',
    )
    assert.match(await reasonOf({ ...whole, isRoot: false }), /^bpftrace needs root: .*\nsudo env /)
    const docker = { '/.dockerenv': '', '/proc/self/status': 'CapEff:\t00000000a80425fb' }
    assert.match(
      await reasonOf({ ...whole, files: { ...whole.files, ...docker } }),
      /--privileged$/,
    )
    assert.match(await reasonOf({ ...whole, files: TRACEPOINT }), /^there is no .*BTF\.$/)
    assert.equal(
      await reasonOf({ ...whole, files: BTF }),
      '/sys/kernel/tracing has no system call tracepoints: mount -t tracefs nodev /sys/kernel/tracing',
    )
  })

  test('is available in a PID namespace only from 0.24.2', async () => {
    const isAvailable = async (version: string, namespace: string) => {
      const programs = {
        'bpftrace --version': { text: `bpftrace v${version}` },
        'readlink /proc/self/ns/pid': { text: `pid:[${namespace}]\n` },
      }
      const files = { ...BTF, ...TRACEPOINT }
      return (await bpftrace.availability(fakeMachine({ programs, isRoot: true, files }))).ok
    }
    const versions = ['0.17.0', '0.23.5', '0.24.1', '0.24.2', '0.25.0', '1.0']
    const inNamespace = await Promise.all(versions.map((one) => isAvailable(one, '4026532200')))
    assert.deepEqual(inNamespace, [false, false, false, true, true, true])
    assert.equal(await isAvailable('0.17.0', '4026531836'), true)
  })

  test('records calls with their times and bytes, and detaches', { skip }, async () => {
    await using folder = await temporaryFolder()
    const capturePath = join(folder.path, bpftrace.captureName)
    const { process, chat } = await startChatting()
    await using _ = process
    const { signal } = new AbortController()
    const beforeNs = Number(globalThis.process.hrtime.bigint())
    const sockets = udpSockets([process.pid])
    const attached = await bpftrace.attach({ pids: [process.pid], calls, capturePath, signal })
    await chat(40)
    assert.deepEqual(await attached.stop(), [])
    const afterNs = Number(globalThis.process.hrtime.bigint())
    await chat()
    const text = await readFile(capturePath, 'utf8')
    assert.match(text, /^# swimbench bpftrace 2 clock=(?:boot|monotonic)\n# calls .*\b44=sendto\b/m)
    assert.equal(lostByBpftrace(text), 0)
    // It has the form of a ping with this number.
    const noted = readBpftrace(text, sockets).filter(({ sequence }) => sequence === 0xff060708)
    const sent = noted.filter(({ direction }) => direction === 'sent')
    assert.ok(sent.length >= 20 && noted.length >= 2 * sent.length - 1)
    for (const { kind, enterNs, exitNs } of noted) {
      assert.equal(kind, 'ping')
      assert.ok(enterNs < exitNs)
      if (!wasSuspended()) assert.ok(beforeNs < enterNs && exitNs < afterNs)
    }
  })
})
