/** `strace -f` on stderr omits `[pid N]` while there is only one thread. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SyscallSummary } from '../../../../../analysis/syscalls/metrics/summarize.ts'
import { StraceParser } from '../../../../../analysis/syscalls/readers/strace/strace-parser.ts'
import { threadTable } from '../../../../../analysis/syscalls/report/syscall-tables.ts'

function callsByThread(...lines: string[]) {
  const summary = new SyscallSummary()
  const parser = new StraceParser(summary)
  parser.push(Buffer.from(`${lines.join('\n')}\n`))
  const { rows } = threadTable(summary.summary({ outcome: parser.end() }))
  return Object.fromEntries(rows.map(([thread, calls]) => [thread, Number(calls)]))
}

const CALL = 'getppid() = 1'
const of = (tid: number, text = CALL) => `[pid ${tid}] ${text}`

test('lines before and after the other threads belong to the first thread', () => {
  const threads = callsByThread(
    ...[CALL, CALL, 'clone(child_stack=NULL, flags=SIGCHLDstrace: Process 11 attached', ') = 11'],
    ...[of(11), of(10), of(11, '+++ exited with 0 +++'), CALL],
  )
  assert.deepEqual(threads, { 'thread 10': 5, 'thread 11': 1 })
})

test('lines after the parent of a daemon has exited belong to its child', () => {
  const threads = callsByThread(
    ...[CALL, 'strace: Process 11 attached', of(10), of(10, '+++ exited with 0 +++')],
    ...[CALL, CALL, CALL],
  )
  assert.deepEqual(threads, { 'thread 10': 2, 'thread 11': 3 })
})

test('with -p, the first thread is the one that strace announces first', () => {
  const lines = ['strace: Process 10 attached', CALL, 'strace: Process 11 attached', of(11), of(10)]
  assert.deepEqual(callsByThread(...lines), { 'thread 10': 2, 'thread 11': 1 })
})

test('with -q, a resumed call identifies the first thread, and nothing is guessed without one', () => {
  const resumed = ['vfork( <unfinished ...>', of(11), of(10, '<... vfork resumed>) = 11')]
  assert.deepEqual(callsByThread(CALL, ...resumed), { 'thread 10': 2, 'thread 11': 1 })
  assert.deepEqual(callsByThread(CALL, CALL, of(11)), { 'thread without id': 2, 'thread 11': 1 })
})
