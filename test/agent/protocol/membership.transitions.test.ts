import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { MemberUpdate, Status } from '../../../agent/protocol/message.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { Swim } from '../../../agent/protocol/swim.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { B, Bench, bare, C, D, SELF, STRANGER } from '../../support/bench.ts'
import { ackUntil, drain, effectsOf, piggybacked, update } from '../../support/protocol-steps.ts'

/** An agent that knows C in this status at incarnation 1, and has no queued updates. */
function knowing(status: Status, settings = {}): Bench {
  const bench = new Bench(settings, [B, C, D])
  bench.hear(update(C, status, 1, status === 'suspect' ? B : undefined))
  drain(bench, B)
  return bench
}

describe('gossip about a known member', () => {
  // The columns are the known status, the update, the new state and reason, the end of the suspicion, and what is passed on.
  for (const [known, status, incarnation, event, outcome, passedOn] of [
    ['alive', 'alive', 1, '', '', ''],
    ['alive', 'alive', 2, 'alive gossip', '', 'alive 2'],
    ['alive', 'suspect', 0, '', '', 'alive 1'],
    ['alive', 'suspect', 1, 'suspect gossip', '', 'suspect 1'],
    ['alive', 'dead', 0, '', '', 'alive 1'],
    ['alive', 'dead', 1, 'dead gossip', '', 'dead 1'],
    ['alive', 'left', 0, '', '', ''],
    ['alive', 'left', 1, 'left left', '', 'left 1'],
    ['suspect', 'alive', 1, '', '', ''],
    ['suspect', 'alive', 2, 'alive refuted', 'refuted', 'alive 2'],
    ['suspect', 'suspect', 0, '', '', ''],
    ['suspect', 'suspect', 1, '', '', 'suspect 1'],
    ['suspect', 'suspect', 2, 'suspect gossip', 'superseded', 'suspect 2'],
    ['suspect', 'dead', 0, '', '', ''],
    ['suspect', 'dead', 1, 'dead gossip', 'confirmed', 'dead 1'],
    ['suspect', 'left', 1, 'left left', 'superseded', 'left 1'],
    ['dead', 'alive', 1, '', '', ''],
    ['dead', 'alive', 2, 'alive joined', '', 'alive 2'],
    ['dead', 'suspect', 1, '', '', ''],
    ['dead', 'suspect', 2, 'suspect gossip', '', 'suspect 2'],
    ['dead', 'left', 1, 'left left', '', 'left 1'],
    ['left', 'suspect', 1, '', '', 'left 1'],
    ['left', 'dead', 1, '', '', 'left 1'],
    ['left', 'alive', 2, 'alive joined', '', 'alive 2'],
  ] as const) {
    test(`${known} 1, then ${status} ${incarnation}: ${event || 'no state change'}`, () => {
      const bench = knowing(known)
      const heard = update(C, status, incarnation, status === 'suspect' ? D : undefined)
      assert.equal(bench.swim.isOld(heard), passedOn === '')
      const before = { ...bench.swim.counters }
      bench.hear(heard)
      const counted = (name: keyof typeof before) => bench.swim.counters[name] - before[name]
      const events = bench.events('member').map(({ status, why }) => `${status} ${why}`)
      const outcomes = bench.events('suspicion').map(({ outcome }) => outcome)
      const sent = piggybacked(bench, B).map((one) => `${one.status} ${one.incarnation}`)
      assert.deepEqual([events, outcomes, sent].map(String), [event, outcome, passedOn])
      assert.deepEqual(
        [
          counted('suspicionsStarted'),
          counted('suspicionsRefuted'),
          counted('suspicionsConfirmed'),
        ],
        [event.startsWith('suspect'), outcome === 'refuted', outcome === 'confirmed'].map(Number),
      )
    })
  }

  test('replaces its metadata, which the event and later state syncs carry', () => {
    const bench = knowing('alive')
    const heard = { ...update(C, 'alive', 2), metadata: 'rack=7' }
    bench.hear(heard)
    assert.deepEqual(bench.events('member'), [{ ...heard, kind: 'member', atMs: 0, why: 'gossip' }])
    assert.deepEqual(bench.swim.members()[2], heard)
    bench.hear(update(C, 'dead', 2, D))
    assert.equal(bench.events('member')[1]?.by, D)
    assert.deepEqual(bench.swim.members()[2], update(C, 'dead', 2))
  })

  test('does not restart the retransmissions of a correction that is still queued', () => {
    const bench = knowing('alive')
    bench.hear(update(C, 'dead', 0))
    for (let sent = 0; sent < 5; sent++) piggybacked(bench, B)
    bench.hear(update(C, 'dead', 0))
    assert.deepEqual([piggybacked(bench, B).length, piggybacked(bench, B).length], [1, 0])
  })
})

test('a suspicion records each reporter once, up to the confirmation count, and never the suspect', () => {
  const bench = knowing('suspect', { confirmationCount: 2 })
  for (const by of [B, C, D, D, STRANGER, '10.0.0.98:9000']) bench.hear(update(C, 'suspect', 1, by))
  bench.hear(update(C, 'alive', 2))
  assert.deepEqual(
    bench.events('suspicion')[0]?.accusers.map(({ by }) => by),
    [B, D, STRANGER],
  )
})

