import assert from 'node:assert/strict'
import { test } from 'node:test'
import { excessAfterHealing, hasSubsided } from '../../../../analysis/check/random/aftermath.ts'
import { CaseScript, LIMITS } from '../../../support/case-script.ts'
import { scheduleOf, stepOf } from '../../../support/random-schedules.ts'

const MIB = 2 ** 20
const UPDATES = [stepOf('updates', { amount: 100, bytes: 1000 })]

/** Members send 10 packets of 100 bytes a second until everything is healed at 10 s. */
const usual = () => new CaseScript().affect(1, 'abc').send(0, 10, 10)
const sending = (packets, packetBytes, tcpBytes = 100) =>
  usual().send(10, 60, packets, tcpBytes, packetBytes)

/** `levelAt` gives a member's sample for each second. */
function stateAt(endS, script, steps = [], levelAt = undefined) {
  const { timeline, marks } = script.record()
  const levels = Array.from({ length: levelAt ? endS + 1 : 0 }, (_, atS) =>
    [...'abc'].map((member) => ({ atS, member, values: {}, ...levelAt(atS) })),
  )
  const history = {
    ...timeline,
    traffic: timeline.traffic.filter(({ toS }) => toS <= endS),
    levels: levels.flat(),
    marks: [...marks, { name: 'healed', atS: 10, members: [] }],
    endS,
  }
  const judged = [history, scheduleOf(steps), LIMITS]
  const excess = excessAfterHealing(...judged)
  if (excess) return `${excess.reason}: ${excess.expected.split(' ')[0]}`
  return hasSubsided(...judged) ? 'calm' : 'watching'
}
const STORM = 'flood: traffic'

test('usual traffic ends the run with the first sample, and silence soon after', () => {
  assert.deepEqual(
    [10, 11].map((endS) => stateAt(endS, sending(10, 100))),
    ['watching', 'calm'],
  )
  assert.deepEqual(
    [12, 13].map((endS) => stateAt(endS, usual())),
    ['watching', 'calm'],
  )
})

test('more packets or more bytes are a storm after 8 s, far below the limit of a flood', () => {
  for (const script of [sending(70, 30), sending(10, 990)])
    assert.deepEqual(
      [17, 18].map((endS) => stateAt(endS, script)),
      ['watching', STORM],
    )
  assert.equal(stateAt(30, sending(60, 150)), 'calm')
})

test('full packets may be a transfer of state for 30 s, unless a queue is overflowing', () => {
  for (const script of [sending(1000, 1400), sending(10, 100, 200_000)])
    assert.deepEqual(
      [39, 40].map((endS) => stateAt(endS, script)),
      ['watching', STORM],
    )
  const withQueue = (queuedAt) =>
    stateAt(18, sending(60, 1400), [], (atS) => ({ values: { intentQueue: queuedAt(atS) } }))
  assert.deepEqual([(atS) => 55 + atS, () => 1024].map(withQueue), [STORM, 'watching'])
})

test('a storm stays a finding after it has ended, and bursts are none', () => {
  assert.equal(stateAt(30, usual().send(10, 20, 100).send(20, 30, 10)), STORM)
  const bursts = usual().send(10, 17, 100).send(17, 18, 10).send(18, 25, 100).send(25, 26, 10)
  assert.equal(stateAt(26, bursts), 'calm')
})

test('a cluster that has grown may send more, and a start begins the count again', () => {
  assert.equal(stateAt(30, sending(70, 100).start(5, 'd', 'd1')), 'calm')
  const late = sending(900, 100).start(15.5, 'd', 'd1')
  assert.deepEqual(
    [22, 23].map((endS) => stateAt(endS, late)),
    ['watching', STORM],
  )
})

test('full packets at several times the usual rate are a storm also after a member has joined', () => {
  const levelAt = (atS) => ({ values: { intentQueue: 100 * atS } })
  assert.equal(stateAt(19, sending(38, 1400).start(5, 'd', 'd1'), UPDATES, levelAt), STORM)
})

