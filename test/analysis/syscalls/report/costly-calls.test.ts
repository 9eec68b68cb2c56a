/** Each trace repeats one message's calls 50 times, with times in microseconds, so that every share is known. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SyscallReport } from '../../../../analysis/records/syscall-report.ts'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import { StraceParser } from '../../../../analysis/syscalls/readers/strace/strace-parser.ts'
import { callsByTime } from '../../../../analysis/syscalls/report/call-times.ts'
import { costlyCallTexts } from '../../../../analysis/syscalls/report/costly-calls.ts'
import { decodeWords, feed, waitingBeforeAcks } from '../../../support/fake-syscall.ts'

type Step = readonly [call: string, durationUs: number]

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
  const lines = steps.map(([call, us]) => {
    atUs += us
    return `${(1_700_000_000 + (atUs - us) / 1e6).toFixed(6)} ${call} <${(us / 1e6).toFixed(6)}>\n`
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
    'opening and closing 50 sockets (socket, connect, epoll_ctl, close) takes 75.0 % of the time in system calls',
  ])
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
