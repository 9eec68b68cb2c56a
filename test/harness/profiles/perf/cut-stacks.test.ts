/** The warning about truncated stacks. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parsePerfScript } from '../../../../analysis/profiles/readers/perf-script.ts'
import {
  cutStacksWarning,
  kernelNamesWarning,
} from '../../../../harness/profiles/perf/cut-stacks.ts'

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

/** One sample of a Rust program. The functions are outermost first. */
function rustSample(...functions: string[]): string {
  const frames = functions.toReversed().map((name) => `\t10 ${name} (/bin/gossip)\n`)
  return `gossip 7 1.0: 1000000 cpu-clock:\n${frames.join('')}\n`
}

test('stacks that all start in the main loop of a native program lack nothing that matters', () => {
  for (const loop of ['gossip::main', 'gossip::serve', 'tokio::runtime::park::block_on']) {
    const text = rustSample(loop, 'gossip::digest') + rustSample(loop)
    assert.equal(warningOf(text.repeat(10)), undefined, loop)
    assert.match(warningOf(text.repeat(10) + rustSample('gossip::digest')) ?? '', /^5 %/)
  }
})

test('stacks that start in different functions, or in libc, are truncated', () => {
  assert.match(warningOf(rustSample('gossip::a') + rustSample('gossip::b')) ?? '', /^100 %/)
  assert.match(warningOf(CUT) ?? '', /^100 %/)
})

test('a kernel without any names causes a warning', () => {
  const codeOf = (...symbols: string[]): string | undefined => {
    const frames = symbols.map((name) => `\tffffffff813a4413 ${name} ([kernel.kallsyms])\n`)
    const text = WHOLE.replace('\t10', `${frames.join('')}\t10`)
    return kernelNamesWarning(parsePerfScript(text, { title: 't' }))?.code
  }
  assert.deepEqual(
    [codeOf('[unknown]'), codeOf('[unknown]', 'schedule'), codeOf()],
    ['symbols-missing', undefined, undefined],
  )
})
