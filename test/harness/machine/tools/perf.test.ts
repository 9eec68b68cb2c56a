/** Tests the detection of perf's availability on various machines. */
import assert from 'node:assert/strict'
import { cpus } from 'node:os'
import { describe, test } from 'node:test'
import { perfSeesKernel } from '../../../../harness/machine/doctor/perf-access.ts'
import {
  perfAvailability,
  perfStackCopies,
  perfTracingMissing,
} from '../../../../harness/machine/tools/perf.ts'
import { hasTracepoint } from '../../../../harness/machine/tools/requirements.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'

const INSTALLED = { 'perf --version': { text: 'perf version 6.1.187\n' } }

function machine(paranoia: string, isRoot = false) {
  const files = { '/proc/sys/kernel/perf_event_paranoid': paranoia }
  return fakeMachine({ isRoot, files, programs: INSTALLED })
}

describe('perf', () => {
  test('is available, with its version', async () => {
    assert.deepEqual(await perfAvailability(machine('1')), { ok: true, version: '6.1.187' })
  })

  test('that is not installed is reported with advice', async () => {
    const available = await perfAvailability(fakeMachine())
    assert.ok(!available.ok)
    assert.match(available.reason, /perf is not installed/)
    assert.match(available.advice, /apt-get install linux-perf/)
  })

  test('that is a wrapper for another kernel does not count', async () => {
    const text = 'WARNING: perf not found for kernel 6.1.0\n'
    const available = await perfAvailability(
      fakeMachine({ programs: { 'perf --version': { code: 2, text } } }),
    )
    assert.equal(available.ok, false)
  })

  test('may be forbidden to all but root', async () => {
    const available = await perfAvailability(machine('3'))
    assert.ok(!available.ok)
    assert.match(available.advice, /sysctl kernel\.perf_event_paranoid=1/)
    assert.ok((await perfAvailability(machine('3', true))).ok)
  })

  test('built without tracepoints is reported', async () => {
    const options = 'perf version --build-options'
    const built = (is: string) =>
      fakeMachine({ programs: { [options]: { text: `  libtraceevent: [ ${is} ]  # HAVE_…\n` } } })
    const missing = await perfTracingMissing(built('OFF'))
    assert.match(missing?.reason ?? '', /built without tracepoints/)
    // Older versions do not list the option, and always have tracepoints.
    for (const machine of [built('on'), fakeMachine()]) {
      assert.equal(await perfTracingMissing(machine), undefined)
    }
  })

  test('sees context switches where the kernel shows them', () => {
    const files = { '/sys/kernel/tracing/events/sched/sched_switch/id': '372' }
    assert.equal(hasTracepoint(fakeMachine({ files }), 'sched/sched_switch'), true)
    assert.equal(hasTracepoint(fakeMachine(), 'sched/sched_switch'), false)
  })

  test('can profile the kernel for root, and for other users if permitted', async () => {
    const machines = [machine('2', true), machine('1'), machine('2')]
    assert.deepEqual(await Promise.all(machines.map(perfSeesKernel)), [true, true, false])
  })

  test('is asked what it may do, whoever the user is', async () => {
    const refusal = {
      code: 255,
      text: 'Error:\nAccess to performance monitoring and observability operations is limited.',
    }
    const answering = (isRoot, user, kernel) =>
      fakeMachine({
        isRoot,
        files: { '/proc/sys/kernel/perf_event_paranoid': '2' },
        programs: {
          ...INSTALLED,
          'perf stat -e task-clock:u -- true': user,
          'perf stat -e task-clock:k -- true': kernel,
        },
      })
    const counted = (space) => ({ text: `0.40 msec task-clock:${space}` })
    assert.equal(await perfSeesKernel(answering(true, counted('u'), refusal)), false)
    assert.equal(await perfSeesKernel(answering(false, counted('u'), counted('ku'))), false)
    assert.equal(await perfSeesKernel(answering(false, counted('u'), counted('k'))), true)
    assert.ok((await perfAvailability(answering(false, counted('u'), refusal))).ok)
    const refused = await perfAvailability(answering(false, refusal, refusal))
    assert.ok(!refused.ok)
    assert.match(refused.advice, /sandbox/)
  })

  test('that is refused in a container needs the sysctl only if the container is privileged', async () => {
    const adviceWith = async (bound) => {
      const files = {
        '/.dockerenv': '',
        '/proc/self/status': `CapEff:\t0000000000000000\nCapBnd:\t${bound}\n`,
        '/proc/sys/kernel/perf_event_paranoid': '4',
      }
      return (await perfAvailability(fakeMachine({ files, programs: INSTALLED }))).advice
    }
    assert.match(
      await adviceWith('000001ffffffffff'),
      /sudo sysctl kernel\.perf_event_paranoid=1$/m,
    )
    assert.match(await adviceWith('00000000a80425fb'), /^--user root --cap-add SYS_ADMIN/m)
  })
})

test("perf's buffers and their control pages fit a user's limit on locked memory", async () => {
  const limitKiB = 4096 * cpus().length
  const copies = await perfStackCopies(
    fakeMachine({
      files: { '/proc/self/limits': `Max locked memory   ${limitKiB * 1024}   unlimited   bytes` },
      programs: { 'perf version --build-options': { text: 'libunwind: [ on  ]' } },
    }),
    false,
  )
  assert.equal(copies?.bufferKiB, 2048)
})
