/** Every statement in the summary of `trace-syscalls`: its definition, a planted truth, and a trace in which it is absent. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { SyscallReport } from '../../../../analysis/records/syscall-report.ts'
import { withCountedCalls } from '../../../../analysis/syscalls/metrics/counted-calls.ts'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import { syscallWarnings } from '../../../../analysis/syscalls/metrics/syscall-warnings.ts'
import { StraceParser } from '../../../../analysis/syscalls/readers/strace/strace-parser.ts'
import { syscallDocument } from '../../../../analysis/syscalls/report/syscall-document.ts'
import { syscallReportInput } from '../../../../analysis/syscalls/report/syscall-report-input.ts'
import {
  decodeWords,
  type FakeSyscall,
  feed,
  probing,
  probingAndAnswering,
  waitingBeforeAcks,
} from '../../../support/fake-syscall.ts'
import { numberIn, saidIn, tableIn, withoutLooks } from '../../../support/in-document.ts'
import { samplePerfStat } from '../../../support/sample-perf-stat.ts'
import { statementsOf } from '../../../support/statements.ts'

const STATEMENTS = {
  'System calls': 'finished calls, and their number divided by the span of the trace',
  'Calls per probe cycle': 'all calls divided by the probe cycles that the member began',
  'Calls per timed request': 'the same, for inferred requests that are not known to be pings',
  'Calls per update': 'all calls divided by the updates that the cluster published',
  'The call CALL takes N of the time in system calls':
    'the largest share of the time without rest; costly-calls.test.ts has the disk and the groups',
  'RTT p50 from system calls': "from the start of a ping's send to the end of its ack's receive",
  'RTT p50, inferred': 'the same for an unknown format, in a process that also answers requests',
  'Receives with EAGAIN': 'receives on sockets that returned EAGAIN, of all receives on sockets',
  'No figures per probe cycle': 'why a process that sends datagrams has no count of cycles',
  'The member waits N in nanosleep between receiving a ping and sending its ack (N of N acks)':
    'the median of the waits that took a quarter of the time to answer; see ack-waits.test.ts',
  'One connect blocked for N, in a trace of N':
    'a wait that is not rest, and outlasts all active time',
  'The system call sendto failed with EPERM in N of N call': 'an error that programs do not expect',
  'A timer wakes the process N times a second with nothing to read or write. To save CPU time, look for a short read timeout, sleep or ticker':
    'rests of the whole process that a timeout ended, and after which no data moved',
  Failed: 'in a table of counts: the calls that returned an error',
  'Time in calls': 'in a table of counts: the sum of its times',
}
/** Each warning, with a trace that has no other. */
const WARNINGS: Readonly<Record<string, readonly string[]>> = {
  'no-calls': [],
  'no-durations': ['10:00:00 getpid() = 1', '10:00:01 getpid() = 1'],
  'slow-tool': ['10:00:00 getpid() = 1 <0.1>'],
}
const COLUMNS =
  /^System calls: (call|calls|per (cycle|second|update)|share|other waits|mean|p50|p90|p99|max|histogram.*|errors|failed|time)$/
const LEGENDS = /^(Time includes waits for the disk|Sorted by number of calls|Times are CPU time)/

function documentOf(report: SyscallReport, updates?: number) {
  const warnings = syscallWarnings(report, 'strace')
  const findings = { title: '', about: '', report, tool: null, cost: null, warnings, facts: [] }
  return syscallDocument({ ...findings, ...(updates && { updates }) })
}

function reportOf(...lines: string[]): SyscallReport {
  const summary = new SyscallSummary({ decode: decodeWords })
  const parser = new StraceParser(summary, {})
  parser.push(Buffer.from(`${lines.join('\n')}\n`))
  return summary.summary({ outcome: parser.end() })
}

const decoded = (calls: FakeSyscall[]) =>
  feed(new SyscallSummary({ decode: decodeWords }), calls).summary()
const undecoded = (calls: FakeSyscall[]) => feed(new SyscallSummary(), calls).summary()

