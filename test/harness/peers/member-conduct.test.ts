import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemberConduct } from '../../../harness/peers/member-conduct.ts'

const LIMITS = { answerMs: 2000, updateMs: 5000, suspicionMs: 20_000, isPaced: false }
const [UNANSWERED, MISLISTED] = [['probes-unanswered'], ['wrong-member-list']]

/** The codes of the warnings after one step a second. `stepAt` overrides a step in which nothing happens. */
function judged(seconds, stepAt, limits = {}) {
  const conduct = new MemberConduct('member')
  const idle = { pings: [], acks: [], departures: [], unlisted: [], ownMs: 1000, lossChance: 0 }
  for (let atS = 0; atS < seconds; atS++)
    conduct.take(
      { ...idle, listsGone: () => false, hasDropped: () => false, ...stepAt(atS) },
      { ...LIMITS, ...limits },
    )
  return conduct.warnings().map(({ code }) => code)
}

/** A ping each second. `ackedAt` gives the second of its ack. */
const pinged =
  (ackedAt, more = (_atS) => ({})) =>
  (atS) => ({
    pings: [{ sequence: atS, atMs: atS * 1000 }],
    acks: Array.from({ length: atS + 1 }, (_, sequence) => ({ sequence })).filter(
      ({ sequence }) => ackedAt(sequence) === atS,
    ),
    ...more(atS),
  })
const frozen = (fromS, toS) => (sentS) => (sentS >= fromS && sentS < toS ? toS : sentS)

test('a freeze is misconduct, whether or not it ends, and a short one is not', () => {
  assert.deepEqual(judged(25, pinged(frozen(5, 17))), UNANSWERED)
  assert.deepEqual(judged(25, pinged(frozen(18, 99))), UNANSWERED)
  assert.deepEqual(judged(25, pinged(frozen(5, 7))), [])
})

test('time that the member did not have to itself does not count', () => {
  const stalled = (atS) => (atS >= 5 && atS < 17 ? { ownMs: 0 } : {})
  assert.deepEqual(judged(25, pinged(frozen(5, 17), stalled)), [])
})

test('a few ignored pings are tolerated, and many are not', () => {
  const ignoring = (every) => pinged((sentS) => (sentS % every === 1 ? undefined : sentS))
  assert.deepEqual([judged(60, ignoring(30)), judged(60, ignoring(3))], [[], UNANSWERED])
})

test('pings that packet loss may have taken do not count as ignored', () => {
  const lossy = pinged(
    (sentS) => (sentS % 3 === 1 ? undefined : sentS),
    () => ({ lossChance: 0.3 }),
  )
  assert.deepEqual(judged(60, lossy), [])
})

test('packet loss excuses silence for as long as chance can explain it', () => {
  const lossy = (lossChance) => pinged(frozen(5, 99), () => ({ lossChance }))
  assert.deepEqual(
    [judged(15, lossy(0.5)), judged(40, lossy(0.5)), judged(40, lossy(1))],
    [[], UNANSWERED, []],
  )
})

test('one unanswered ping suffices only among paced peers, which send no other', () => {
  const one = (atS) => (atS === 0 ? { pings: [{ sequence: 1, atMs: 0 }] } : {})
  assert.deepEqual([judged(10, one), judged(10, one, { isPaced: true })], [[], UNANSWERED])
})

/** The member hears at once that the peers 0 to 29 have gone, and removes each at its own time. */
const removing = (status, removedAt) => (atS) => ({
  departures: Array.from({ length: atS === 0 ? 30 : 0 }, (_, peer) => ({ peer, status })),
  listsGone: (peer) => atS < removedAt(peer),
})

test('a peer that has left must go soon, and a dead one after the suspicion timeout', () => {
  const never = () => Number.POSITIVE_INFINITY
  assert.deepEqual(judged(10, removing('left', never)), MISLISTED)
  assert.deepEqual(judged(20, removing('dead', never)), [])
  assert.deepEqual(judged(30, removing('dead', never)), MISLISTED)
})