test('after updates, routine packets and state syncs may be larger', () => {
  assert.equal(stateAt(11, sending(10, 1400, 250_000), UPDATES), 'calm')
})

test('a backlog explains traffic, but not an empty queue or one that members feed themselves', () => {
  const withQueue = (queuedAt) =>
    stateAt(19, sending(60, 900), UPDATES, (atS) => ({
      values: { broadcastQueue: queuedAt(atS) },
    }))
  assert.deepEqual([() => 100, () => 0, (atS) => 100 * atS].map(withQueue), ['calm', STORM, STORM])
})

test('without a gauge, only more bytes than the whole load can cause are a storm', () => {
  assert.deepEqual(
    [60, 400].map((packets) => stateAt(19, sending(packets, 900), UPDATES)),
    ['calm', STORM],
  )
})

test('after damage, a storm must outlast the members that it may have invented', () => {
  const damage = [stepOf('damage', { amount: 0.5 })]
  assert.equal(stateAt(11, sending(100, 100), damage), 'calm')
  assert.deepEqual(
    [39, 40].map((endS) => stateAt(endS, sending(200, 100), damage)),
    ['watching', STORM],
  )
})

const usage =
  (mibAt, coresAfterHealing = 0.01) =>
  (atS) => ({
    usage: {
      rssBytes: MIB * mibAt(atS),
      cpuS: 0.01 * Math.min(atS, 10) + coresAfterHealing * Math.max(0, atS - 10),
    },
  })
const withUsage = (endS, levelAt, script = sending(10, 100)) => stateAt(endS, script, [], levelAt)

test('memory that keeps growing is a leak, and a heap that levels off is none', () => {
  const leaking = usage((atS) => 20 + 10 * Math.max(0, atS - 10))
  assert.deepEqual(
    [17, 18].map((endS) => withUsage(endS, leaking)),
    ['watching', 'leak: memory'],
  )
  assert.equal(
    withUsage(
      15,
      usage((atS) => 20 + 50 * Math.min(atS, 14)),
    ),
    'calm',
  )
  const warming = usage((atS) => 200 + 2 * atS)
  assert.deepEqual(
    [39, 40].map((endS) => withUsage(endS, warming)),
    ['watching', 'calm'],
  )
})

test('a member that keeps a CPU busy is a finding, unless its traffic explains it', () => {
  const busy = usage(() => 20, 0.4)
  assert.deepEqual(
    [17, 18].map((endS) => withUsage(endS, busy)),
    ['watching', 'leak: CPU'],
  )
  assert.equal(withUsage(18, busy, sending(10, 100, 90_000)), 'calm')
  assert.equal(
    withUsage(
      18,
      usage(() => 20, 0.15),
    ),
    'calm',
  )
})

test('the limits of traffic: three times the usual rate, and an allowance', () => {
  // The usual rate is 10 datagrams with 1,000 bytes, and 100 bytes over TCP.
  for (const [calm, storm] of [
    [sending(60, 100), sending(61, 100)],
    [sending(10, 900), sending(10, 901)],
    [sending(10, 100, 100_300), sending(10, 100, 100_301)],
  ])
    assert.deepEqual([stateAt(45, calm), stateAt(45, storm)], ['calm', STORM])
})

test('the limits of memory: twice the size and 32 MiB, at more than 1 MiB a second', () => {
  const growing = (fromMib, mibPerS, endS) =>
    withUsage(
      endS,
      usage((atS) => fromMib + mibPerS * Math.max(0, atS - 10)),
    )
  assert.deepEqual(
    [growing(48, 10, 18), growing(47, 10, 18), growing(1, 1, 55), growing(1, 1.1, 55)],
    ['watching', 'leak: memory', 'calm', 'leak: memory'],
  )
})

test('the limit of CPU use: three times the usual, and 15 % of a core', () => {
  assert.deepEqual(
    [0.18, 0.19].map((cores) =>
      withUsage(
        18,
        usage(() => 20, cores),
      ),
    ),
    ['calm', 'leak: CPU'],
  )
})