function stated(report: SyscallReport, updates?: number): string[] {
  return statementsOf(documentOf(report, updates))
    .filter((text) => !COLUMNS.test(text) && !LEGENDS.test(text))
    .filter((text) => !Object.hasOwn(WARNINGS, text.replace(/^! /, '')))
    .flatMap((text) => text.replace(/\.$|: .*/, '').split(/\. (?=The call)/))
    .map((text) => text.replace(/^The call \w+/, 'The call CALL'))
}

function warned(report: SyscallReport): string[] {
  return statementsOf(documentOf(report)).flatMap((text) => /^! (.*)/.exec(text)?.[1] ?? [])
}

const PEER = '{sa_family=AF_INET, sin_port=htons(7946), sin_addr=inet_addr("192.0.2.1")}'
const UNTIMED = reportOf('getpid() = 1', 'getpid() = 1')
const counted = (errors: number, seconds: number) =>
  withCountedCalls(reportOf(), [{ name: 'read', calls: 8, errors, seconds }])

type Step = readonly [call: string, durationS: number]

/** Each call begins when the one before it ends. */
function traceOf(...steps: Step[]): SyscallReport {
  let atS = 1_700_000_000.5
  const lines = steps.map(([call, durationS]) => {
    atS += durationS
    return `${(atS - durationS).toFixed(6)} ${call} <${durationS.toFixed(6)}>`
  })
  return reportOf(...lines)
}

const times = (count: number, ...steps: Step[]): Step[] => Array(count).fill(steps).flat()
const leadOf = (report: SyscallReport) => saidIn(documentOf(report)).split('\n')[0] ?? ''
const ONLY_COST = /^The call \w+ takes [\d.]+ % of the time in system calls\.$/
const SEND: Step = [`sendto(3, "ping", 4, 0, ${PEER}, 16) = 4`, 2e-5]
/** One read timeout of 100 ms, with the calls that Go makes for it. */
const IDLE_TICK: Step[] = [
  ['epoll_pwait(4, [], 128, 99, NULL, 0) = 0', 0.0989],
  ['epoll_pwait(4, [], 128, 1, NULL, 0) = 0', 0.001],
  ['write(5, "\\1", 8) = 8', 1e-5],
  ['recvfrom(3, 0x1, 99, 0, NULL, NULL) = -1 EAGAIN (x)', 1e-5],
  ['nanosleep({tv_nsec=20000}, NULL) = 0', 8e-5],
]

test('a call that blocked or failed comes first', () => {
  const lead = (...steps: Step[]) => leadOf(traceOf(...times(90, SEND), ...steps))
  assert.match(
    lead([`connect(4, ${PEER}, 16) = -1 ETIMEDOUT (x)`, 12]),
    /connect \(192\.0\.2\.1:7946\) .* 12\.0 s .* ETIMEDOUT/,
  )
  assert.match(
    lead(...times(50, ['fsync(7) = 0', 0.01])),
    /fsync .* 500 ms .* 50 calls .* 10\.0 ms/,
  )
  assert.match(lead(['write(1<pipe:[9]>, "log", 3) = 3', 2]), /write \(pipe:\[9\]\) .* 2\.00 s/)
  assert.match(lead(...times(10, ['sendto(3) = -1 EPERM (x)', 1e-5])), /EPERM in 10 of 100/)
  assert.match(lead(['accept4(3) = -1 EMFILE (x)', 1e-5]), /accept4 .* EMFILE/)
})

test('rest, expected errors and a wait for a CPU do not', () => {
  const report = traceOf(
    ...times(90, SEND),
    [SEND[0], 0.08],
    ['sendto(3) = -1 ECONNREFUSED (x)', 1e-5],
    ...times(
      5,
      ['accept4(3) = 4', 9],
      ['recvfrom(3) = -1 EAGAIN (x)', 1],
      ['futex(0x1) = -1 ETIMEDOUT (x)', 5],
      ['connect(4) = -1 EINPROGRESS (x)', 1e-4],
      ['openat(AT_FDCWD) = -1 ENOENT (x)', 1e-5],
      ['epoll_ctl(4) = -1 EPERM (x)', 1e-5],
    ),
  )
  assert.match(leadOf(report), ONLY_COST)
})

