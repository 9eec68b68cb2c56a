import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSchedule, reseeded } from '../../../../analysis/check/random/schedule.ts'
import { scheduleText } from '../../../../analysis/check/random/schedule-text.ts'
import { drawn, scheduleOf, stepOf } from '../../../support/random-schedules.ts'

test('an invalid schedule is refused with the place of the problem', () => {
  const problemOf = (schedule) => parseSchedule(JSON.stringify(schedule)).problem?.split(':')[0]
  const invalid = [
    scheduleOf([], { schemaVersion: 2 }),
    scheduleOf([], { members: 8 }),
    scheduleOf([stepOf('cut', { members: [4] })]),
    scheduleOf([stepOf('cut'), stepOf('loss')]),
    scheduleOf([stepOf('loss', { amount: 50 })]),
    scheduleOf([stepOf('explode')]),
    scheduleOf([stepOf('cut', { forMS: 1 })]),
    scheduleOf([stepOf('pause', { returns: 'move' })]),
    scheduleOf([stepOf('cut', { peers: [2] })]),
    scheduleOf([], { repeats: { runs: 1, failed: 9 } }),
  ]
  assert.deepEqual(invalid.map(problemOf), [
    'schemaVersion',
    'members',
    'steps.0',
    'steps.1.amount',
    'steps.0.amount',
    'steps.0.kind',
    'steps.0',
    'steps.0',
    'steps.0',
    'repeats',
  ])
  assert.equal(parseSchedule(JSON.stringify(scheduleOf([], { signatur: 'a' }))).ok, false)
})

test('another run has another seed with the same low byte', () => {
  const seeds = [0, 1, 2 ** 32 - 1].map(
    (offset) => reseeded(scheduleOf([], { seed: 2 ** 32 - 3 }), offset).seed,
  )
  assert.deepEqual(seeds, [2 ** 32 - 3, 253, 2 ** 32 - 259])
})

test('a schedule in words has its settings, and the time between its steps', () => {
  const steps = [
    stepOf('cut', { direction: 'in', protocol: 'udp' }),
    stepOf('leave', { atMs: 1000 }),
  ]
  assert.equal(
    scheduleText(scheduleOf(steps, { features: { label: 'a' } })),
    '3 members with label=a; cut the UDP packets to member 2 for 4 s; after 1 s, make member 2 leave',
  )
  for (const schedule of drawn(300)) assert.doesNotMatch(scheduleText(schedule), /undefined|NaN|–/)
})
