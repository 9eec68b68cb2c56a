import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  achievedPhases,
  inapplicableOf,
  lackedBy,
  listRequired,
  requiredOf,
  secondProfileOf,
} from '../../../../analysis/cost/judgement/required-evidence.ts'
import { COST_PHASES } from '../../../../analysis/records/cost.ts'

const namesOf = (metrics) => metrics.map(({ phase, measure }) => `${phase}.${measure}`)
const run = (side, offers, isCounted = true) => ({ side, offers, isCounted, phases: {} })
const required = (runs, phases, more) =>
  namesOf(
    listRequired(
      { among: 'peers', base: { subject: 'a' }, candidate: { subject: 'a' }, runs, ...more },
      phases,
    ),
  )

test('a commit cannot shed a measure, but two programs need only what both offer', () => {
  const runs = [
    run('base', ['allocations', 'sentBytes']),
    run('candidate', ['sentBytes', 'syscalls']),
  ]
  assert.deepEqual(required(runs, ['idle']), [
    'idle.instructions',
    'idle.allocations',
    'idle.sentBytes',
  ])
  assert.deepEqual(required(runs, ['idle'], { candidate: { subject: 'b' } }), [
    'idle.instructions',
    'idle.sentBytes',
  ])
})

test('a plain run that offered nothing still owes CPU time and resident memory', () => {
  for (const [one, expected] of [
    [run('base', undefined, false), ['idle.instructions', 'idle.cpuS', 'retained.residentBytes']],
    [run('base', ['sentBytes'], false), ['idle.instructions', 'idle.sentBytes']],
    [run('base', undefined), ['idle.instructions']],
  ])
    assert.deepEqual(required([one], ['idle', 'retained']), expected)
})

test('once CPU time stands in for instructions, counted runs add nothing', () => {
  assert.deepEqual(required([run('base', ['allocations'])], ['idle'], { uncountedBecause: 'x' }), [
    'idle.cpuS',
  ])
})

test('updates apply if they are offered, and syncs and suspicions among scripted peers', () => {
  const phasesOf = (among, offers) =>
    required([run('base', offers)], COST_PHASES, { among }).map((name) => name.split('.')[0])
  assert.deepEqual(phasesOf('peers', []), ['join', 'idle', 'sync', 'suspicion', 'turnover'])
  assert.deepEqual(phasesOf('copies', ['updates']), ['join', 'idle', 'updates', 'turnover'])
})

test('live memory of a join and waiting at rest are optional', () => {
  assert.deepEqual(
    required([run('base', ['liveBytes', 'blockedS'])], ['join', 'idle', 'retained']),
    ['join.instructions', 'join.blockedS', 'idle.instructions', 'retained.liveBytes'],
  )
})

test('a run lacks what it offered and its own main measure, in the phases that were asked of it', () => {
  const lacked = (one) =>
    namesOf(lackedBy({ ...one, phases: { join: { instructions: 0 } } }, 'peers', ['join', 'idle']))
  assert.deepEqual(lacked(run('base', ['sentBytes'])), [
    'join.sentBytes',
    'idle.instructions',
    'idle.sentBytes',
  ])
  assert.deepEqual(lacked(run('base', undefined, false)), ['join.cpuS', 'idle.cpuS'])
})

test('only the phases before an unachieved one are achieved', () => {
  assert.deepEqual(achievedPhases(COST_PHASES, { phase: 'sync' }), ['join', 'idle'])
  assert.deepEqual(achievedPhases(COST_PHASES, undefined), COST_PHASES)
})

test('a file of 0.7.0 requires idle, the phases that any run performed, and what any member reported', () => {
  const runs = [
    { phases: {} },
    { phases: { join: { allocatedBytes: 1, liveBytes: 1, sentBytes: 1 } } },
  ]
  assert.deepEqual(namesOf(requiredOf({ runs })), [
    'join.instructions',
    'join.allocatedBytes',
    'join.liveBytes',
    'idle.instructions',
  ])
  assert.deepEqual(namesOf(requiredOf({ runs, required: ['cost.sync.cpuS'] })), ['sync.cpuS'])
})

test('what is achieved and not required is inapplicable', () => {
  const measured = {
    runs: [],
    required: ['cost.join.instructions', 'cost.idle.allocations'],
    unachieved: { phase: 'suspicion' },
  }
  assert.deepEqual(inapplicableOf(measured), ['sync', 'updates', 'allocated', 'live memory'])
})

test('the second profile has its own runs and requirements, and none that explain', () => {
  const secondProfile = { runs: ['second'], required: ['b'], soakRuns: ['soak'] }
  const whole = {
    members: 9,
    runs: ['first'],
    required: ['a'],
    explainingRuns: ['more'],
    secondProfile,
  }
  assert.deepEqual(secondProfileOf(whole), { ...whole, ...secondProfile, explainingRuns: [] })
})