test('a table of counts names failed connects, unless they merely did not block', () => {
  const connect = { name: 'connect', calls: 300, errors: 280, seconds: 1 }
  const check = { name: 'getsockopt', calls: 280, errors: 0, seconds: 1 }
  assert.match(leadOf(withCountedCalls(reportOf(), [connect])), /connect .* 280 of 300/)
  assert.doesNotMatch(leadOf(withCountedCalls(reportOf(), [connect, check])), /connect/)
})

test('a timer counts once for each tick, and is named only if it far outnumbers the work', () => {
  const withWorkEvery = (ticks: number, ...tick: Step[]) =>
    traceOf(...times(10, ...times(ticks, ...tick), SEND))
  const polling = withWorkEvery(10, ...IDLE_TICK)
  assert.deepEqual(polling.timerWakeUps, { idle: 90, withWork: 10 })
  assert.match(saidIn(documentOf(polling)), /9\.00 times a second .* 1\.00 /)
  assert.deepEqual(withWorkEvery(50, ['nanosleep() = 0', 0.001]).timerWakeUps, {
    idle: 490,
    withWork: 10,
  })
  for (const quiet of [
    traceOf(...times(30, ...times(2, ['poll() = 0', 0.01]), SEND)),
    withWorkEvery(10, ['poll() = 0', 0.2]),
    withWorkEvery(20, ['futex(0x1) = -1 ETIMEDOUT (x)', 0.05]),
    traceOf(...times(99, ['poll() = 0', 0.01])),
  ])
    assert.doesNotMatch(saidIn(documentOf(quiet)), /timer/)
})

test('the summary has these statements and no others', () => {
  const member = decoded(probing(40))
  const all = [
    ...[member, undecoded(probingAndAnswering(40)), undecoded(probing(40))].map((r) => stated(r)),
    stated(decoded(waitingBeforeAcks('nanosleep'))),
    stated(traceOf(['connect(3) = 0', 1])),
    stated(traceOf(['sendto(3) = -1 EPERM (x)', 1e-5])),
    stated(traceOf(...times(30, ...IDLE_TICK))),
    ...[stated(member, 10), stated(UNTIMED), stated(counted(2, 1))],
  ]
  assert.deepEqual(new Set(all.flat()), new Set(Object.keys(STATEMENTS)))
})

for (const [code, lines] of Object.entries(WARNINGS)) {
  test(`a trace gets the warning ${code}, and no other`, () => {
    assert.deepEqual(warned(reportOf(...lines)), [code])
  })
}

test('a trace gets a warning for what it lacks, and a table of counts gets none', () => {
  const timed = (time: string) => `${time} getpid() = 1 <0.1>`
  assert.deepEqual(warned(reportOf('getpid() = 1 <0.1>')), ['no-times', 'slow-tool'])
  assert.deepEqual(warned(reportOf(timed('10:00:00'), '?')), ['unrecognized-lines', 'slow-tool'])
  assert.deepEqual(warned(reportOf(timed('10:00:09'), timed('10:00:00'))), [
    'out-of-order',
    'slow-tool',
  ])
  assert.deepEqual(warned(decoded(probing(40))), ['slow-tool'])
  assert.deepEqual(warned(counted(2, 1)), [])
})

