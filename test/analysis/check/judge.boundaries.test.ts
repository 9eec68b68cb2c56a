import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allEvents } from '../../../analysis/check/events.ts'
import { judgeExpectations } from '../../../analysis/check/expectations.ts'
import { exemptionFor } from '../../../analysis/check/judge.ts'
import { countsText, overallResult } from '../../../analysis/check/result.ts'
import { CaseScript, LIMITS } from '../../support/case-script.ts'
import { faultOf } from '../../support/fault-of.ts'
import { threshold } from '../../support/thresholds.ts'

const correct = () => new CaseScript().expect(0, 10, 'stable')
const disturbed = () => new CaseScript().affect(5, 'abc')
const crashed = () => new CaseScript().stop(5, 'c')
const missed = () => crashed().expect(5, 20, 'detected', 'c')
const warned = (code: string, message = code) => ({ warnings: [{ code, message, advice: null }] })
const cut = (startedAtS: number, endedAtS: number | null, packets?: number) =>
  ({ ...faultOf('cut', 'b', startedAtS), endedAtS, packets }) as never

/** The state of the first expectation, and the time at which it was decided. */
function finding(script: CaseScript): string {
  const { timeline, marks } = script.record()
  const [{ state, atS }] = judgeExpectations({ ...timeline, marks, endS: 100 } as never, LIMITS)
  return `${state} ${atS}`
}

describe('a deadline', () => {
  const split = () => disturbed().report(6, 'ab', 'c', 'dead')

  for (const [name, members, dueS, settleS] of [
    ['formed', '', 30, 0],
    ['joined', 'c', 30, 0],
    ['admits', 'ac', 30, 0],
    ['converged', '', 30, 2],
    ['recovered', '', 40, 2],
    ['still-converged', '', 40, 0],
  ] as const) {
    test(`of ${name} is at ${dueS} s, and the state must last ${settleS} s`, () => {
      const repaired = (atS: number, toS: number) =>
        finding(split().report(atS, 'ab', 'c', 'alive').expect(10, toS, name, members))
      assert.equal(repaired(dueS, dueS + settleS), `met ${dueS}`)
      assert.equal(repaired(dueS + 0.5, 90), `violated ${dueS}`)
      assert.equal(repaired(dueS, dueS + settleS - 0.5), `pending ${dueS + settleS - 0.5}`)
    })
  }

  test('is missed at a relapse after it, before the state has settled', () => {
    const relapsed = split().report(29.5, 'ab', 'c', 'alive').report(31, 'a', 'c', 'dead')
    assert.equal(finding(relapsed.expect(10, 90, 'converged')), 'violated 31')
  })

  test('is met from the last repair, whatever is reported while it settles', () => {
    const script = split().report(11, 'ab', 'c', 'alive').report(12, 'a', 'c', 'dead')
    script.report(14, 'a', 'c', 'alive').report(15, 'a', 'b', 'alive')
    assert.equal(finding(script.expect(10, 90, 'converged')), 'met 14')
  })

  test('for a removal is met at once, with the last observer', () => {
    const script = crashed().report(6, 'a', 'c', 'dead').report(8, 'b', 'c', 'dead')
    assert.equal(finding(script.expect(5, 8, 'detected', 'c')), 'met 8')
  })

  test('has a violation that names its delay and counts the other wrong views', () => {
    assert.match(missed().judge().observed, /^after 10 s, a .*1 more/)
  })
})

