/** Tests the scoring and the run planning of the diagnosis accuracy benchmark. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Answer, judge } from './judge.ts'
import { planRuns } from './plan.ts'

const CRASH = { name: 'crash', victim: 1, partner: 2 } as const
const HEALTHY: Answer = { status: 'healthy', findings: [] }

/** Each finding is written as `member cause`. */
function answer(...findings: string[]): Answer {
  const parsed = findings.map((finding) => finding.split(' '))
  return {
    status: 'problems',
    findings: parsed.map(([member = '', cause = '']) => ({ member, cause, isCertain: true })),
  }
}

test('the accuracy benchmark credits only the right member with the right cause', () => {
  const cases: [Answer, string][] = [
    [answer('node-1 down'), 'right cause'],
    [answer('10.88.0.1:7946 down'), 'right cause'],
    [answer('node-1 unreachable'), 'symptom only'],
    [answer('node-1 down', 'node-1 mtu'), 'wrong cause'],
    [answer('node-10 down'), 'innocent blamed'],
    [answer('node-1 down', 'node-2 down'), 'innocent blamed'],
    [HEALTHY, 'false all-clear'],
  ]
  for (const [given, outcome] of cases) assert.equal(judge([CRASH], given, false).outcome, outcome)
  assert.equal(judge([], answer('node-1 down'), false).outcome, 'false alarm')
  const pair = [CRASH, { ...CRASH, victim: 3 }]
  assert.equal(judge(pair, answer('node-1 down'), false).outcome, 'member missed')
})

test("a fault that missed the observer excuses only the observer's view", () => {
  const planted = [{ ...CRASH, name: 'mtu', missedObserver: true }] as const
  assert.equal(judge(planted, HEALTHY, true).outcome, 'not observable')
  assert.equal(judge(planted, HEALTHY, false).outcome, 'false all-clear')
})

test('a seed determines the runs, and no member has two roles', () => {
  assert.deepEqual(planRuns(7), planRuns(7))
  for (const { size, observer, faults } of planRuns(7).filter(({ shape }) => !shape)) {
    const roles = [observer, ...faults.flatMap(({ victim, partner }) => [victim, partner])]
    assert.equal(new Set(roles).size, roles.length)
    assert.ok(size >= 4 && size <= 16 && roles.every((member) => member <= size))
  }
})

test('healthy runs, groups and sequences are scored on their own terms', () => {
  const outcome = (planted: Parameters<typeof judge>[0], given: Answer): string =>
    judge(planted, given, false).outcome
  assert.deepEqual([judge([], HEALTHY, false).hasFault, outcome([], HEALTHY)], [false, 'healthy'])
  const mass = [{ ...CRASH, name: 'mass-termination', group: [3, 4] }] as const
  const both = answer('node-3 down', 'node-4 down')
  assert.equal(outcome(mass, { ...both, incidents: [{}] }), 'right cause')
  assert.equal(outcome(mass, { ...both, incidents: [{}, {}] }), 'wrong grouping')
  assert.equal(outcome(mass, answer('node-3 down')), 'member missed')
  const sequence = [{ ...CRASH, name: 'udp-blocked' }, CRASH] as const
  assert.equal(outcome(sequence, answer('node-1 down', 'node-1 udp-blocked')), 'right cause')
  assert.equal(outcome(sequence, answer('node-1 udp-blocked')), 'member missed')
  assert.equal(
    outcome([{ ...CRASH, name: 'cluster-loss' }], answer('node-1 packet-loss')),
    'innocent blamed',
  )
})
