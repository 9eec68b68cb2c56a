/** The warning about truncated stacks. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parsePerfScript } from '../../../../../analysis/index.ts'
import { cutStacksWarning } from '../../../../../harness/inspect/profiling/perf/cut-stacks.ts'

const WHOLE = `protocol 7 1.0: 1000000 cpu-clock:\n\t10 work (/bin/x)\n\t11 start_thread (/lib/libc.so.6)\n\n`
const CUT = `protocol 7 2.0: 1000000 cpu-clock:\n\t20 sendto (/lib/libc.so.6)\n\n`

function warningOf(text: string): string | undefined {
  return cutStacksWarning(parsePerfScript(text, { title: 't' }))?.message
}

test("stacks that start at a thread's entry function are complete", () => {
  assert.equal(warningOf(WHOLE.repeat(5)), undefined)
})

test('Go stacks that start in its runtime are complete', () => {
  for (const start of ['runtime.goexit.abi0', 'runtime.mstart']) {
    assert.equal(warningOf(WHOLE.replace('start_thread', start)), undefined)
  }
})

test('the warning gives the share of truncated stacks', () => {
  assert.match(warningOf(WHOLE.repeat(3) + CUT) ?? '', /^25 % of the stacks/)
})

test('a small share of truncated stacks causes no warning', () => {
  assert.equal(warningOf(WHOLE.repeat(99) + CUT), undefined)
})

test('an empty profile causes no warning', () => {
  assert.equal(warningOf(''), undefined)
})
