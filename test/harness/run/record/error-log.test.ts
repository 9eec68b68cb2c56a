import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import {
  errorLinesOf,
  loggedErrors,
} from '../../../../analysis/judgement/failures/reported-failures.ts'
import { isSameLogMessage } from '../../../../analysis/judgement/signatures/varying-names.ts'
import { sustainedGrowth } from '../../../../analysis/metrics/resource-growth.ts'
import { LogBudget } from '../../../../harness/cluster/members/log-budget.ts'
import { ErrorLog } from '../../../../harness/run/record/error-log.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'

function errorsIn(lines, source) {
  const log = new ErrorLog()
  for (const [index, line] of lines.entries()) log.take([`m${index % 2}`], line, source)
  return log.recorded()
}

/** A different word without digits for each number. */
const word = (number) => String(number).replace(/\d/g, (digit) => 'ghijklmnop'[digit])

test('repetitions of an error share a signature, whatever their time, numbers and addresses', () => {
  const errors = errorsIn(
    [
      '2026/01/02 03:04:05 [ERR] memberlist: Failed to send ping to 10.77.0.2:9000 (seq 7)',
      '2026/01/02 03:04:06 [WARN] memberlist: Refuting a suspect message (from: member-2)',
      '[ERR] memberlist: Failed to send ping to 10.77.0.13:9000 (seq 812)',
    ],
    'stderr',
  )
  assert.deepEqual(
    errors.map(({ level, count, members }) => [level, count, members]),
    [
      ['error', 2, ['m0']],
      ['warn', 1, ['m1']],
    ],
  )
})

for (const [line, stdout, stderr] of [
  ['level=error msg="sync failed" err="i/o timeout"', 'error', 'error'],
  ['{"level":"warn","msg":"queue is full"}', 'warn', 'warn'],
  ['  WARN foca: queue is full', 'warn', 'warn'],
  ['I20260102 03:04:05.123456 1234 probe.cc:12] probe failed', undefined, undefined],
  ['E20260102 03:04:05.123456 1234 probe.cc:12] table is full', 'error', 'error'],
  ['[I 260102 03:04:05 member:41] probe failed', undefined, undefined],
  ['[E 260102 03:04:05 member:41] table is full', 'error', 'error'],
  ['info(swim): probe failed', undefined, undefined],
  ['warning(swim): queue is full', 'warn', 'warn'],
  ['DBUG[01-02|03:04:05] probe failed peer=a', undefined, undefined],
  ['t=2026-01-02T03:04:05+0000 lvl=dbug msg="probe failed"', undefined, undefined],
  ['swim - INFO - probe failed', undefined, undefined],
  ['swim | WARNING | queue is full', 'warn', 'warn'],
  ['sendto: Network is unreachable', undefined, 'error'],
  ['ValueError: unpack requires a buffer', undefined, 'error'],
  ['listening on 10.0.0.1:9000', undefined, 'unknown'],
  ['SWIM failure detector started', undefined, 'unknown'],
  ['listening, error=<nil>', undefined, 'unknown'],
  ['config {"onError":"log","error":null}', undefined, 'unknown'],
  ['sent=4 failed=0, 0 errors', undefined, 'unknown'],
  ['[DEBUG] memberlist: Failed UDP ping: member-2 (timeout reached)', undefined, undefined],
  ['\tat io.cluster.Error.run(Error.java:12)', undefined, undefined],
]) {
  test(`the level of ${JSON.stringify(line)}`, () => {
    const levels = ['stdout', 'stderr'].map((source) => errorsIn([line], source)[0]?.level)
    assert.deepEqual(levels, [stdout, stderr])
  })
}

test('a line that is only worded like an error is mentioned, but is no failure', () => {
  const errors = errorsIn(['probe ok, failed peers: none', '[ERR] probe failed'], 'stderr')
  const record = { ...FLAWLESS, errors }
  assert.deepEqual(
    loggedErrors(record).map(({ example }) => example),
    ['[ERR] probe failed'],
  )
  assert.equal(errorLinesOf(record).lines, 2)
})

test('secrets reach neither the example nor the signature', () => {
  const errors = errorsIn(['[ERROR] login failed: password=correctHorse'], 'stderr')
  assert.equal(errors.length, 1)
  assert.doesNotMatch(JSON.stringify(errors), /correctHorse/)
})

test('the table is bounded, counts what it leaves out, and keeps room for errors', () => {
  const log = new ErrorLog()
  for (let index = 0; index < 200; index++) log.take(['m'], word(index), 'stderr')
  log.take(['m'], 'cannot decode', 'stderr')
  assert.deepEqual([log.recorded().length, log.cut], [51, 150])
})

