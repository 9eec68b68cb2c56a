import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  couldShow,
  endingOf,
  failuresBySignature,
  judgeRun,
} from '../../../../analysis/check/random/judge-run.ts'
import { CaseScript, LIMITS } from '../../../support/case-script.ts'
import { FLAWS } from '../../../support/flawed-runs.ts'
import { scheduleOf } from '../../../support/random-schedules.ts'

const HEALED = { name: 'healed', atS: 10, members: [] }
const begun = () => new CaseScript().affect(0, 'abc')
const split = () => begun().report(5, 'a', 'b', 'dead').expect(10, 50, 'recovered')
const recordOf = (script, without = []) => {
  const record = script.record()
  return {
    ...record,
    marks: [HEALED, ...record.marks].filter(({ name }) => !without.includes(name)),
  }
}
const [WHOLE, CUT_SHORT, UNFORMED] = [[], ['finished'], ['finished', 'affected']].map((names) =>
  recordOf(begun(), names),
)
const SPLIT = recordOf(split())
const overdueLeave = (kind) => {
  const record = recordOf(begun().stop(5, 'c'))
  record.timeline.lives[2].exit.isOverdue = true
  return { ...record, faults: [{ kind, to: ['c'] }] }
}

// The columns are why the run was not judged in full, and the kinds of its findings.
for (const [name, record, doubt, kinds] of [
  ['nothing', WHOLE, undefined, ''],
  ['an early end', CUT_SHORT, 'incomplete', 'incomplete'],
  ['no cluster', UNFORMED, 'not-formed', 'incomplete'],
  ['an early end by an exit', { ...CUT_SHORT, ...FLAWS.exit }, undefined, 'exit'],
  ['an interruption', { ...SPLIT, outcome: 'interrupted' }, 'interrupted', ''],
  ['a lost network', { ...SPLIT, ...FLAWS['instrument-failed'] }, 'incomplete', ''],
  ['a shortage of memory', { ...SPLIT, ...FLAWS['short-of-memory'] }, 'incomplete', ''],
  ['a split', SPLIT, undefined, 'missed-expectation'],
  ['a split after an exit', { ...SPLIT, ...FLAWS.exit }, undefined, 'exit'],
  ['a split that was never healed', recordOf(split(), ['healed']), undefined, ''],
  [
    'a split in a truncated timeline',
    { ...SPLIT, timeline: { ...SPLIT.timeline, isTruncated: true } },
    undefined,
    '',
  ],
  [
    'a split in logs that are not understood',
    { ...SPLIT, ...FLAWS['pattern-unmatched'] },
    undefined,
    '',
  ],
  [
    'a split and an excused death',
    { ...recordOf(split().stop(11, 'c', 'died')), exits: [] },
    undefined,
    '',
  ],
  ['a leave that hangs', overdueLeave('leave'), undefined, 'missed-expectation'],
  ['a leave that waits under a fault', overdueLeave('cut'), undefined, ''],
  ['bursts at five times the idle limit', recordOf(begun().send(2, 6, 4900)), undefined, ''],
  ['bursts above that', recordOf(begun().send(2, 6, 5100)), undefined, 'flood'],
]) {
  test(`a random run with ${name} has the doubt ${doubt} and the findings “${kinds}”`, () => {
    const run = judgeRun(record, scheduleOf(), LIMITS)
    assert.deepEqual(
      [run.doubt?.reason, [...failuresBySignature(run).values()].map(({ kind }) => kind).join(' ')],
      [doubt, kinds],
    )
  })
}

const runWith = (kind, reason) => ({
  failures: kind ? [{ kind }] : [],
  doubt: reason && { reason },
})

test('an exit, a flood and growth end a run, and a crashed thread or a report does not', () => {
  const kinds = [
    'exit',
    'exit-on-stop',
    'flood',
    'growth',
    'thread-crash',
    'race',
    'missed-expectation',
  ]
  assert.deepEqual(
    kinds.filter((kind) => endingOf(runWith(kind))),
    kinds.slice(0, 4),
  )
})

test('an early end hides every failure, and a shortage of CPU only deadlines', () => {
  const shownBy = (run) =>
    ['exit', 'missed-expectation'].filter((kind) => couldShow(run, kind)).length
  assert.deepEqual(
    [
      runWith(),
      runWith('race'),
      runWith(undefined, 'cpu-shortage'),
      runWith(undefined, 'incomplete'),
      runWith('thread-crash'),
    ].map(shownBy),
    [2, 2, 1, 0, 0],
  )
  assert.equal(couldShow(runWith(undefined, 'cpu-shortage'), 'exit'), true)
})

test('growing memory is a failure, and explains the shortage of CPU and the split that come with it', () => {
  const levels = Array.from({ length: 20 }, (_, at) => ({
    atS: 10 + at,
    member: 'a',
    values: {},
    usage: { rssBytes: at * 2 ** 24, cpuS: 0 },
  }))
  const record = { ...SPLIT, ...FLAWS['short-of-cpu'], timeline: { ...SPLIT.timeline, levels } }
  const { failures, doubt } = judgeRun(record, scheduleOf(), LIMITS)
  assert.deepEqual([failures.map(({ kind }) => kind), doubt], [['growth'], undefined])
})

test('a member that never becomes ready has hung only if it started after healing', () => {
  const kindsAfterStartAt = (atS) => {
    const record = {
      ...recordOf(begun().start(atS, 'd', 'd1', null), ['finished']),
      outcome: 'failed',
    }
    return judgeRun(record, scheduleOf(), LIMITS).failures.map(({ kind }) => kind)
  }
  assert.deepEqual([9, 11].map(kindsAfterStartAt), [[], ['missed-expectation']])
})
