/** Each trace repeats one message's calls 50 times, with times in microseconds, so that every share is known. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SyscallReport } from '../../../../analysis/records/syscall-report.ts'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import { StraceParser } from '../../../../analysis/syscalls/readers/strace/strace-parser.ts'
import { callProblems } from '../../../../analysis/syscalls/report/call-problems.ts'
import { callsByTime } from '../../../../analysis/syscalls/report/call-times.ts'
import { costlyCallTexts } from '../../../../analysis/syscalls/report/costly-calls.ts'
import { decodeWords, feed, waitingBeforeAcks } from '../../../support/fake-syscall.ts'

type Step = readonly [call: string, durationUs: number, tid?: number]

const times = (count: number, ...steps: Step[]): Step[] => Array(count).fill(steps).flat()
const send = (us: number): Step => ['sendto(3, "x", 1, 0, NULL, 0) = 1', us]
const REST: Step = ['epoll_wait(4, [], 1, 1000) = 1', 900_000]
const MAPPING: Step[] = [
  ['mmap(NULL, 262144) = 0x7f0000000000', 10],
  ['mremap(0x7f0000000000, 262144, 4096) = 0x7f0000000000', 20],
  ['munmap(0x7f0000000000, 4096) = 0', 30],
]
const SOCKET: Step[] = [
  ['socket(AF_INET, SOCK_DGRAM, 0) = 5', 10],
  ['connect(5) = 0', 6],
  ['epoll_ctl(4) = 0', 2],
  ['epoll_ctl(4) = 0', 2],
  ['close(5) = 0', 10],
]

function traceOf(...steps: Step[]): SyscallReport {
  let atUs = 500_000
  const lines = steps.map(([call, us, tid = 1]) => {
    atUs += us
    return `${tid} ${(1_700_000_000 + (atUs - us) / 1e6).toFixed(6)} ${call} <${(us / 1e6).toFixed(6)}>\n`
  })
  const summary = new SyscallSummary()
  const parser = new StraceParser(summary, {})
  parser.push(Buffer.from(lines.join('')))
  return summary.summary({ outcome: parser.end() })
}

const said = (...steps: Step[]): string[] => costlyCallTexts(traceOf(...steps)).filter(Boolean)

test('a wait for the disk leads, and rest counts for nothing', () => {
  const steps = times(50, REST, ['lseek(7) = 0', 60], ['fsync(7) = 0', 1900], send(40))
  assert.deepEqual(said(...steps), [
    'waiting for the disk in fsync takes 95.0 % of the time in system calls',
  ])
  assert.deepEqual(
    callsByTime(traceOf(...steps)).map(({ name, timeS }) => [name, Math.round(1000 * timeS)]),
    [
      ['fsync', 95],
      ['lseek', 3],
      ['sendto', 2],
      ['epoll_wait', 0],
    ],
  )
})

test('a sleep counts only before an ack, and one send without a CPU not at all', () => {
  const delayed = feed(new SyscallSummary({ decode: decodeWords }), waitingBeforeAcks('nanosleep'))
  const [first] = callsByTime(delayed.summary())
  assert.deepEqual([first.name, Math.round(1000 * first.timeS)], ['nanosleep', 80])
  assert.deepEqual(
    said(...times(50, ['nanosleep() = 0', 2000], ['getpid() = 1', 30]), send(50_000)),
    ['the call getpid takes 100 % of the time in system calls'],
  )
})

test('a mapping for each message leads, although each of its calls is smaller than the send', () => {
  assert.deepEqual(said(...times(50, ...MAPPING, send(40))), [
    'mapping and unmapping a buffer for each message (mmap, mremap, munmap) takes 60.0 % of the time in system calls',
    'to avoid that, reuse one buffer, or make it smaller than 128 KiB',
  ])
})

test('a socket for each message is named after a larger call, without the closing of files', () => {
  const file: Step[] = [
    ['openat(AT_FDCWD, "a", O_RDONLY) = 5', 10],
    ['close(5) = 0', 10],
  ]
  assert.deepEqual(said(...times(50, ...SOCKET, send(50), ...file)), [
    'the call sendto takes 50.0 % of the time in system calls',
    'opening and closing a socket for each message (socket, connect, epoll_ctl, close) takes 30.0 %',
    'to avoid that, keep one socket open',
  ])
})

test('sockets that do not follow the messages are counted, and get no remedy', () => {
  assert.deepEqual(said(...times(50, ...SOCKET), ...times(10, send(50))), [
    'opening and closing 50 sockets before the first message (socket, connect, epoll_ctl, close) takes 75.0 % of the time in system calls',
  ])
})

const FILE: Step[] = [
  ['openat(AT_FDCWD, "a", O_RDONLY) = 5', 100],
  ['close(5) = 0', 100],
]
const receive: Step = ['recvfrom(3, "x", 1, 0, NULL, NULL) = 1', 10]
const EXCHANGE = [REST, receive, send(10)]
const on = (tid: number, ...steps: Step[]): Step[] => steps.map(([call, us]) => [call, us, tid])
const causeOf = (...steps: Step[]) =>
  traceOf(...steps).setUps?.map(({ resource, count, cause }) => [resource, count, cause])

test('as many files as messages are for each message only with a link in time and thread', () => {
  const loads: Step = ['execve("/bin/handler", [], 0) = 0', 10]
  const traces = {
    beforeAck: times(50, REST, receive, ...FILE, send(10)),
    afterAck: times(50, ...EXCHANGE, ...FILE),
    afterImports: [...times(300, ...FILE), ...times(50, ...EXCHANGE, ...FILE)],
    onWorker: times(50, REST, receive, ...on(2, REST, ...FILE, send(10))),
    imports: [...times(50, ...FILE), ...times(50, ...EXCHANGE)],
    firstRequest: [receive, ...times(50, ...FILE), ...times(50, ...EXCHANGE)],
    otherThread: times(50, REST, receive, ...on(2, ...FILE), send(10)),
    timer: times(50, ...EXCHANGE, REST, ...FILE),
    everyOther: times(50, ...EXCHANGE, ...EXCHANGE, ...FILE),
    childsStart: times(50, REST, receive, ...on(2, loads, ...FILE, send(10))),
    hosts: times(50, ...EXCHANGE, ['openat(AT_FDCWD, "/etc/hosts", O_RDONLY) = 5', 9], FILE[1]),
  }
  const causes = Object.entries(traces).map(([name, steps]) => [
    name,
    causeOf(...steps)[0].slice(1),
  ])
  assert.deepEqual(Object.fromEntries(causes), {
    beforeAck: [50, 'messages'],
    afterAck: [50, 'messages'],
    afterImports: [50, 'messages'],
    onWorker: [50, 'messages'],
    imports: [50, 'start-up'],
    firstRequest: [50, undefined],
    otherThread: [50, 'other-thread'],
    timer: [50, undefined],
    everyOther: [50, undefined],
    childsStart: [50, undefined],
    hosts: [50, 'resolver'],
  })
  assert.deepEqual(said(...traces.otherThread), [
    'opening and closing 50 files on thread 2, apart from any message (openat, close) takes 90.9 % of the time in system calls',
  ])
})

test('a connection is for each message if it carries one, on whichever thread', () => {
  const read: Step = ['read(5, "x", 1) = 1', 10]
  const request = on(2, REST, read, read, ['write(5, "x", 1) = 1', 10])
  const connections = (requests: number) =>
    times(20, ['accept4(3, NULL, NULL, 0) = 5', 10], ...times(requests, ...request), FILE[1])
  assert.deepEqual(causeOf(...connections(1)), [['connection', 20, 'messages']])
  assert.deepEqual(causeOf(...connections(3)), [['connection', 20, 'other-thread']])
})

test('the flags of clone tell a thread from a process', () => {
  const started = (flags: string) =>
    said(
      ...Array.from({ length: 20 }, (_, index): Step[] => [
        receive,
        [`clone(${flags}) = ${index + 2}`, 900],
        ...on(index + 2, ['set_robust_list(0x7f00, 24) = 0', 10], send(10)),
      ]).flat(),
    )[0].split(' (')[0]
  assert.deepEqual(
    ['flags=CLONE_VM|CLONE_THREAD', 'flags=0x3d0f00', 'flags=CLONE_CHILD_SETTID|SIGCHLD', ''].map(
      started,
    ),
    ['thread', 'thread', 'process', 'thread or process'].map(
      (noun) => `starting a ${noun} for each message`,
    ),
  )
})

test('a record without causes says nothing about messages', () => {
  const { setUps: _, ...older } = traceOf(...times(50, ...MAPPING, send(40)))
  assert.match(costlyCallTexts(older).join(''), /^mapping and unmapping 50 buffers .* calls$/)
})

test('a route that a resolver lacks is no failure, but one that a message lacks is', () => {
  const connect = (result: string): Step[] => [
    SOCKET[0],
    [`connect(5, {sa_family=AF_INET, sin_port=htons(9000)}, 16) = ${result}`, 10],
  ]
  const fails = [...connect('-1 ENETUNREACH (Network is unreachable)'), FILE[1]]
  const sorted = times(20, REST, ...fails, ...connect('0'), FILE[1], send(10))
  assert.deepEqual(callProblems(traceOf(...sorted)), [])
  assert.deepEqual(causeOf(...sorted), [['socket', 40, 'resolver']])
  const lost = times(20, REST, ...fails, ...connect('0'), ['write(5, "x", 1) = 1', 10], FILE[1])
  assert.deepEqual(
    callProblems(traceOf(...lost)).map(({ name }) => name),
    ['connect'],
  )
})

test('no group is named for a few, for mappings that stay, for failed opens or for little time', () => {
  for (const steps of [
    times(5, ...MAPPING, send(40)),
    times(50, MAPPING[0], send(40)),
    times(50, ['openat(AT_FDCWD) = -1 ENOENT (x)', 30], ['close(5) = 0', 30], send(40)),
    times(50, ...SOCKET, send(900)),
  ])
    assert.match(
      said(...steps).join(),
      /^the call sendto takes [\d.]+ % of the time in system calls$/,
    )
})