test('a member with 40 cycles of five calls, 10 ms apart, and an RTT of 100 µs', () => {
  const document = documentOf(decoded(probing(40)))
  assert.equal(numberIn(document, 'System calls'), '200 (500 per second)')
  assert.match(numberIn(document, 'Calls per probe cycle'), /^5\.00 \(40 cycles/)
  assert.match(numberIn(document, 'RTT p50 from system calls'), /^100 µs/)
  assert.match(numberIn(document, 'Receives with EAGAIN'), /^50\.0 % \(40 of 80/)
  assert.match(saidIn(document), /^The call \w+ takes 50\.0 % /)
  assert.match(numberIn(documentOf(decoded(probing(40)), 10), 'Calls per update'), /^20\.0 /)
  const { columns, rows } = tableIn(document, 'System calls')
  const sendto = rows.map((row) => row.map(withoutLooks)).find(([name]) => name === 'sendto')
  assert.partialDeepStrictEqual(Object.fromEntries(columns.map((c, i) => [c.name, sendto?.[i]])), {
    calls: '40',
    'per cycle': '1.00',
    time: '800 µs',
    share: '50.0 %',
    'other waits': '',
    mean: '20.0 µs',
    p50: '20.0 µs',
    p99: '–',
    max: '20.0 µs',
    errors: '',
  })
})

test('"per cycle" means all calls everywhere in the report', () => {
  const text = JSON.stringify(documentOf(decoded(probing(40))))
  assert.deepEqual(text.match(/per cycle/g), ['per cycle'])
})

test('a trace without times or sockets has only its count, and three pings have no median', () => {
  assert.deepEqual(stated(UNTIMED), ['System calls'])
  assert.ok(!stated(decoded(probing(3))).includes('RTT p50 from system calls'))
})

test('empty receives are not stated if reads that found nothing may have been on sockets', () => {
  const calls = [
    'recvfrom(3, "x", 9, 0, NULL, NULL) = 1',
    'read(4, 0x7f, 9) = -1 EAGAIN (Try again)',
  ]
  assert.ok(!stated(reportOf(...calls)).includes('Receives with EAGAIN'))
  assert.ok(stated(reportOf('eventfd2(0, 0) = 4', ...calls)).includes('Receives with EAGAIN'))
})

test('a table of counts states failures and time only if it has them', () => {
  assert.equal(numberIn(documentOf(counted(2, 1)), 'Failed'), '2 (25.0 %)')
  assert.equal(numberIn(documentOf(counted(2, 1)), 'Time in calls'), '1.00 s ()')
  assert.deepEqual(stated(counted(0, Number.NaN)), ['System calls'])
})

describe('requests and replies of an unknown format', () => {
  const toPort = (port: number, calls: FakeSyscall[]) =>
    calls.map(({ messages = [], ...call }) => ({
      ...call,
      messages: messages.map((one) => ({ ...one, peer: `${one.peer.slice(-1)}.0.0.1:${port}` })),
    }))

  test('are timed requests in a process that also answers', () => {
    const document = documentOf(undecoded(toPort(7946, probingAndAnswering(40))))
    assert.match(numberIn(document, 'RTT p50, inferred'), /^100 µs/)
    assert.match(numberIn(document, 'Calls per timed request'), /^7\.00 \(40 cycles/)
  })

  test('are none in a client, or on the port of DNS or NTP', () => {
    const services = [53, 123].map((port) => toPort(port, probingAndAnswering(40)))
    for (const calls of [probing(40), ...services]) {
      const { inferred, callsPerCycle } = undecoded(calls)
      assert.deepEqual([inferred, callsPerCycle], [null, null])
    }
  })
})

describe('a descriptor', () => {
  const recv = (from = 'NULL') => `recvfrom(3, "x", 9, 0, ${from}, NULL) = 1`
  const read = 'read(3, "x", 9) = 1'
  const udp = 'socket(AF_INET6, SOCK_DGRAM|SOCK_CLOEXEC, IPPROTO_IP) = 3'
  for (const [name, lines, receives, datagrams] of [
    ['of unknown kind', [read], 0, 0],
    ['of a file', ['openat(AT_FDCWD, "a", O_RDONLY) = 3', read], 0, 0],
    ['described as a pipe', ['read(3<pipe:[7]>, "x", 9) = 1'], 0, 0],
    ['of a socket of unknown type', [recv()], 1, null],
    ['of unknown type beside a UDP socket', [recv(PEER), 'recv(4, "x", 9, 0) = 1'], 2, null],
    ['that connects slowly', ['connect(3, 0x7f, 16) = -1 EINPROGRESS (Later)', read], 1, 0],
    ['that became a pipe', [udp, 'pipe2([3, 4], O_NONBLOCK) = 0', read], 0, 0],
    ['at the other end of a pipe', [udp, 'pipe([2<pipe:[7]>, 3<pipe:[7]>]) = 0', read], 0, 0],
    ['of a socket pair', [udp, 'socketpair(AF_UNIX, SOCK_DGRAM, 0, [3, 4]) = 0', read], 1, 0],
    ['that fcntl copied', [udp, 'fcntl(3, F_DUPFD_CLOEXEC, 0) = 8', 'read(8, "x", 9) = 1'], 1, 1],
    ['whose flags were read', [udp, 'fcntl(3, F_GETFD) = 1', 'read(1, "x", 9) = 1'], 0, 0],
    ['created for TCP', ['socket(AF_INET, SOCK_STREAM, 0) = 3', recv(), read], 2, 0],
    ['that was accepted', ['accept4(5, NULL, NULL, 0) = 3', read], 1, 0],
    ['created for netlink', ['socket(AF_NETLINK, SOCK_DGRAM, 0) = 3', recv()], 1, 0],
    ['described as a Unix socket', ['read(3<UNIX:[7]>, "x", 9) = 1'], 1, 0],
    ['created for ping', ['socket(AF_INET, SOCK_DGRAM, IPPROTO_ICMP) = 3', recv(PEER)], 1, 0],
    ['created for UDP', [udp, recv(), read], 2, 2],
    ['that was copied', [udp, 'dup2(3, 8) = 8', 'read(8, "x", 9) = 1'], 1, 1],
    ['that was closed', [udp, read, 'close(3) = 0', read], 1, 1],
    ['with an IP address', [recv(PEER), recv()], 2, 2],
    ['that is a file in another process', ['open("a", O_RDONLY) = 3', recv(PEER), read], 1, 1],
  ] as const) {
    test(`${name} has ${receives} receives and ${datagrams} datagrams`, () => {
      const report = reportOf(...lines)
      assert.deepEqual([report.receives.calls, report.received.datagrams], [receives, datagrams])
    })
  }

  test('of unknown type leaves every count of datagrams null, and keeps calls and bytes', () => {
    const lines = [recv(), 'sendto(3, "xy", 2, 0, NULL, 0) = 2', 'write(4, "x", 1) = 1']
    const { sent, descriptors, threads, wakeUpsPerDatagram } = reportOf(...lines)
    assert.deepEqual(sent, { calls: 1, datagrams: null, bytes: 2 })
    assert.deepEqual(
      [...descriptors.map((one) => one.sent.datagrams), threads[0]?.datagramsReceived],
      [null, null, null],
    )
    assert.equal(wakeUpsPerDatagram, null)
  })
})

test("older straces' pread and pwrite count for their descriptor", () => {
  const [row] = reportOf('pread(3, "xy", 2, 0) = 2', 'pwrite(3, "x", 1, 0) = 1').descriptors
  assert.deepEqual([row?.calls, row?.received.bytes, row?.sent.bytes], [2, 2, 1])
})

describe('times of day', () => {
  const at = (...times: string[]) => reportOf(...times.map((time) => `${time} getpid() = 1`))

  test('go on over a night without calls', () => {
    const { spanS, inOrder } = at('17:00:00', '18:00:00', '09:00:00')
    assert.deepEqual([spanS, inOrder], [16 * 3600, true])
  })

  test('gain no day from a late line, or from files that were concatenated', () => {
    assert.equal(at('23:59:59', '00:00:00', '23:59:59', '00:00:01').spanS, 2)
    assert.equal(at('10:00:00', '12:00:00', '10:00:05', '12:00:00').spanS, 7200)
    assert.equal(at('12:00:00', '13:00:00', '10:00:00', '11:00:00').spanS, 3 * 3600)
  })

  test('in whole seconds give no rate for a short trace', () => {
    assert.equal(at('10:00:00', '10:00:00', '10:00:01').callsPerSecond, null)
    assert.equal(at('10:00:00', '10:00:00', '10:00:30').callsPerSecond, 0.1)
  })
})

test('a resumed call without a duration is in order', () => {
  const { inOrder } = reportOf(
    '410 09:00:00.000100 futex(0x1, FUTEX_WAIT_PRIVATE, 0, NULL <unfinished ...>',
    '411 09:00:00.500000 getpid() = 410',
    '410 09:00:00.600000 <... futex resumed>) = 0',
  )
  assert.equal(inOrder, true)
})

test('a filter is mentioned only if it left calls out', () => {
  const isMentioned = (filter) => {
    const tool = { name: 'strace', options: [`--filter ${filter}`] }
    return saidIn(
      syscallDocument(syscallReportInput({ ...samplePerfStat(), tool, syscalls: UNTIMED })),
    ).includes('were traced')
  }
  assert.deepEqual(['network', 'sendto', 'all'].map(isMentioned), [true, true, false])
})
