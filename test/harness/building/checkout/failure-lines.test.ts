import assert from 'node:assert/strict'
import { test } from 'node:test'
import { failureLines, startFailure } from '../../../../harness/building/checkout/failure-lines.ts'

test("npm's reason is kept, and its usage text is not", () => {
  const lines = [
    'code EUSAGE',
    '',
    'Missing: far@1.0.0',
    '',
    'Usage:',
    ...Array(20).fill('[--flag]'),
  ]
  const output = lines.map((line) => `npm error ${line}`).join('\n')
  assert.equal(failureLines(output), 'npm error Missing: far@1.0.0')
})

test("a compiler's first error is kept, and other output keeps its end", () => {
  const filler = 'more\n'.repeat(30)
  for (const error of ['error[E0425]: no x', 'a.c:1:2: error: no x', './a.go:3:1: no x'])
    assert.equal(failureLines(`${filler}${error}\n${filler}`).split('\n')[0], error)
  assert.equal(failureLines(`${filler}last\n`).split('\n').at(-1), 'last')
})

test('a failed start is explained by the exception, the last line, or the exit', () => {
  for (const [output, reason] of [
    ['import os # frozen\nTraceback:\n  File "a.py"\nKeyError: 1\n# cleanup', 'KeyError: 1'],
    ['panic: no seed\n\nmain.main()\n\ta.go:3', 'panic: no seed'],
    ['starting\nno such device\n', 'no such device'],
    ['unknown flag -id\nUsage of ./mine:\n  -bind string\nSee the manual.', 'unknown flag -id'],
    ["Adding directory: '/lib'\nProcessing .pth file: '/lib/a.pth'", 'exited'],
    ['', 'exited'],
  ] as const)
    assert.equal(startFailure('exited\nmore', output), reason)
})
