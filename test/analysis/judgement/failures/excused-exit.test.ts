import assert from 'node:assert/strict'
import { test } from 'node:test'
import { failuresOf } from '../../../../analysis/judgement/failures/failures-of.ts'
import { CaseScript } from '../../../support/case-script.ts'

const GAVE_UP = { members: ['d'], code: 1, signal: null, afterS: 1, lastLines: ['cannot join'] }
const UNCAUGHT = { lastLines: ['File "member.py", line 77, in load', "KeyError: 'snapshot'"] }
const fault = (kind, from, to, more = {}) => ({
  kind,
  from,
  to,
  startedAtS: 2,
  endedAtS: 6,
  ...more,
})
const CUT_OFF = fault('cut', null, ['d'])

/** Member d starts at 3 s with b as its seed, and exits at 4 s. */
function isExcused(faults, { exit = {}, life = {}, script = new CaseScript(), stopsItself } = {}) {
  const record = script.start(3, 'd', 'd1').stop(4, 'd', 'died', 1).record()
  Object.assign(record.timeline.lives.at(-1), { seeds: ['b'], ...life })
  const exits = [{ ...GAVE_UP, ...exit }]
  return failuresOf({ ...record, exits, faults }, 'check', { stopsItself }).length === 0
}

for (const [name, faults, expected, more] of [
  ['no fault', [], false],
  ['a cut of its packets', [CUT_OFF], true],
  ['loss of what it sends', [fault('loss', ['d'], ['b'])], true],
  ['a delay of its packets', [fault('delay', ['b'], null)], true],
  ['its interface being down', [fault('interface-down', null, ['d'])], true],
  ['a cut that has ended', [{ ...CUT_OFF, endedAtS: 2.5 }], false],
  ['a cut that begins later', [{ ...CUT_OFF, startedAtS: 5 }], false],
  ['a cut between others', [fault('cut', ['a'], ['b'])], false],
  ['duplicates of its packets', [fault('duplicates', null, ['d'])], false],
  ['a replay of its packets', [fault('replay', null, ['d'])], false],
  ['its own earlier crash', [fault('crash', null, ['d'], { endedAtS: 3.1 })], false],
  ['the leave of its only seed', [fault('leave', null, ['b'], { endedAtS: null })], true],
  [
    'the leave of one of its seeds',
    [fault('leave', null, ['b'])],
    false,
    { life: { seeds: ['a', 'b'] } },
  ],
  [
    'the leave of one member, in an older record',
    [fault('leave', null, ['b'])],
    false,
    { life: { seeds: undefined } },
  ],
  ['a pause of another member', [fault('pause', null, ['a'])], false],
  ['its wrong key', [fault('wrong-key', null, ['d'])], true],
  ['a wrong key in its earlier life', [fault('wrong-key', null, ['d'], { endedAtS: 2.5 })], false],
  ["another member's wrong key", [fault('wrong-key', null, ['a'])], false],
  [
    'a cut, after it has reached a peer',
    [CUT_OFF],
    false,
    { script: new CaseScript().report(3.5, 'd', 'b', 'alive') },
  ],
  ['a cut, if it was there from the start', [CUT_OFF], false, { life: { startedAtS: -2 } }],
  ['a cut, if a signal ended it', [CUT_OFF], false, { exit: { code: null, signal: 'SIGPIPE' } }],
  ["its adapter's pattern", [], true, { stopsItself: /cannot join/ }],
]) {
  test(`an exit is ${expected ? '' : 'not '}excused by ${name}`, () => {
    assert.equal(isExcused(faults, more), expected)
  })
}

test('nothing excuses an uncaught exception or a panic', () => {
  const faults = [CUT_OFF, fault('wrong-key', null, ['d']), fault('leave', null, ['b'])]
  for (const exit of [UNCAUGHT, { lastLines: ['panic: boom'] }])
    assert.equal(isExcused(faults, { exit, stopsItself: /./ }), false, exit.lastLines[0])
})

test('a fixed case that has lost a member to an excused exit is inconclusive', () => {
  const script = new CaseScript().expect(0, 2, 'formed').start(3, 'd', 'd1').stop(4, 'd', 'died', 1)
  assert.equal(script.judge({ exits: [GAVE_UP], faults: [CUT_OFF] }).result, 'inconclusive')
})

test('a member may give up if it is paused, or if its seeds are paused or off the network', () => {
  const faults = [
    fault('pause', null, ['d']),
    fault('pause', null, ['b']),
    fault('interface-down', null, ['b']),
  ]
  assert.deepEqual(
    faults.map((one) => isExcused([one])),
    [true, true, true],
  )
  assert.equal(isExcused([fault('pause', null, ['a'])], { life: { seeds: [] } }), false)
})

test("only the member's own report in this life shows that it had reached a peer", () => {
  const after = (atS, agent) =>
    isExcused([CUT_OFF], { script: new CaseScript().report(atS, agent, 'b', 'alive') })
  assert.deepEqual([after(2, 'd'), after(5, 'd'), after(3.5, 'a')], [true, true, true])
})

test('every death of a member needs an excuse', () => {
  const script = new CaseScript().start(0.5, 'd', 'd0').stop(1, 'd', 'died', 1)
  assert.equal(isExcused([CUT_OFF], { script }), false)
})
