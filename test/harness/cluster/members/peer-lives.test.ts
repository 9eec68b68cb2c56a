import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PeerLives } from '../../../../harness/cluster/members/peer-lives.ts'

/**
 * Reports are `id state [replaces]`. A dash in the result means that the address did not change. `currentId` is the
 * announced identity, or one for each report. `earlier` are the identities that the peer has announced before.
 */
function statesAfter(reports: string, currentId?: string | string[], earlier?: string[]): string {
  const lives = new PeerLives(earlier && ((_, id) => earlier.includes(id)))
  const states = reports.split(', ').map((report, timeNs) => {
    const [id, state, replaces] = report.split(' ')
    const line = { event: 'member', agent: 'a:1', peer: 'b:1', timeNs, id, state, replaces }
    return lives.take(line, Array.isArray(currentId) ? currentId[timeNs] : currentId)?.state ?? '-'
  })
  return states.join(' ')
}

test("an old life's late death leaves the address alive", () => {
  for (const currentId of [undefined, 'new']) {
    assert.equal(
      statesAfter('old alive, new alive, old suspect, old dead, new dead', currentId),
      'alive alive - - dead',
    )
  }
})

test('the address also stays alive for an observer that learned of the new life first', () => {
  assert.equal(statesAfter('new alive, old alive, old dead'), 'alive alive -')
})

test('an old life that is never removed does not hide the death of the current one', () => {
  assert.equal(statesAfter('old alive, new alive, new dead', 'new'), 'alive alive dead')
  assert.equal(statesAfter('old alive, new alive old, new dead'), 'alive alive dead')
})

test('a suspicion shows once the healthier life is gone', () => {
  assert.equal(statesAfter('old alive, new suspect, old dead'), 'alive - suspect')
})

test('deaths count if a program uses id as an event number', () => {
  assert.equal(statesAfter('2 alive, 5 dead, 6 alive, 9 left', '1'), 'alive dead alive left')
  assert.equal(statesAfter('new alive, unseen dead', 'new'), 'alive -')
})

test('a renewal counts even if it is read before the peer announces it', () => {
  assert.equal(
    statesAfter('old alive, new alive old, new suspect, third alive new, third dead', 'old'),
    'alive alive suspect alive dead',
  )
  assert.equal(statesAfter('old alive, old dead, new alive', 'old'), 'alive dead alive')
})

test("a renewal without `replaces` counts if the old life's death is read before the announcement", () => {
  const reports = 'old alive, new alive, old dead, new suspect, new dead'
  for (const announced of ['old', ['old', 'old', 'old', 'new', 'new']])
    assert.equal(statesAfter(reports, announced, []), 'alive - - suspect dead')
})

test('an identity that is earlier or already dead does not hide the death of the current one', () => {
  assert.equal(statesAfter('new alive, old alive, new dead', 'new', ['old']), 'alive - dead')
  assert.equal(statesAfter('old alive, new alive, new dead', 'new', []), 'alive alive dead')
  assert.equal(statesAfter('a alive, b alive, b dead, a dead', 'a', []), 'alive - - dead')
})

test('two renewals survive the late announcement of the first', () => {
  assert.equal(
    statesAfter('a alive, b alive a, c alive b, c suspect, c alive', [...'aaabb']),
    'alive alive alive suspect alive',
  )
})

test('a stale identity stops counting once the announced one has refuted its death', () => {
  const refuted = 'new alive, new dead, old alive, new alive'
  assert.equal(statesAfter(`${refuted}, old dead`, 'new'), 'alive dead alive alive -')
  assert.equal(statesAfter(`${refuted}, new dead`, 'new'), 'alive dead alive alive dead')
})

test('an earlier identity that replaces the current one is not a renewal', () => {
  assert.equal(statesAfter('old alive, new alive old, old alive new', 'new'), 'alive alive reaped')
})