describe('a safety rule', () => {
  const removed = () => crashed().report(8, 'ab', 'c', 'dead')
  const left = () => new CaseScript().affect(4, 'abc').stop(5, 'c', 'stopped')

  threshold(
    'covers its period with both ends',
    (atS) => finding(disturbed().report(atS, 'a', 'c', 'dead').expect(10, 20, 'stable')),
    { 9: 'met 20', 10: 'violated 10', 20: 'violated 20', 21: 'met 20' },
  )

  for (const [name, expectation, state, script] of [
    ['the death of a stopped member', 'stable', 'met', crashed().report(12, 'a', 'c', 'dead')],
    [
      'reaping an earlier death',
      'stable',
      'met',
      disturbed().report(6, 'a', 'c', 'dead').report(12, 'a', 'c', 'reaped'),
    ],
    [
      'a report without an identity',
      'stable',
      'met',
      disturbed().report(12, 'a', 'c', 'alive', { identity: null }),
    ],
    [
      'an identity that changed earlier',
      'stable',
      'met',
      disturbed()
        .report(6, 'b', 'c', 'alive', { identity: 'c2' })
        .report(12, 'a', 'c', 'alive', { identity: 'c2' }),
    ],
    [
      'a report about another member',
      'stays-removed',
      'met',
      removed().report(12, 'a', 'b', 'alive'),
    ],
    [
      'the view of a stopped member',
      'stays-removed',
      'met',
      crashed().stop(6, 'b').report(8, 'a', 'c', 'dead'),
    ],
    [
      'a suspicion after the removal',
      'stays-removed',
      'violated',
      removed().report(12, 'a', 'c', 'suspect'),
    ],
    [
      'the leave of another member',
      'reported-as-dead',
      'met',
      removed().report(12, 'a', 'b', 'left'),
    ],
    ['a leave after the death', 'reported-as-dead', 'met', removed().report(12, 'a', 'c', 'left')],
    ['the death of another member', 'reported-as-left', 'met', left().report(12, 'a', 'b', 'dead')],
    ['a suspicion', 'reported-as-left', 'met', left().report(12, 'a', 'c', 'suspect')],
    [
      'reaping without a leave',
      'reported-as-left',
      'violated',
      left().report(12, 'a', 'c', 'reaped'),
    ],
  ] as const) {
    test(`${expectation} is ${state} after ${name}`, () => {
      assert.equal(finding(script.expect(10, 20, expectation, 'c')).split(' ')[0], state)
    })
  }
})

describe('an invariant', () => {
  /** Replaces the exit of the last member. */
  function reasonAfter(exit: object) {
    const record = correct().stop(20, 'c').record()
    Object.assign(record.timeline?.lives.at(-1)?.exit ?? {}, exit)
    return correct().judge(record)
  }

  test('treats a crash signal or an error code as an exit, but not an orderly stop', () => {
    for (const signal of ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE']) {
      assert.match(reasonAfter({ code: null, signal }).observed, new RegExp(`signal ${signal}`))
    }
    assert.match(reasonAfter({ outcome: 'stopped', code: 2 }).observed, /code 2/)
    for (const code of [null, 0, 130, 137, 143]) {
      assert.equal(reasonAfter({ outcome: 'stopped', code }).result, 'passed')
    }
    assert.equal(reasonAfter({ outcome: 'killed', code: 1 }).result, 'passed')
  })

  test('names the first member that exited, and its last output', () => {
    const script = correct().stop(30, 'a', 'died').stop(20, 'b', 'died')
    assert.match(script.judge().observed, /^b exited/)
    const exits = [{ members: ['b'], code: 2, signal: null, lastLines: ['panic: index 7', 'here'] }]
    const { observed, signature } = script.judge({ exits })
    assert.match(observed, /^b exited.*: panic: index 7 here$/)
    assert.equal(signature, 'exited: panic: index #')
    assert.equal(missed().judge({ exits }).signature, 'exited: panic: index #')
  })

  threshold(
    'counts UDP and TCP packets towards a flood',
    (udp) => correct().send(4, 7, udp).judge().reason,
    {
      999: null,
      1000: 'flood',
    },
  )
  threshold(
    'ignores the removal of a bystander only during start-up or once a fault affects it',
    (atS) => new CaseScript().affect(5, 'b').report(atS, 'a', 'b', 'dead').judge().reason,
    { '-0.5': null, 0: 'false-positive', 4.5: 'false-positive', 5: null },
  )

  test('ignores removals by an affected member, and repeated ones', () => {
    assert.equal(new CaseScript().affect(5, 'a').report(6, 'a', 'b', 'dead').judge().reason, null)
    const reaped = new CaseScript().report(-0.5, 'a', 'b', 'dead').report(6, 'a', 'b', 'reaped')
    assert.equal(reaped.judge().reason, null)
  })

  test('does not call a starting member hung unless the scenario gave up on it', () => {
    assert.equal(correct().start(20, 'd', 'd1', null).judge().result, 'passed')
    const { reason, observed } = correct().judge({
      ...warned('scenario-failed', 'why'),
      outcome: 'failed',
      marks: [],
    })
    assert.deepEqual([reason, observed], ['incomplete', 'why'])
  })
})

