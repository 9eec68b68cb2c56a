import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PerfTraceParser } from '../../../../analysis/syscalls/readers/perf-trace/perf-trace-parser.ts'
import { PerfTraceLines } from '../../../../harness/syscalls/tracers/perf-trace-lines.ts'
import { namesOfCalls } from '../../../../harness/syscalls/tracers/syscall-names.ts'
import { CollectedCalls } from '../../../support/collected-calls.ts'

/** As perf 6.12 prints it. */
const SCRIPT = `
        protocol    2888 56336.318552015:  raw_syscalls:sys_exit: NR 441 = 1
        protocol    2888 56336.318609723: raw_syscalls:sys_enter: NR 44 (1f, 7fb6442f0350, f, 40, 7fb6443255c0, 10)
        protocol    2888 56336.318648225:  raw_syscalls:sys_exit: NR 44 = 15
        protocol    2888 56336.318672391: raw_syscalls:sys_enter: NR 299 (1f, 7fb6442eaf10, 20, 40, 0, 0)
        protocol    2888 56336.318681237:  raw_syscalls:sys_exit: NR 299 = -11
     tmux: server    2889 56336.319000000: PERF_RECORD_LOST lost 3
     tmux: server    2889 56336.319072391: raw_syscalls:sys_enter: NR 441 (1a, 7fb64410a880, 40, 7fb6442ec790, 0, 8)
`

test('the output of perf script is converted to the format of perf trace', () => {
  const spelling = new PerfTraceLines(namesOfCalls('x64'))
  const pieces = SCRIPT.match(/[\s\S]{1,100}/g) ?? []
  const spelt = pieces.map((piece) => spelling.push(piece)).join('') + spelling.end()
  assert.equal(
    spelt.split('\n')[1],
    '56336318.609723 (0.038502 ms): protocol/2888 sendto(fd: 31, 7fb6442f0350, f, 40, 7fb6443255c0, 10) = 15',
  )
  const sink = new CollectedCalls()
  const parser = new PerfTraceParser(sink)
  parser.push(Buffer.from(spelt))
  const { counts, lost, unfinished } = parser.end()
  assert.deepEqual([counts.unrecognized, lost, unfinished], [0, 3, 1])
  assert.deepEqual(
    sink.calls.map(({ name, tid, result, errno }) => [name, tid, result, errno]),
    [
      ['epoll_pwait2', 2888, 1, ''],
      ['sendto', 2888, 15, ''],
      ['recvmmsg', 2888, -1, 'EAGAIN'],
    ],
  )
  assert.deepEqual(
    [sink.calls[1]?.startNs, sink.calls[1]?.durationNs],
    [56_336_318_609_723, 38_502],
  )
})

test('rt_sigreturn keeps its name although it ends without a number', () => {
  const spelt = new PerfTraceLines(namesOfCalls('x64')).push(`
      member 7 1.000001000: raw_syscalls:sys_enter: NR 15 (0, 0, 0, 0, 0, 0)
      member 7 1.000003000:  raw_syscalls:sys_exit: NR -1 = 0
`)
  assert.equal(spelt, '1000.001000 (0.002000 ms): member/7 rt_sigreturn(0, 0, 0, 0, 0, 0) = 0\n')
})