test('a member that works through a backlog is not blamed, unless it stops short', () => {
  const steadily = (peer) => peer
  const allButOne = (peer) => (peer === 7 ? 99 : peer)
  assert.deepEqual(judged(40, removing('left', steadily)), [])
  assert.deepEqual(judged(40, removing('left', allButOne)), MISLISTED)
})

test('a running peer may be missing for a while, but not for good', () => {
  const missingUntil = (endS) => (atS) => ({ unlisted: atS < endS ? ['peer'] : [] })
  assert.deepEqual([judged(90, missingUntil(50)), judged(90, missingUntil(90))], [[], MISLISTED])
})

test('a peer that it has dropped must be back soon, unless the network has lost packets', () => {
  const droppedUntil =
    (endS, firstLossChance = 0) =>
    (atS) => ({
      unlisted: atS < endS ? ['peer'] : [],
      hasDropped: () => true,
      lossChance: atS === 0 ? firstLossChance : 0,
    })
  assert.deepEqual(
    [droppedUntil(4), droppedUntil(20), droppedUntil(20, 0.5)].map((one) => judged(20, one)),
    [[], MISLISTED, []],
  )
})

test('the limit of each deadline', () => {
  const never = () => Number.POSITIVE_INFINITY
  const missing = (hasDropped) => () => ({ unlisted: ['peer'], hasDropped: () => hasDropped })
  const lastBehind = (peer) => (peer === 0 ? 99 : 3 * peer)
  const paced = (atS) => (atS === 0 ? { pings: [{ sequence: 1, atMs: 0 }] } : {})
  // The first column is the last number of steps without a warning.
  for (const [seconds, stepAt, codes, limits] of [
    [3, paced, UNANSWERED, { isPaced: true }],
    [4, pinged(never), UNANSWERED],
    [6, removing('left', never), MISLISTED],
    [26, removing('dead', never), MISLISTED],
    [61, removing('left', lastBehind), MISLISTED],
    [6, missing(true), MISLISTED],
    [61, missing(false), MISLISTED],
  ])
    assert.deepEqual(
      [judged(seconds, stepAt, limits), judged(seconds + 1, stepAt, limits)],
      [[], codes],
      `${seconds}`,
    )
})

test('a late ack counts, unless packets may have been lost', () => {
  const oneLate = (delayS, lossChance = 0) =>
    pinged(
      (sentS) => (sentS === 1 ? 1 + delayS : sentS),
      () => ({ lossChance }),
    )
  assert.deepEqual(
    [oneLate(3), oneLate(4), oneLate(4, 0.1)].map((one) => judged(20, one)),
    [[], UNANSWERED, []],
  )
})

test('a member may ignore three pings, or one in twenty', () => {
  const ignoring = (count, seconds) =>
    judged(
      seconds,
      pinged((sentS) => (sentS % 2 === 1 && sentS < 2 * count ? undefined : sentS)),
    )
  assert.deepEqual(
    [ignoring(3, 30), ignoring(4, 30), ignoring(5, 100), ignoring(6, 100)],
    [[], UNANSWERED, [], UNANSWERED],
  )
})

test('packet loss excuses a wrong list until a departure cannot have been lost every time', () => {
  const told = (times) => (atS) => ({
    departures: atS < times ? [{ peer: 'peer', status: 'left' }] : [],
    listsGone: () => true,
    lossChance: 0.02,
  })
  assert.deepEqual([judged(30, told(3)), judged(30, told(4))], [[], MISLISTED])
  assert.deepEqual(
    judged(90, () => ({ unlisted: ['peer'], lossChance: 0.02 })),
    [],
  )
})

test('a list that was wrong for too long stays a failure after its repair', () => {
  const dropped = (atS) => ({ unlisted: atS < 10 ? ['peer'] : [], hasDropped: () => true })
  assert.deepEqual(
    [
      judged(
        20,
        removing('left', () => 10),
      ),
      judged(20, dropped),
    ],
    [MISLISTED, MISLISTED],
  )
})