describe('a case', () => {
  test('does not pass with a truncated or missing timeline, or a failed harness', () => {
    const { timeline } = correct().record()
    for (const changes of [
      { timeline: { ...timeline, isTruncated: true } },
      { timeline: undefined },
      warned('network-lost'),
      warned('captures-cut-off'),
      warned('adapter-failed'),
    ]) {
      const { result, reason } = correct().judge(changes as never)
      assert.deepEqual([result, reason], ['inconclusive', 'incomplete'])
    }
  })

  test('does not pass while any expectation is pending, but a failure stands', () => {
    assert.equal(
      correct().stop(20, 'c').expect(20, 21, 'detected', 'c').judge().reason,
      'incomplete',
    )
    assert.equal(missed().expect(20, 21, 'detected', 'c').judge().reason, 'not-detected')
    const unfinished = { marks: correct().record().marks?.slice(0, -1) }
    assert.equal(correct().judge(unfinished).reason, 'incomplete')
  })

  test('blames an unmatched log pattern only for a death that was not seen', () => {
    const hung = crashed().expect(5, 20, 'responsive', 'cab')
    const scripts = [hung, correct(), correct().report(3, 'a', 'b', 'dead')]
    assert.deepEqual(
      scripts.map((script) => script.judge(warned('pattern-unmatched')).reason),
      ['incomplete', null, 'false-positive'],
    )
  })

  test('with a fault that had no effect still fails for a hang or a flood', () => {
    const hung = crashed().expect(5, 20, 'responsive', 'cab')
    const storm = disturbed().send(0, 5, 10).send(5, 50, 200).expect(10, 50, 'quiet')
    assert.deepEqual(
      [hung, storm, missed()].map((script) => script.judge({ faults: [cut(5, 9, 0)] }).reason),
      ['unresponsive', 'flood', 'no-effect'],
    )
  })

  test('counts the packets of faults together only if they overlap', () => {
    const reason = (...faults: never[]) => correct().judge({ faults }).reason
    assert.deepEqual(
      [reason(cut(5, 9, 0), cut(9, 12, 1)), reason(cut(5, 9, 0), cut(6, 8))],
      ['no-effect', 'no-effect'],
    )
    assert.deepEqual(
      [
        reason(cut(5, 9, 0), cut(8, 12, 1)),
        reason(cut(5, null, 1), cut(9, 12, 0)),
        reason(cut(5, 9)),
      ],
      [null, null, null],
    )
  })

  test('that passes describes its own expectations and the length of its pauses', () => {
    const script = disturbed()
      .expect(0, 1, 'formed')
      .expect(5, 12, 'stable')
      .expect(20, 50, 'quiet')
    const faults = [{ ...faultOf('pause', 'b', 5), endedAtS: 8 }]
    assert.equal(script.judge({ faults }).observed, 'no member removed in 7 s (pauses of 3 s)')
  })

  test('that fails shows the last three faults and the last four reports of the wrong view', () => {
    const script = missed().report(14, 'a', 'b', 'alive').report(14, 'b', 'c', 'alive')
    for (const atS of [6, 7, 8, 9, 15, 16]) script.report(atS, 'a', 'c', 'suspect')
    const { events } = script.judge({ faults: [cut(1, 2, 1), cut(3, 10, 1), cut(16, null, 1)] })
    assert.deepEqual(
      events.map(({ atS }) => atS),
      [2, 3, 7, 8, 9, 10, 15],
    )
  })
})

test('an event shows an identity only if it adds to the address', () => {
  const reports = [null, 'c', 'c1'].map((identity) => ({
    atS: 1,
    agent: 'a',
    member: 'c',
    status: 'dead',
    identity,
  }))
  assert.deepEqual(
    allEvents([], reports as never).map(({ text }) => text),
    ['a reports c dead', 'a reports c dead', 'a reports c (c1) dead'],
  )
})

test('an unbounded retention excuses a leak and nothing else', () => {
  const unbounded = { ...LIMITS, retentionS: null }
  assert.equal(exemptionFor('leak', LIMITS, undefined), undefined)
  assert.equal(exemptionFor('not-converged', unbounded, undefined), undefined)
  assert.equal(exemptionFor('leak', unbounded, 'declared'), 'declared')
})

test('a suite in which no case could be simulated is inconclusive', () => {
  const cases = (...results: string[]) => results.map((result) => ({ result })) as never
  assert.equal(overallResult(cases('not-simulated')), 'inconclusive')
  assert.equal(overallResult(cases('not-simulated', 'passed')), 'passed')
  assert.equal(countsText(cases('failed', 'passed', 'passed')), '2 passed, 1 failed')
})

test('a revival before the period is reported when it happened, despite later reports', () => {
  const script = crashed()
    .report(8, 'ab', 'c', 'dead')
    .report(9, 'a', 'c', 'alive')
    .report(30, 'a', 'c', 'dead')
  assert.equal(finding(script.expect(10, 20, 'stays-removed', 'c')), 'violated 9')
})
