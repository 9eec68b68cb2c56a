import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isCrash, lastLinesIn } from '../../../analysis/readers/crash-report.ts'

const LOG = ['listening', 'joined 10.0.0.2', 'joined 10.0.0.3']
const frames = (count, frame) => Array.from({ length: count }, () => frame).flat()

const REPORTS = {
  Go: [
    ['panic: runtime error: integer divide by zero', '', 'goroutine 7 [running]:'],
    frames(60, ['main.(*List).next(0xc000010000)', '\t/src/list.go:42 +0x1d']),
  ],
  Rust: [
    ["thread 'main' panicked at src/main.rs:9:5:", 'attempt to divide by zero'],
    ['note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace'],
  ],
  Java: [
    ['Exception in thread "main" java.lang.ArithmeticException: / by zero'],
    frames(40, '\tat Member.probe(Member.java:12)'),
  ],
  Node: [['TypeError: peer is undefined'], frames(9, '    at probe (member.js:3:9)')],
  C: [["member: member.c:31: next: Assertion `count > 0' failed."], []],
}

for (const [language, [head, stack]] of Object.entries(REPORTS)) {
  test(`a crash report of ${language} is quoted from its first line`, () => {
    const lines = lastLinesIn([...LOG, ...head, ...stack].join('\n'))
    assert.equal(lines[0], head[0])
    assert.ok(lines.length <= 5)
  })
}

test('a Python traceback is quoted from its innermost frame', () => {
  const traceback = [
    'Traceback (most recent call last):',
    '  File "member.py", line 40, in <module>',
    '    main()',
    '  File "member.py", line 12, in main',
    '    turn % len(peers)',
    '    ~~~~~^~~~~~~~~~~~',
    'ZeroDivisionError: integer modulo by zero',
  ]
  assert.deepEqual(lastLinesIn([...LOG, ...traceback, ''].join('\r\n')), [
    'File "member.py", line 12, in main',
    'turn % len(peers)',
    'ZeroDivisionError: integer modulo by zero',
  ])
})

test('an error that the program survived is not its cause of death', () => {
  const later = Array.from({ length: 30 }, (_, index) => `probe ${index} acknowledged`)
  const output = ['Error: connection refused', '    at join (member.js:1:1)', ...later]
  assert.deepEqual(lastLinesIn(output.join('\n')), later.slice(-5))
})

test('secrets and control characters are removed', () => {
  const [line] = lastLinesIn('panic: bad config token=s3cr3tV4lue99\u0007 here')
  assert.equal(line, 'panic: bad config token=[redacted] here')
  assert.deepEqual(lastLinesIn('\n \n'), [])
})

test('a process that was told to stop crashed only if it panicked or got a fatal signal', () => {
  const crashed = (code, signal, ...lastLines) => isCrash({ code, signal, lastLines })
  assert.deepEqual(
    [
      crashed(null, 'SIGABRT'),
      crashed(2, null, 'panic: closed channel'),
      crashed(101, null, "thread 'main' panicked at a.rs:1:1:"),
    ],
    [true, true, true],
  )
  assert.deepEqual(
    [
      crashed(null, 'SIGKILL'),
      crashed(143, null),
      crashed(1, null, 'KeyboardInterrupt'),
      crashed(0, null, 'panic: recovered'),
    ],
    [false, false, false, false],
  )
})
