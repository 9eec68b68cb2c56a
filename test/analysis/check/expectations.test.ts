/** Each expectation accepts correct histories and gives the right reason for wrong ones. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Reason } from '../../../analysis/check/result.ts'
import { CaseScript } from '../../support/case-script.ts'

const crashed = () => new CaseScript().stop(5, 'c')
const detected = () => crashed().report(8, 'ab', 'c', 'dead')
const left = () => new CaseScript().affect(4, 'c').stop(5, 'c', 'stopped')
const disturbed = () => new CaseScript().send(0, 5, 10).affect(5, 'abc')
const split = () => disturbed().report(6, 'a', 'c', 'dead').expect(10, 40, 'converged')
const reused = () =>
  crashed().start(6, 'c', 'c2').report(7, 'c', 'ab', 'alive').expect(6, 50, 'recovered')
const C2 = { identity: 'c2' }

function judged(title: string, reason: Reason | null, script: CaseScript): void {
  test(`${title}: ${reason ?? 'passed'}`, () => assert.equal(script.judge().reason, reason))
}

for (const [atS, reason] of [
  [15, null],
  [15.1, 'not-detected'],
] as const) {
  judged(
    `a death reported at ${atS} s, due at 15 s`,
    reason,
    crashed().report(atS, 'ab', 'c', 'dead').expect(5, 20, 'detected', 'c'),
  )
}
judged(
  'a suspicion that never ends',
  'not-detected',
  crashed().report(6, 'ab', 'c', 'suspect').expect(5, 20, 'detected', 'c'),
)
judged(
  'a wait that ends before the deadline',
  'incomplete',
  crashed().expect(5, 9, 'detected', 'c'),
)
judged(
  'one death where one is enough',
  null,
  crashed().report(6, 'a', 'c', 'dead').expect(5, 20, 'detected-by-any', 'c'),
)
judged(
  'no death where one is enough',
  'not-detected',
  crashed().expect(5, 20, 'detected-by-any', 'c'),
)
judged(
  'a silent survivor',
  'unresponsive',
  crashed().report(6, 'a', 'c', 'dead').expect(5, 20, 'responsive', 'cab'),
)
judged(
  'a death without an identity',
  null,
  crashed().report(6, 'ab', 'c', 'dead', { identity: null }).expect(5, 20, 'detected', 'c'),
)

judged(
  'a revived member',
  'resurrected',
  detected().report(12, 'a', 'c', 'alive').expect(9, 20, 'stays-removed', 'c'),
)
judged(
  'a reaped member',
  null,
  detected().report(12, 'a', 'c', 'reaped').expect(9, 20, 'stays-removed', 'c'),
)
judged(
  'a revival that ends in time',
  null,
  detected().report(10, 'a', 'c', 'alive').report(19, 'a', 'c', 'dead').expect(9, 50, 'recovered'),
)
judged(
  'a lasting revival',
  'not-converged',
  detected().report(10, 'a', 'c', 'alive').expect(9, 50, 'recovered'),
)

judged(
  'left, then reaped',
  null,
  left()
    .report(4.5, 'ab', 'c', 'left')
    .report(7, 'a', 'c', 'reaped')
    .expect(9, 9, 'reported-as-left', 'c'),
)
judged(
  'a leave reported as a death before the exit',
  'wrong-state',
  left().report(4.5, 'ab', 'c', 'dead').expect(9, 9, 'reported-as-left', 'c'),
)
judged(
  'a crash reported as a leave',
  'wrong-state',
  crashed().report(8, 'ab', 'c', 'left').expect(9, 9, 'reported-as-dead', 'c'),
)

judged(
  'a refuted suspicion',
  null,
  disturbed().report(6, 'a', 'c', 'suspect').report(7, 'a', 'c', 'alive').expect(5, 20, 'stable'),
)
judged(
  'a refuted death',
  'false-positive',
  disturbed().report(6, 'a', 'c', 'dead').report(7, 'a', 'c', 'alive').expect(5, 20, 'stable'),
)
judged(
  'a forced change of identity',
  'false-positive',
  disturbed()
    .report(6, 'a', 'c', 'alive', { ...C2, replaces: 'c1' })
    .expect(5, 20, 'stable'),
)
judged(
  'an isolated member that removes all peers',
  null,
  disturbed().report(9, 'c', 'ab', 'dead').expect(5, 20, 'isolation-noticed', 'c'),
)
judged(
  'an isolated member that keeps a peer',
  'isolation-unnoticed',
  disturbed().report(9, 'c', 'a', 'dead').expect(5, 20, 'isolation-noticed', 'c'),
)

judged('a repair just in time', null, split().report(29.9, 'a', 'c', 'alive'))
judged('a late repair', 'not-converged', split().report(30.1, 'a', 'c', 'alive'))
judged(
  'a repair that does not last',
  'not-converged',
  split().report(12, 'a', 'c', 'alive').report(13, 'a', 'c', 'dead'),
)
judged(
  'a restarted member that learns nothing',
  'not-converged',
  crashed().start(6, 'c', 'c1').expect(6, 50, 'recovered'),
)
judged(
  'a newcomer that one peer misses',
  'not-converged',
  disturbed().start(6, 'd', 'd1').report(7, 'ab', 'd', 'alive').expect(6, 50, 'joined', 'd'),
)
judged('a new member mistaken for the old one', 'not-converged', reused())
judged(
  'two members listed at one address',
  'not-converged',
  reused().report(7, 'ab', 'c', 'alive', C2),
)
judged(
  'an old identity that dies after the new one joins',
  null,
  reused().report(7, 'ab', 'c', 'alive', C2).report(12, 'ab', 'c', 'dead'),
)
judged(
  'a superseded identity',
  null,
  reused().report(7, 'ab', 'c', 'alive', { ...C2, replaces: 'c1' }),
)

judged(
  'a burst that ends',
  null,
  disturbed().send(5, 20, 500).send(20, 50, 10).expect(10, 50, 'quiet'),
)
judged('a lasting storm', 'flood', disturbed().send(5, 50, 200).expect(10, 50, 'quiet'))
judged(
  'state that shrinks after the retention time',
  null,
  disturbed().send(5, 20, 10, 300).send(20, 50, 10).expect(10, 50, 'forgotten'),
)
judged(
  'sync packets that stay large',
  'leak',
  disturbed().send(5, 50, 10, 300).expect(10, 50, 'forgotten'),
)
judged(
  'probes to departed members',
  'leak',
  disturbed().send(5, 50, 40).expect(10, 50, 'forgotten'),
)

judged(
  'a revival just before the watch',
  'resurrected',
  detected().report(8.1, 'a', 'c', 'alive').expect(9, 20, 'stays-removed', 'c'),
)
judged(
  'a member that times out after converging',
  'not-converged',
  split()
    .report(12, 'a', 'c', 'alive')
    .report(45, 'b', 'c', 'dead')
    .expect(50, 90, 'still-converged'),
)
judged(
  'growth that headers would mask',
  'leak',
  disturbed().send(5, 50, 10, 145).expect(10, 50, 'forgotten'),
)
judged(
  'survivors without a quorum',
  null,
  crashed().report(6, 'ab', 'c', 'suspect').expect(5, 20, 'responsive', 'cab'),
)

judged(
  'a revival before the last member detects the crash',
  'resurrected',
  detected()
    .report(6, 'a', 'c', 'dead')
    .report(7, 'a', 'c', 'alive')
    .expect(9, 20, 'never-revived', 'c'),
)
judged(
  'a revival during the final steps',
  'resurrected',
  detected().report(30, 'a', 'c', 'alive').expect(9, 20, 'never-revived', 'c'),
)
judged(
  'a suspicion before the death',
  null,
  detected().report(6, 'a', 'c', 'suspect').expect(9, 20, 'never-revived', 'c'),
)
judged(
  'a lone member that ignores a newcomer',
  'unresponsive',
  disturbed().start(6, 'd', 'd1').expect(6, 50, 'admits', 'cd'),
)
