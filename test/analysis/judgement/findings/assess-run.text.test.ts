/** Each finding of a run states the figures of the record that it comes from. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingOf } from '../../../../analysis/judgement/findings/assess-run.ts'
import { recoveryOf } from '../../../../analysis/judgement/findings/recovery.ts'
import { FLAWLESS, FLAWS, flawed } from '../../../support/flawed-runs.ts'

const fault = (kind, more) => ({
  kind,
  from: null,
  to: ['a'],
  startedAtS: 1,
  endedAtS: null,
  agreedAtS: null,
  ...more,
})
const warned = (...codes) => ({
  warnings: codes.map((code) => ({ code, message: `stored ${code}`, advice: null })),
})
const probes = (more) => ({ probes: { ...FLAWLESS.probes, ...more } })
const found = (kind, changes = FLAWS[kind]) => findingOf({ ...FLAWLESS, ...changes }, kind)
const EXIT = {
  members: ['a'],
  code: 2,
  signal: null,
  afterS: 1.23,
  lastLines: ['one', 'two', 'three', 'four'],
}
const [MISSED] = FLAWS['crashes-missed'].detection

for (const [kind, changes, message, summary] of [
  [
    'exit',
    { exits: [EXIT, { ...EXIT, members: ['b'], isOnStop: true }] },
    /^1 of 3 members exited \(code 2\) after 1\.2 s: one \/ two \/ three$/,
    /^2 of 3 /,
  ],
  [
    'exit-on-stop',
    { exits: [{ ...EXIT, lastLines: [], isOnStop: true }] },
    /^1 of 3 members crashed when told to stop \(code 2\)$/,
  ],
  ['thread-crash', undefined, /^a: index out of bounds/, /kept running: index out of bounds/],
  [
    'thread-crash-on-stop',
    undefined,
    /^a: index out of bounds/,
    /told to stop: index out of bounds/,
  ],
  ['race', undefined, /^a: data race in f and g$/, /^data race in f and g$/],
  ['violation', undefined, /^a: lost key 7$/, /violation: lost key #$/],
  ['not-converged', undefined, /did not all see each other/],
  ['short-of-cpu', undefined, /^short of CPU: .*\d/],
  ['cpu-overload', undefined, /own load made the machine short of CPU/],
  ['unfinished', { outcome: 'failed', warnings: [] }, /failed/],
  [
    'unfinished',
    { outcome: 'failed', ...warned('dirty-tree', 'network-lost') },
    /^stored network-lost$/,
  ],
  ['interrupted', { outcome: 'interrupted', warnings: [] }, /interrupted/, /interrupted/],
  [
    'interrupted',
    { outcome: 'interrupted', ...warned('run-recovered') },
    /^stored run-recovered$/,
    /killed/,
  ],
  ['fell-apart', undefined, /only 2 of 3 alive/],
  [
    'excused-exit',
    { exits: [], perAgent: [{ outcome: 'died' }, { outcome: 'left' }, { outcome: 'died' }] },
    /^2 agents exited/,
  ],
  ['probes-skipped', undefined, /most probes/],
  ['crashes-missed', undefined, /^1 crash not detected/],
  [
    'crashes-missed',
    { detection: [MISSED, MISSED, { ...MISSED, allDeadS: 1 }] },
    /^2 crashes not detected/,
  ],
  ['false-deaths', undefined, /declared dead 1 time$/],
  ['false-suspicions', undefined, /^healthy members suspected 1 time$/],
  ['disturbed-suspicions', undefined, /injected fault suspected 1 time$/],
  [
    'thresholds-missed',
    { thresholds: [{ isMet: true }, { isMet: false }, { isMet: true }] },
    /^1 of 3 thresholds missed$/,
  ],
  ['probes-timed-out', probes({ timedOut: 4 }), /^4 probes timed out$/],
  [
    'many-cycles-skipped',
    probes({ intended: 300, sent: 269, skipped: 31 }),
    /^31 of 300 probe cycles/,
  ],
  ['rtt-unmeasured', undefined, /could not be told apart$/],
]) {
  test(`${kind} says ${message}`, () => {
    const finding = found(kind, changes)
    assert.match(finding.message, message)
    if (summary) assert.match(finding.summary, summary)
  })
}

test('a finding that a flag or an adapter can remedy says so', () => {
  for (const [kind, advice] of [
    ['saturated', /--updates/],
    ['backlog', /--updates/],
    ['updates-unjudged', /--duration/],
    ['rtt-unmeasured', /decoder/],
  ])
    assert.match(found(kind).advice, advice)
})

test('skipped cycles are many above twenty and a tenth', () => {
  for (const [intended, skipped, more, expected] of [
    [100, 20, {}, false],
    [100, 21, {}, true],
    [300, 30, {}, false],
    [100, 50, {}, true],
    [100, 75, {}, true],
    [100, 21, { faults: [fault('pause')] }, false],
  ])
    assert.equal(
      !!found('many-cycles-skipped', {
        ...probes({ intended, skipped, sent: intended - skipped }),
        ...more,
      }),
      expected,
      `${skipped} of ${intended}`,
    )
})

test('a fault explains refused sends and malformed datagrams', () => {
  for (const kind of ['sends-refused', 'malformed-datagrams'])
    assert.deepEqual(
      [[], [fault('pause')]].map((faults) => found(kind, { ...warned(kind), faults })?.message),
      [`stored ${kind}`, undefined],
    )
})

test('unknown peers are no finding if the scripted peers failed or fell behind', () => {
  for (const code of ['peers-behind', 'peers-failed'])
    assert.equal(found('peers-unknown', warned('peers-unknown', code)), undefined)
})

test('unsettled gossip is a backlog, whether or not the run waited for it', () => {
  for (const peers of [undefined, { backlogS: 5 }])
    assert.equal(
      found('gossip-backlog', { ...warned('peers-unsettled'), peers }).message,
      'stored peers-unsettled',
    )
})

test('a failure to recover counts the members', () => {
  const restarted = (member) => ({ member, backAtS: 3, rejoinedAtS: null, allDeadS: 1 })
  const unrejoined = { ...FLAWLESS, detection: [...'aab'].map(restarted) }
  assert.match(recoveryOf(unrejoined, true).failure, /^2 restarted members did not rejoin/)
  assert.match(recoveryOf(unrejoined, false).concern, /^2 restarted .* by the end of the run$/)
  const faults = [fault('join', { to: ['d', 'e'] }), fault('crash')]
  assert.match(
    recoveryOf({ ...flawed(), faults, sizes: [{ least: 2 }] }, false).concern,
    /only 2 of the 4 running/,
  )
})
