import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rttCauseOf } from '../../../../analysis/compare/changes/rtt-cause.ts'
import { siteClause } from '../../../../analysis/round-trips/sites.ts'

const OWN = ['main', 'receive', 'audit', 'journal', 'hash']
const LIBRARY = ['drive', 'wake', 'compact']
const layerOf = (name) => (LIBRARY.includes(name) ? 'library' : 'stdlib')
const USUAL = 'peer works 0.05 main receive'
const FLUSH = 'main receive audit __x64_sys_fsync schedule'

/** The RTT rose by 1 ms. A typical probe is a list of `MEMBER ACTIVITY MILLISECONDS FRAME...`. */
function causeOf(base: string[], candidate: string[], count = 20) {
  const [frames, stacks] = [[], []]
  const frameOf = (name) =>
    frames.push({ name, file: '', layer: OWN.includes(name) ? 'own' : layerOf(name) }) - 1
  const activityOf = (lines) =>
    [USUAL, ...lines].map((line) => {
      const [member, activity, ms, ...names] = line.split(' ')
      return { member, activity, samples: [[stacks.push(names.map(frameOf)) - 1, 1, ms / 1000]] }
    })
  const typicalProbes = {
    base: Array(30).fill(activityOf(base)),
    candidate: Array(count).fill(activityOf(candidate)),
  }
  const cause = rttCauseOf({ frames, stacks, typicalProbes }, 1e-3)
  return cause && `${siteClause(cause.site)}: ${(1000 * cause.addedS).toFixed(2)}`
}

const FOR_DISK = 'the peer waits for the disk in fsync, called from audit'

for (const [name, base, candidate, cause] of [
  ['a new wait', [], [`peer waits 0.9 ${FLUSH}`], `${FOR_DISK}: 0.90`],
  ['a longer wait', [`peer waits 2 ${FLUSH}`], [`peer waits 3 ${FLUSH}`], `${FOR_DISK}: 1.00`],
  [
    'new work beside a longer, unchanged wait',
    [`peer waits 5 ${FLUSH}`],
    [`peer waits 5 ${FLUSH}`, 'peer works 1 main hash'],
    'the peer uses the CPU in hash: 1.00',
  ],
  [
    'new work beside a renamed wait',
    [`peer waits 5 ${FLUSH.replace('audit', 'journal')}`],
    [`peer waits 5 ${FLUSH}`, 'prober works 1 main hash'],
    'the prober uses the CPU in hash: 1.00',
  ],
  [
    'work that a replay has made faster, which is scaled to the measured delay',
    [],
    ['peer works 0.3 main hash', 'peer works 0.1 main journal'],
    'the peer uses the CPU in hash: 0.75',
  ],
  [
    'logging that the profiler has made slower',
    [],
    ['peer works 3 main audit printf __x64_sys_write'],
    'the peer uses the CPU in logging, called from audit: 1.00',
  ],
  [
    "a library's event loop on a new thread",
    [],
    ['peer works 0.6 drive epoll_wait', 'peer works 0.4 drive wake do_futex'],
    'the peer uses the CPU in thread scheduling: 1.00',
  ],
  [
    "work below a library's event loop",
    ['peer works 0.1 drive epoll_wait'],
    ['peer works 0.1 drive epoll_wait', 'peer works 1 drive compact'],
    'the peer uses the CPU in compact: 1.00',
  ],
  [
    'work that is inlined into the receive loop',
    ['peer works 0.1 main receive recvfrom'],
    ['peer works 0.1 main receive recvfrom', 'peer works 1 main receive'],
    'the peer uses the CPU for that time: 1.00',
  ],
  [
    'work that has only moved to another thread',
    ['peer works 2 main hash'],
    ['peer works 2 journal hash', 'peer works 1 do_futex'],
    'the peer uses the CPU in thread scheduling: 1.00',
  ],
  ['work that is a twentieth of the delay', [], ['peer works 0.05 main hash'], undefined],
  [
    'work that differs as two clusters do',
    ['peer works 4 main hash'],
    ['peer works 4.5 main hash'],
    undefined,
  ],
  ['a small part of the delay', [], [`peer waits 0.3 ${FLUSH}`], undefined],
  ['no difference', [`peer waits 5 ${FLUSH}`], [`peer waits 5 ${FLUSH}`], undefined],
]) {
  test(`${name} gives the cause ${cause}`, () => assert.equal(causeOf(base, candidate), cause))
}

test('four probes name no cause', () => {
  assert.equal(causeOf([], [`peer waits 1 ${FLUSH}`], 4), undefined)
})

test('one sample that spans a stall of the profiler does not hide new work', () => {
  const frames = [{ name: 'audit', file: '', layer: 'own' }]
  const probeOf = (ms) => [{ member: 'peer', activity: 'works', samples: [[0, 1, ms / 1000]] }]
  const typicalProbes = {
    base: Array(20).fill([]),
    candidate: [...Array(19).fill(probeOf(2)), probeOf(140)],
  }
  const cause = rttCauseOf({ frames, stacks: [[0]], typicalProbes }, 2e-3)
  assert.equal(cause?.site.function, 'audit')
})