const LOGGERS = readFileSync(new URL('../../../fixtures/member-logs.txt', import.meta.url), 'utf8')
for (const block of LOGGERS.split(/^>>> /m).slice(1)) {
  const [logger, ...lines] = block.split('\n')
  test(`the real output of ${logger} has one warning and two errors, and its info line is neither`, () => {
    for (const source of ['stdout', 'stderr']) {
      const counted = errorsIn(lines, source).filter(({ level }) => level !== 'unknown')
      const found = counted.map(({ level, signature }) => [
        level,
        /relays|nearly|checksum|future/.exec(signature)?.[0],
      ])
      assert.deepEqual(
        found,
        [
          ['warn', 'nearly'],
          ['error', 'checksum'],
          ['error', 'future'],
        ],
        source,
      )
    }
  })
}

test('a level is not taken from the middle of a sentence, from a component, or from a line of the same shape', () => {
  const levels = (...lines) => errorsIn(lines, 'stderr').map(({ level, count }) => [level, count])
  assert.deepEqual(levels('sending INFO failed'), [['error', 1]])
  assert.deepEqual(levels('config: cannot read the file'), [['error', 1]])
  assert.deepEqual(levels('12:00:01 - gossip - INFO - peer answered ERROR'), [])
  assert.deepEqual(levels('{"level":30,"msg":"no ack"}', '{"level":50,"msg":"no ack"}'), [
    ['error', 1],
  ])
  assert.deepEqual(levels('no ack', 'ERROR no ack'), [['error', 2]])
})

test("a header's time of day and thread do not split a message", () => {
  const [error, ...others] = errorsIn(
    ['11:59AM ERR no ack', '12:00:01.000 [main] ERROR no ack'],
    'stdout',
  )
  assert.deepEqual([error.signature, error.count, others], ['no ack', 2, []])
})

for (const [kind, lineFor, signature] of [
  ['one name', (n) => `cannot reach ${word(n)}`, 'cannot reach <name>'],
  [
    'two names',
    (n) => `cannot reach ${word(n)} through ${word(n + 500)}`,
    'cannot reach <name> through <name>',
  ],
  ['a field', (n) => `cannot reach it peer=${word(n)}`, 'cannot reach it peer=#'],
]) {
  test(`a message that varies in ${kind} has one signature, and hides no other`, () => {
    const many = Array.from({ length: 300 }, (_, index) => lineFor(index))
    const errors = errorsIn(['cannot decode packet', ...many, 'cannot send packet'], 'stderr')
    assert.deepEqual(
      errors.map((one) => [one.signature, one.count]),
      [
        [signature, 300],
        ['cannot decode packet', 1],
        ['cannot send packet', 1],
      ],
    )
    const [rare] = errorsIn([lineFor(999)], 'stderr')
    assert.deepEqual(
      errors.map((one) => isSameLogMessage(one.signature, rare.signature)),
      [true, false, false],
    )
  })
}

test('a few errors that differ in one word stay apart', () => {
  const lines = ['timeout', 'EOF', 'corrupt', 'refused', 'overflow'].map(
    (why) => `sync failed: ${why}`,
  )
  assert.equal(errorsIn(lines, 'stderr').length, 5)
})

test('a message that ends in free text gives way to another error', () => {
  const log = new ErrorLog()
  for (let index = 1; index <= 80; index++)
    log.take(['m'], `cannot parse payload ${`${word(index)} `.repeat(index)}`, 'stderr')
  log.take(['m'], 'invalid checksum', 'stderr')
  const errors = log.recorded()
  assert.ok(errors.some(({ signature }) => signature === 'invalid checksum'))
  assert.deepEqual(
    [errors.length, errors.reduce((sum, { count }) => sum + count, log.cut)],
    [50, 81],
  )
})

test('a flood is cut, a rare line within it is kept, and the budget recovers', () => {
  const budget = new LogBudget()
  const kept = Array.from({ length: 50_000 }, (_, index) => budget.admit(`bad packet ${index}`, 0))
  assert.equal(budget.cut, 50_000 - 16_385)
  assert.equal(kept.filter(Boolean).length, 16_385)
  assert.equal(budget.admit('out of descriptors', 0), 'out of descriptors')
  assert.equal(budget.admit('x'.repeat(1e6), 1000).length, 8192)
})

test('a line about each of 20,000 scripted peers is no flood', () => {
  const budget = new LogBudget(20_000)
  for (let index = 0; index < 20_000; index++) budget.admit(`join ${index}`.padEnd(150), 0)
  assert.equal(budget.cut, 0)
})

test('only growth that lasts is a leak', () => {
  const growth = (values) => sustainedGrowth(values.map((value, atS) => ({ atS, value })))
  assert.equal(growth([4, 9, 14, 19, 24, 29, 34]), 5)
  assert.equal(growth([4, 4, 4, 9, 9, 9, 9]), 0)
  assert.equal(growth([4, 7, 4, 8, 9, 4]), 0)
  assert.equal(growth([4, 9]), null)
  assert.equal(growth([4, Number.NaN, 9]), null)
})
