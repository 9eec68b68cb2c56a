import assert from 'node:assert/strict'
import { test } from 'node:test'
import { recoveryOf } from '../../../../analysis/judgement/findings/recovery.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'

const fault = (kind, endedAtS, agreedAtS = null) => ({
  kind,
  to: ['a'],
  startedAtS: 1,
  endedAtS,
  agreedAtS,
})
const restart = (rejoinedAtS, allDeadS = 1) => ({
  detection: [{ member: 'a', backAtS: 3, rejoinedAtS, allDeadS }],
})
const seeing = (least, ...faults) => ({ sizes: [{ least: 0 }, { least }], faults })

// Three members run for 5 s. The answers are those if the scenario has not waited for agreement, and if it waited in vain.
for (const [name, changes, ...expected] of [
  ['nothing', {}, '', 'concern'],
  ['a pause that is not healed', { faults: [fault('pause', 2)] }, 'concern', 'failure'],
  ['a healed pause', { faults: [fault('pause', 2, 3)] }, '', 'concern'],
  ['a pause that lasts', { faults: [fault('pause', null)] }, '', 'concern'],
  [
    'a crash and a death, which need no agreement',
    { faults: [fault('crash', 2), fault('died', 2)] },
    '',
    'concern',
  ],
  [
    'a record of format 1',
    { faults: [fault('pause', 2)], measuredUnder: { methodVersion: 1 } },
    '',
    'concern',
  ],
  ['a member that did not rejoin', restart(null), 'concern', 'failure'],
  ['a member that rejoined', restart(4), '', 'concern'],
  ['a missed crash, which is a flaw of its own', restart(4, null), '', ''],
  [
    'agreement after the restart',
    { ...restart(null), faults: [fault('crash', 3, 4)] },
    '',
    'concern',
  ],
  [
    'agreement before the restart',
    { ...restart(null), faults: [fault('crash', 2, 2.5)] },
    'concern',
    'failure',
  ],
  [
    'agreement after the run',
    { ...restart(null), faults: [fault('crash', 3, 6)] },
    'concern',
    'failure',
  ],
  ['a complete view', seeing(3), '', 'concern'],
  ['a view that lacks a running member', seeing(2), 'concern', 'concern'],
  ['a view that lacks a crashed member', seeing(2, fault('crash', null)), '', 'concern'],
  ['a view that lacks a new member', seeing(3, fault('join', null)), 'concern', 'concern'],
  ['agreement at the very end', seeing(2, fault('pause', 2, 4.98)), '', 'concern'],
  ['an earlier agreement', seeing(2, fault('pause', 2, 4.9)), 'concern', 'concern'],
  ['an interruption', { ...seeing(2), outcome: 'interrupted' }, '', 'concern'],
  ['a cluster that never converged', { ...seeing(2), convergenceS: null }, '', ''],
]) {
  test(`the recovery after ${name}`, () => {
    const answers = [false, true].map((hasWaited) => {
      const { failure, concern } = recoveryOf({ ...FLAWLESS, ...changes }, hasWaited)
      return failure ? 'failure' : concern ? 'concern' : ''
    })
    assert.deepEqual(answers, expected)
  })
}