describe('a dead member', () => {
  test('is reaped after the retention time', () => {
    const bench = knowing('dead', { reapMs: 5000 })
    ackUntil(bench, 4999)
    assert.deepEqual(bench.swim.totals().members, { alive: 3, suspect: 0, dead: 1, left: 0 })
    ackUntil(bench, 5000)
    assert.deepEqual(bench.swim.totals().members, { alive: 3, suspect: 0, dead: 0, left: 0 })
    assert.deepEqual(bench.events('member'), [
      { kind: 'member', atMs: 5000, member: C, status: 'reaped', incarnation: 1, why: 'reaped' },
    ])
  })

  for (const [status, incarnation, later] of [
    ['alive', 2, 'alive'],
    ['suspect', 2, 'suspect'],
    ['left', 1, 'left'],
  ] as const) {
    test(`is not reaped at that time if it has become ${status}`, () => {
      const bench = knowing('dead', { reapMs: 5000 })
      ackUntil(bench, 4000)
      bench.hear(update(C, status, incarnation))
      ackUntil(bench, 5500)
      assert.equal(bench.status(C), later)
    })
  }

  for (const status of ['alive', 'suspect'] as const) {
    test(`can be reported by this agent's probes again once it is ${status}`, () => {
      const bench = new Bench({}, [C])
      bench.hear(update(C, 'dead'))
      bench.hear(update(C, status, 1, B))
      bench.pass(4000)
      assert.equal(bench.events('suspicion')[0]?.accusers.at(-1)?.by, SELF)
    })
  }
})

describe('the time from a suspicion to a death', () => {
  const GRACE = { tcpPing: true, pauseGraceMs: 700 }

  /** Fails one probe cycle of C, and returns the events of the suspicion with times relative to its start. */
  function afterFailedProbe(settings, isPortOpen: boolean) {
    const bench = new Bench(settings, [C])
    bench.nextPing()
    bench.pass(500)
    const [ping] = effectsOf(bench, 'tcp-ping')
    if (isPortOpen) bench.feed({ kind: 'tcp-ping-step', id: ping.id, step: 'connected' })
    bench.pass(10_000)
    const [{ startedMs, endedMs }] = bench.events('suspicion')
    const since = (atMs: number) => Math.round(atMs - startedMs)
    const stages = bench
      .events('suspicion-stage')
      .map((one) => [one.stage, one.cycle, since(one.startedMs), since(one.endedMs)])
    return { durationMs: since(endedMs), stages }
  }

  test('includes the pause grace only if the port accepted a connection', () => {
    assert.deepEqual(afterFailedProbe(GRACE, false), { durationMs: 2000, stages: [] })
    assert.deepEqual(afterFailedProbe({ tcpPing: true }, true), { durationMs: 2000, stages: [] })
    assert.deepEqual(afterFailedProbe(GRACE, true), {
      durationMs: 2700,
      stages: [['pause-grace', 1, 2000, 2700]],
    })
  })

  test('includes the witness check after the pause grace', () => {
    assert.deepEqual(afterFailedProbe({ ...GRACE, witnessCount: 2 }, true), {
      durationMs: 3700,
      stages: [
        ['pause-grace', 1, 2000, 2700],
        ['witness-check', 1, 2700, 3700],
      ],
    })
  })

  test('is longer by the grace and one interval for a suspicion known only from gossip', () => {
    for (const [settings, endedMs] of [
      [{}, 2000],
      [GRACE, 3700],
    ] as const) {
      const bench = knowing('suspect', settings)
      ackUntil(bench, 5000)
      assert.equal(bench.events('suspicion')[0]?.endedMs, endedMs)
      assert.deepEqual(bench.events('suspicion-stage'), [])
    }
  })
})

test('a full member list replaces only a silent member, and only with one that has replied', () => {
  const random = seededRandom(1, 0)
  const options = { self: SELF, seeds: [B], random, membersMax: 2, updateSizeBytes: () => 16 }
  const swim = new Swim({ ...options, config: configFrom('default') })
  const introduce = (from: string) => {
    const updates: MemberUpdate[] = [update(from, 'alive')]
    const message = { kind: 'ping', sequence: 1, ...bare } as const
    for (const effect of swim.handle({ kind: 'datagram', from, message }, 0)) {
      if (effect.kind !== 'send' || effect.message.kind !== 'ping-req') continue
      const { sequence } = effect.message
      swim.handle({ kind: 'datagram', from, message: { kind: 'ack', sequence, updates } }, 0)
    }
    return swim.members().map(({ member }) => member)
  }
  swim.handle({ kind: 'start' }, 0)
  const members = [B, C].map((member) => update(member, 'alive'))
  swim.handle({ kind: 'exchange-answer', from: B, members }, 0)
  const gossip = { kind: 'gossip', updates: [update(D, 'alive')] } as const
  swim.handle({ kind: 'datagram', from: B, message: gossip }, 0)
  assert.equal(swim.refused.members, 1)
  assert.deepEqual(introduce(D), [SELF, B, D])
  assert.deepEqual(introduce(STRANGER), [SELF, B, D])
  assert.equal(swim.refused.members, 2)
})
