import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import { syscallWarnings } from '../../../../analysis/syscalls/metrics/syscall-warnings.ts'
import {
  decodeWords,
  type FakeSyscall,
  feed,
  probing,
  sends,
} from '../../../support/fake-syscall.ts'

const counts = {
  lines: 10,
  calls: 7,
  signals: 0,
  exits: 0,
  notices: 0,
  continuations: 0,
  unrecognized: 3,
}

function codesOf(fakes: readonly FakeSyscall[], tool: string | null = 'bpftrace'): string[] {
  const report = feed(new SyscallSummary({ decode: decodeWords }), fakes).summary()
  return syscallWarnings(report, tool).map(({ code }) => code)
}

describe('warnings about a capture', () => {
  test('are absent for a clean capture', () => {
    assert.deepEqual(codesOf(probing(20)), [])
  })

  test('report a tracer that slows down every call', () => {
    assert.deepEqual(codesOf(probing(20), 'strace'), ['slow-tool'])
  })

  test('report unrecognized lines and lost calls', () => {
    const outcome = { counts, unrecognized: [], unfinished: 0, originS: 0, lost: 4 }
    const report = feed(new SyscallSummary(), probing(1)).summary({ outcome })
    const codes = syscallWarnings(report, null).map(({ code }) => code)
    assert.deepEqual(codes, ['unrecognized-lines', 'lost-calls'])
  })

  test('report times that are missing or out of order', () => {
    const adviceOf = (missing: FakeSyscall) => {
      const calls = [
        { atUs: 1, ...missing },
        { atUs: 9, ...missing },
      ]
      const report = feed(new SyscallSummary(), calls).summary()
      return syscallWarnings(report, 'strace').map(({ code, advice }) => `${code}: ${advice}`)
    }
    assert.deepEqual(adviceOf({ tookUs: Number.NaN }), ['no-durations: Run strace with -T.'])
    assert.deepEqual(adviceOf({ tookUs: Number.NaN, atUs: Number.NaN }), [
      'no-durations: Run strace with -ttt -T.',
    ])
    const [untimed, slow] = adviceOf({ atUs: Number.NaN })
    assert.equal(untimed, 'no-times: Run strace with -ttt.')
    assert.match(slow ?? '', /^slow-tool/)
    assert.deepEqual(codesOf([...probing(2), ...probing(2)]), ['out-of-order'])
    assert.deepEqual(codesOf([]), ['no-calls'])
  })

  test('report unanswered pings and undecodable datagrams', () => {
    const late: FakeSyscall = { name: 'epoll_wait', atUs: 10, tookUs: 3e6, result: 0 }
    assert.deepEqual(codesOf([sends('ping 1'), late]), ['unanswered-pings'])
    assert.deepEqual(codesOf([...probing(2), sends('?', { atUs: 1e5 })]), ['undecoded'])
    const cut = feed(new SyscallSummary({ decode: decodeWords }), [sends('ping 1'), sends('?')])
    assert.match(syscallWarnings(cut.summary(), 'bpftrace').at(-1)?.advice ?? '', /--tool strace/)
  })
})
