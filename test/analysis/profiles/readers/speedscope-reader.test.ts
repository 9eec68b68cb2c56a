import assert from 'node:assert/strict'
import { test } from 'node:test'
import { foldedStacks } from '../../../../analysis/profiles/readers/folded.ts'
import { parseJsonProfile } from '../../../../analysis/profiles/readers/json-profile.ts'
import { speedscopeJson } from '../../../../analysis/profiles/readers/speedscope.ts'
import { parseSpeedscope } from '../../../../analysis/profiles/readers/speedscope-reader.ts'
import { profileFrom } from '../../../support/arbitrary-profile.ts'

const read = (profile: object) =>
  parseSpeedscope(
    JSON.stringify({
      shared: { frames: [{ name: 'a' }, { name: 'b', file: null }] },
      profiles: [{ name: 't', ...profile }],
    }),
    '',
  )

test('our own file is read back with its kinds, threads, files and sample counts', () => {
  const written = [
    profileFrom({ 'protocol;run;handle@agent/protocol/swim.ts': 30, 'protocol;run': 7 }),
    profileFrom({ 'main;epoll_wait': 5 }, { kind: 'off-cpu' }),
  ]
  const facts = (profiles: typeof written) =>
    profiles.map((one) => [one.kind, foldedStacks(one), one.problems])
  assert.deepEqual(facts(parseSpeedscope(speedscopeJson('x', written), 'x')), facts(written))
})

test('sampled profiles of other tools have a sample for each entry, or count them in their weights', () => {
  const samples = [[0], [0, 1], [0, 1]]
  const [timed] = read({ type: 'sampled', unit: 'milliseconds', samples, weights: [10, 10, 10] })
  assert.deepEqual(
    [timed?.threads[0]?.tree.self, timed && foldedStacks(timed)],
    [[0, 0.01, 0.02], 't;a 1\nt;a;b 2\n'],
  )
  const [counted] = read({ type: 'sampled', unit: 'none', samples, weights: [40, 5, 5] })
  assert.equal(counted && foldedStacks(counted), 't;a 40\nt;a;b 10\n')
})

test('in an evented profile, the time between two events belongs to the innermost open frame', () => {
  const events = [
    ['O', 0, 0],
    ['O', 1, 1],
    ['C', 1, 7],
    ['C', 0, 9],
    ['O', 0, 20],
    ['C', 0, 21],
  ].map(([type, frame, at]) => ({ type, frame, at }))
  const [profile] = read({ type: 'evented', unit: 'seconds', events })
  assert.deepEqual(
    [profile?.kind, profile?.threads[0]?.tree.self, profile?.counts],
    ['wall', [0, 4, 6], 'records'],
  )
})

test('invalid input yields no profile', () => {
  assert.deepEqual(parseSpeedscope('{"shared": {', ''), [])
  assert.deepEqual(read({ type: 'sampled', unit: 'seconds', samples: 3, weights: [1] }), [])
})

test('an invalid sample is left out and counted, and the others are read', () => {
  const samples = [[0], [0], [1], [-1], [1], [0]]
  const [profile] = read({
    type: 'sampled',
    unit: 'seconds',
    samples,
    weights: [1, -2, 1, 1, null, 1],
  })
  assert.deepEqual(
    [foldedStacks(profile), profile.problems.map(({ count }) => count)],
    ['t;a 2\nt;b 1\n', [2, 1]],
  )
})

test('the lines of a Python function are one function, and a profile without samples is left out', () => {
  const frames = [12, 15].map((line) => ({ name: 'merge', file: '/srv/member.py', line }))
  const profiles = [
    { type: 'sampled', unit: 'bytes', samples: [], weights: [] },
    { type: 'sampled', unit: 'none', samples: [[0], [1]], weights: [2, 3] },
  ]
  const text = JSON.stringify({ shared: { frames }, profiles })
  assert.deepEqual(parseJsonProfile(text, { thread: '', title: '' })?.map(foldedStacks), [
    ';merge (/srv/member.py) 5\n',
  ])
})

test('threads with equally many samples may have been sampled while they waited', () => {
  const warned = (...counts: number[]) => {
    const profiles = counts.map((count) => ({
      ...{ type: 'sampled', unit: 'seconds' },
      ...{ samples: Array(count).fill([0]), weights: Array(count).fill(0.01) },
    }))
    const frames = [{ name: '__init__', file: '<string>' }]
    const read = parseSpeedscope(JSON.stringify({ shared: { frames }, profiles }), '')
    assert.equal(read[0]?.frames[0]?.layer, 'python')
    return read.flatMap(({ problems }) => problems.map(({ count }) => count))
  }
  assert.deepEqual([warned(300, 299, 20), warned(300, 200), warned(5, 5)], [[300, 299], [], []])
})

test('counts are not added to times, in whichever order they come', () => {
  const profiles = [
    { type: 'sampled', unit: 'count', samples: [[0], [1]], weights: [900, 3] },
    { type: 'sampled', unit: 'milliseconds', samples: [[0], [1]], weights: [250, 500] },
  ]
  for (const order of [profiles, profiles.toReversed()]) {
    const text = JSON.stringify({
      shared: { frames: [{ name: 'a' }, { name: 'b' }] },
      profiles: order,
    })
    assert.deepEqual(
      parseSpeedscope(text, '').map(({ unit, threads, problems }) => [
        unit,
        threads[0].tree.self,
        problems[0].count,
      ]),
      [['seconds', [0, 0.25, 0.5], 1]],
    )
  }
})
