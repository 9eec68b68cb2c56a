import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { parseCallgrind } from '../../../../analysis/cost/readers/parse-callgrind.ts'

const DUMP = readFileSync(
  new URL('../../../fixtures/samples/callgrind.out', import.meta.url),
  'utf8',
)
const named = (name, text = DUMP) => parseCallgrind(text).find((one) => one.name === name)

test("Go's own source is not the program's, wherever it is installed", () => {
  const root = '/opt/hostedtoolcache/go/1.26.0/x64/src'
  const entries = {
    'runtime.mallocgc': `${root}/runtime/malloc.go`,
    'sort.Sort': `${root}/sort/sort.go`,
    'main.f': '/w/src/f.go',
  }
  const body = Object.entries(entries).map(([name, file]) => `fl=${file}\nfn=${name}\n7 10\n`)
  const functions = parseCallgrind(`positions: line\nevents: Ir\n${body.join('')}totals: 30\n`)
  assert.deepEqual(
    functions.flatMap(({ lines }) => [...lines.keys()]),
    ['/w/src/f.go'],
  )
})

test('self costs add up to the total, without the costs of calls', () => {
  const costs = parseCallgrind(DUMP).map(({ name, instructions }) => [name, instructions])
  assert.deepEqual(Object.fromEntries(costs), { receive: 155, scan: 995, sendto: 22 })
})

test('a function has its most expensive line, also in an inlined file', () => {
  const places = ['receive', 'scan', 'sendto'].map((name) => [named(name).file, named(name).line])
  assert.deepEqual(places, [
    ['/build/table.h', 7],
    ['/build/member.c', 40],
    ['', 0],
  ])
})

test('a function has its object, system calls and callers', () => {
  const { object, syscalls, callers } = named('sendto')
  assert.deepEqual([object, syscalls, [...callers]], ['/lib/libc.so.6', 2, [['receive', 2]]])
})

test('a Rust function loses the hash of its build', () => {
  const text = DUMP.replace('(1) receive', '(1) foca::apply::h0123456789abcdef.llvm.42')
  assert.equal(named('foca::apply', text).instructions, 155)
})

test('functions without symbols count as one, because their addresses differ between builds', () => {
  const text = DUMP.replace('(1) receive', '(1) 0x00000000000012a0')
    .replace("scan'2", "0x0000000000001b40'2")
    .replace('(4) scan', '(4) 0x0000000000001b40')
  assert.equal(named('code without symbols', text).instructions, 155 + 995)
})

test('a dump that is cut off, or has no instruction counts, is not read', () => {
  assert.equal(parseCallgrind(DUMP.slice(0, 300)), undefined)
  assert.equal(parseCallgrind(DUMP.replace('events: Ir', 'events: Dr')), undefined)
})

test('a function that follows inlined code is in its own file again', () => {
  const dump =
    'events: Ir\nfl=(1) a.go\nfn=(1) first\n10 5\nfi=(2) b.go\n400 1\nfn=(2) second\n128 9\ntotals: 15'
  assert.deepEqual(
    [named('second', dump).file, [...named('first', dump).lines]],
    [
      'a.go',
      [
        ['a.go', [10]],
        ['b.go', [400]],
      ],
    ],
  )
})

test("with symbols, addresses decide a cost's function, and a return is not a call", () => {
  const symbols = (_, address) => ({
    name: address < 0x200 ? 'one' : 'other',
    isEntry: address % 0x100 === 0,
    file: '/a.go',
    line: address % 0x100,
  })
  const lines = [
    '0x104 1 5',
    'cfn=x',
    'calls=2 +252 1',
    '* * 40',
    '+256 * 7',
    'cfn=x',
    'calls=9 0x108 1',
    '* * 99',
  ]
  const dump = ['positions: instr line', 'events: Ir', 'fn=wrong', ...lines, 'totals: 12'].join(
    '\n',
  )
  const functions = parseCallgrind(dump, symbols).map(
    ({ name, instructions, line, callers, inclusive }) => [
      name,
      instructions,
      line,
      [...callers],
      [...inclusive],
    ],
  )
  assert.deepEqual(functions, [
    ['one', 5, 4, [], []],
    ['other', 7, 4, [['one', 2]], [['one', 40]]],
  ])
})
