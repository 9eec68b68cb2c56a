/** Traces and summaries in the less common forms of strace and perf trace. */
import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { analyzeFiles } from '../../../../harness/syscalls/files/analyze-files.ts'

const reportOf = async (text) =>
  (await analyzeFiles(['-'], { stdin: Readable.from([Buffer.from(text)]) })).report

const WITH_STACKS = `700 09:00:00.000100 sendto(3, "ping", 4, 0, NULL, 0) = 4 <0.000020>
 > /usr/lib/libc.so.6(sendto+0x17) [0x10a000]
 > /opt/gossipd(probe+0x44) [0x2200]
 > unexpected_backtracing_error [0x1400]
`.repeat(3)

for (const [form, text] of Object.entries({
  'as it is': WITH_STACKS,
  quoted: WITH_STACKS.replace(/^(?=.)/gm, '> '),
  indented: WITH_STACKS.replace(/^(?=.)/gm, '    '),
  'without indents': WITH_STACKS.replace(/^ /gm, ''),
  'with no-break spaces': WITH_STACKS.replaceAll(' ', '\u00a0'),
})) {
  test(`strace -k is read in full, ${form}`, async () => {
    const { calls, lines } = await reportOf(text)
    assert.deepEqual([calls, lines.continuations, lines.unrecognized], [3, 9, 0])
  })
}

test('wake-ups are unknown without durations', async () => {
  const trace = (waited, received) =>
    `epoll_wait(4, [], 16, -1) = 1${waited}\nrecvfrom(3<UDP:[7]>, "ping", 1500, 0, NULL, NULL) = 4${received}\n`
  assert.equal((await reportOf(trace('', ''))).wakeUpsPerDatagram, null)
  assert.equal((await reportOf(trace(' <0.100000>', ' <0.000010>'))).wakeUpsPerDatagram, 1)
})

test('rows of strace -c are read without their heading', async () => {
  const { calls, errors, workS, lines } = await reportOf(
    ' 75.00    0.750000        2500       300        12 futex\n25,00 0,250000 2500 100 sendto\n',
  )
  assert.deepEqual([calls, errors, workS, lines.unrecognized], [400, 12, 1, 0])
})

test('the summary of perf trace is added up over its threads, with or without a column of errors', async () => {
  const { calls, errors, workS, lines, isSummary } = await reportOf(` Summary of events:

 gossipd (700), 1200 events, 66.7%

   syscall            calls  errors  total       min       avg       max       stddev
                                     (msec)    (msec)    (msec)    (msec)        (%)
   --------------- --------  ------ -------- --------- --------- ---------     ------
   epoll_wait           200      0  9000.000     0.002    45.000   100.100      2.00%
   sendto               400      3   500.000     0.010     1.250     2.090      1.50%

 worker (701), 200 events, 33.3%

   sendto               100   500.000     0.010     5.000     9.090      1.50%
`)
  assert.deepEqual([calls, errors, workS, lines.unrecognized, isSummary], [700, 3, 10, 0, true])
})
