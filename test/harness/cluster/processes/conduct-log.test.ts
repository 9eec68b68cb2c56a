import assert from 'node:assert/strict'
import { test } from 'node:test'
import { VIOLATION_CODE } from '../../../../agent/contract.ts'
import { adapterFailures, ConductLog } from '../../../../harness/cluster/processes/conduct-log.ts'
import { RACE_CODE } from '../../../../harness/cluster/processes/race-reader.ts'
import { THREAD_CRASH } from '../../../support/flawed-runs.ts'

const secondsAt = (atNs) => atNs / 1e9
const survived = (message, more = {}) => ({
  report: { ...THREAD_CRASH.report, message },
  lines: [],
  atNs: 2e9,
  count: 1,
  isOnStop: false,
  logLines: new Map(),
  ...more,
})

test('an orderly end leaves nothing, and an exit or a crash on stop is kept in its order', () => {
  const log = new ConductLog()
  assert.deepEqual([log.takeEnd({ addresses: ['a'] }), log.recorded(secondsAt)], [undefined, {}])
  const exits = [{ code: 2 }, { code: 3, isOnStop: true }]
  const taken = [log.takeEnd({ unexpectedExit: exits[0] }), log.takeEnd({ crashOnStop: exits[1] })]
  assert.deepEqual([taken, log.recorded(secondsAt)], [exits, { exits }])
})

test('every report that a process survived is kept, whether or not it then exits', () => {
  const log = new ConductLog()
  log.takeEnd({ addresses: ['a'], crashes: { survived: [survived('first'), survived('second')] } })
  log.takeEnd({ addresses: ['b'], crashes: { survived: [survived('third')] }, unexpectedExit: {} })
  assert.deepEqual(
    log
      .recorded(secondsAt)
      .crashes.map(({ report, members, atS }) => [report.message, ...members, atS]),
    [
      ['first', 'a', 2],
      ['second', 'a', 2],
      ['third', 'b', 2],
    ],
  )
})

test('a crash belongs to the stop only if it did so in every process', () => {
  const isOnStopAfter = (...flags) => {
    const log = new ConductLog()
    for (const isOnStop of flags)
      log.takeEnd({ addresses: ['a'], crashes: { survived: [survived('boom', { isOnStop })] } })
    return log.recorded(secondsAt).crashes[0].isOnStop
  }
  assert.deepEqual(
    [isOnStopAfter(true, true), isOnStopAfter(true, false), isOnStopAfter(false, true)],
    [true, undefined, undefined],
  )
})

test('violations and races are grouped by signature, and an ordinary error is no misconduct', () => {
  const log = new ConductLog()
  const errors = [
    ['join-failed', 'no seed'],
    [VIOLATION_CODE, 'lost key 7\n\nafter Leave'],
    [VIOLATION_CODE, 'lost key 8\n\nafter Join'],
    [VIOLATION_CODE, ''],
    [RACE_CODE, 'two writes'],
  ]
  const taken = errors.map(([code, message]) =>
    log.takeError({ agent: 'a', timeNs: 1e9, code, message }),
  )
  assert.deepEqual(taken, [false, true, true, true, true])
  assert.deepEqual(
    log
      .recorded(secondsAt)
      .violations.map(({ kind, signature, count }) => [kind, signature, count]),
    [
      ['violation', 'lost key #', 2],
      ['violation', 'violation', 1],
      ['race', 'two writes', 1],
    ],
  )
})

test('the lines of a fatal report are no logged errors', () => {
  const forgotten = []
  const log = new ConductLog({ forget: (lines) => forgotten.push(...lines) })
  log.takeEnd({ unexpectedExit: {}, crashes: { endingLogLines: ['boom'] } })
  assert.deepEqual(forgotten, ['boom'])
})

test("the failure of any member's adapter is reported", () => {
  const codesOf = (...processes) => adapterFailures(processes).map(({ code }) => code)
  assert.deepEqual(
    [codesOf({}), codesOf({}, { adapterFailure: 'poll hung' })],
    [[], ['adapter-failed']],
  )
})
