import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { type SyscallReport, syscallReport } from '../../../../analysis/records/syscall-report.ts'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import { type FakeSyscall, feed, probing, sends } from '../../../support/fake-syscall.ts'

const summaryOf = (fakes: readonly FakeSyscall[]): SyscallReport =>
  feed(new SyscallSummary(), fakes).summary()

const rowOf = (report: SyscallReport, name: string) =>
  report.bySyscall.find((row) => row.name === name)

const anyCall = fc.record({
  tid: fc.integer({ min: 1, max: 5 }),
  name: fc.constantFrom('read', 'sendto', 'epoll_wait', 'futex', 'openat', 'getpid'),
  atUs: fc.integer({ min: 0, max: 1e6 }),
  tookUs: fc.integer({ min: 0, max: 2e5 }),
  errno: fc.constantFrom('', '', '', 'EAGAIN', 'EINTR'),
  // Every call returns 0. What descriptor 0 is would therefore depend on the order of `openat` and its use.
  fd: fc.constantFrom(-1, 1, 2, 3, 4, 5, 6, 7, 8, 9),
})

describe('a summary of system calls', () => {
  test('counts each call, its errors and its time', () => {
    const report = summaryOf([
      { name: 'openat', tookUs: 10 },
      { name: 'openat', tookUs: 30, errno: 'ENOENT' },
      { name: 'getpid', tookUs: 1 },
    ])
    const row = rowOf(report, 'openat')
    assert.deepEqual([row?.calls, row?.errors, row?.timing.totalS], [2, { ENOENT: 1 }, 40e-6])
    assert.equal(row?.timeShare, 40 / 41)
    assert.deepEqual([report.calls, report.errors], [3, 1])
  })

  test('has consistent totals across its tables', async () => {
    await fc.assert(
      fc.property(fc.array(anyCall, { maxLength: 200 }), (fakes) => {
        const report = summaryOf(fakes)
        const sum = <T>(items: readonly T[], of: (item: T) => number) =>
          items.reduce((total, item) => total + of(item), 0)
        const { bySyscall, threads, waits } = report
        assert.equal(report.calls, fakes.length)
        assert.equal(
          sum(bySyscall, ({ calls }) => calls),
          fakes.length,
        )
        assert.equal(
          sum(threads, ({ calls }) => calls),
          fakes.length,
        )
        assert.equal(
          sum(threads, ({ errors }) => errors),
          report.errors,
        )
        const tookS = sum(fakes, ({ tookUs }) => tookUs / 1e6)
        assert.ok(Math.abs(report.workS + report.waitS - tookS) < 1e-9 * Math.max(1, tookS))
        const slept = waits.filter(({ length }) => length !== 'ready')
        assert.ok(Math.abs(sum(slept, ({ totalS }) => totalS) - report.waitS) < 1e-9)
        assert.equal(
          sum(slept, ({ calls }) => calls),
          report.wakeUps,
        )
        assert.deepEqual(syscallReport.parse(JSON.parse(JSON.stringify(report))), report)
      }),
    )
  })

  test('does not depend on how the calls of threads are interleaved', async () => {
    await fc.assert(
      fc.property(fc.array(anyCall, { maxLength: 100 }), (fakes) => {
        const ofOrder = ({
          busiest,
          inOrder,
          timerWakeUps,
          bySyscall,
          ...rest
        }: SyscallReport) => ({
          ...rest,
          bySyscall: bySyscall.map(({ name, calls, errors, histogram }) => {
            return { name, calls, errors: Object.entries(errors).sort(), histogram }
          }),
          workS: rest.workS.toFixed(9),
          waitS: rest.waitS.toFixed(9),
          waits: rest.waits.map(({ totalS, ...wait }) => ({ ...wait, totalS: totalS.toFixed(9) })),
          threads: rest.threads.map(({ tid, calls, wakeUps }) => ({ tid, calls, wakeUps })),
          inOrder: undefined,
        })
        const byThread = fakes.toSorted((a, b) => a.tid - b.tid)
        const [one, other] = [summaryOf(fakes), summaryOf(byThread)]
        const names = (report: SyscallReport) => report.bySyscall.map(({ name }) => name).sort()
        assert.deepEqual(names(one), names(other))
        one.bySyscall.sort((a, b) => (a.name < b.name ? -1 : 1))
        other.bySyscall.sort((a, b) => (a.name < b.name ? -1 : 1))
        assert.deepEqual(ofOrder(one), ofOrder(other))
      }),
    )
  })

  test('separates waiting from active time', () => {
    const report = summaryOf([
      { name: 'epoll_wait', tookUs: 20, result: 1 },
      { name: 'epoll_wait', tookUs: 500, result: 1 },
      { name: 'epoll_wait', tookUs: 20_000, result: 0 },
      { name: 'epoll_wait', tookUs: 900_000, result: 0 },
      { name: 'futex', tookUs: 10 },
      { name: 'recvfrom', tookUs: 5000, result: 9 },
      { name: 'openat', tookUs: 5000 },
    ])
    assert.deepEqual(
      report.waits.map(({ length, calls, timedOut }) => [length, calls, timedOut]),
      [
        ['ready', 2, 0],
        ['short', 1, 0],
        ['tick', 2, 1],
        ['idle', 1, 1],
      ],
    )
    assert.equal(rowOf(report, 'openat')?.waitS, 0)
    assert.equal(rowOf(report, 'recvfrom')?.waitS, 0.005)
    assert.equal(report.wakeUps, 4)
  })

  test('counts datagrams and bytes by descriptor and by peer, and receives that found nothing', () => {
    const report = summaryOf(probing(10))
    assert.deepEqual(report.receives, { calls: 20, nothing: 10 })
    assert.deepEqual([report.sent.datagrams, report.received.datagrams], [10, 10])
    assert.deepEqual(
      report.peers.map(({ address, sent, received }) => [
        address,
        sent.datagrams,
        received.datagrams,
      ]),
      [
        ['127.0.0.1:9001', 5, 5],
        ['127.0.0.1:9002', 5, 5],
      ],
    )
    const socket = report.descriptors.find(({ fd }) => fd === 5)
    assert.deepEqual(
      [socket?.calls, socket?.errors, socket?.what],
      [30, 10, 'UDP:[127.0.0.1:9000]'],
    )
    assert.equal(report.wakeUpsPerDatagram, 2)
  })

  test('distinguishes successive uses of one descriptor number', () => {
    const { descriptors } = summaryOf([
      { name: 'read', fd: 3, descriptor: '/etc/hosts', result: 10 },
      { name: 'write', fd: 3, descriptor: 'pipe:[7]', result: 4 },
      { name: 'read', fd: 3, descriptor: '/etc/hosts', result: 10 },
    ])
    assert.deepEqual(
      descriptors.map(({ what, calls, sent, received }) => [
        what,
        calls,
        sent.bytes,
        received.bytes,
      ]),
      [
        ['/etc/hosts', 2, 0, 20],
        ['pipe:[7]', 1, 4, 0],
      ],
    )
  })

  test('reports timings as unknown for a capture without times', () => {
    const call = { name: 'sendto', atUs: Number.NaN, tookUs: Number.NaN }
    const report = summaryOf([call, call])
    assert.deepEqual([report.calls, report.spanS, report.callsPerSecond], [2, null, null])
    assert.deepEqual([rowOf(report, 'sendto')?.timing.count, report.busiest], [0, null])
  })

  test('notices that calls are out of time order', () => {
    assert.equal(summaryOf(probing(3)).inOrder, true)
    assert.equal(summaryOf([...probing(3), ...probing(3)]).inOrder, false)
  })

  test('uses bounded memory for any capture, and counts the overflow', () => {
    const strange = Array.from({ length: 5000 }, (_, index): FakeSyscall => {
      const peer = `10.0.${index >> 8}.${index & 255}:1`
      const fake = { tid: index + 1, fd: index, descriptor: `UDP:[0.0.0.0:${index}]`, peer }
      return index % 2 === 0
        ? sends('x', fake)
        : { ...fake, name: `call${index}`, errno: `E${index}` }
    })
    const report = summaryOf(strange)
    assert.ok(report.bySyscall.length <= 513 && report.threads.length <= 64)
    assert.ok(report.descriptors.length <= 64 && report.peers.length <= 64)
    assert.equal(report.calls, 5000)
    assert.equal(report.errors, 2500)
    const shown = report.threads.reduce((sum, { calls }) => sum + calls, 0)
    assert.equal(shown + report.rest.threads, 5000)
    const onShown = report.descriptors.reduce((sum, { calls }) => sum + calls, 0)
    assert.equal(onShown + report.rest.descriptors, 5000)
    const withShown = report.peers.reduce((sum, { sent }) => sum + sent.calls, 0)
    assert.equal(withShown + report.rest.peers, 2500)
    const others = rowOf(report, '(others)')
    assert.equal(others?.calls, report.rest.syscalls)
    assert.ok(Object.keys(others?.errors ?? {}).length <= 65)
  })

  test('counts the short waits of a blocking socket as waiting, but not a slow non-blocking receive', () => {
    const receivesOf = (tid: number, times: readonly number[]) =>
      times.map((tookUs) => ({ tid, name: 'recvfrom', tookUs }))
    const { threads } = summaryOf([
      ...receivesOf(1, [5000, 5000, 5000, 300, 10]),
      ...receivesOf(2, [10, 10, 10, 300]),
    ])
    assert.deepEqual(
      threads.map(({ workS, waitS }) => [Math.round(workS * 1e6), Math.round(waitS * 1e6)]),
      [
        [10, 15_300],
        [330, 0],
      ],
    )
  })

  test('counts the waits of Go, the JVM, tokio and Python as waiting, and waking a thread as active', () => {
    const waits =
      `futex epoll_pwait epoll_wait nanosleep clock_nanosleep sched_yield poll ppoll pselect6
      restart_syscall futex_time64 io_uring_enter wait4 syscall_0x1c1`.split(/\s+/)
    const report = summaryOf(waits.map((name) => ({ name, tookUs: 500 })))
    assert.deepEqual([report.workS, report.wakeUps], [0, waits.length])
    assert.equal(rowOf(report, 'futex_waitv')?.calls, 1)
    assert.equal(summaryOf([{ name: 'futex', tookUs: 500, result: 1 }]).waitS, 0)
  })
})
