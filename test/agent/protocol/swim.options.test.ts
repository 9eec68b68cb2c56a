import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Effect } from '../../../agent/protocol/input.ts'
import { INCARNATION_MAX, incarnationAfter } from '../../../agent/protocol/precedence.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { Roster } from '../../../agent/protocol/roster.ts'
import { Swim } from '../../../agent/protocol/swim.ts'
import { B, Bench, bare, C, SELF } from '../../support/bench.ts'
import { addresses, effectsOf, update } from '../../support/protocol-steps.ts'

/** A started agent that already knows B and C. Its first probe cycle is due at 500 ms. */
function agent(options = {}, settings = {}) {
  const swim = new Swim({
    self: SELF,
    seeds: [B],
    roster: new Roster([SELF, B, C]),
    random: () => 0.5,
    updateSizeBytes: ({ metadata = '' }) => 16 + metadata.length,
    ...options,
    config: configFrom('default', { gossipIntervalMs: 0, ...settings }),
  })
  const started = swim.handle({ kind: 'start' }, 0)
  const receive = (message) => swim.handle({ kind: 'datagram', from: B, message }, 0)
  return { swim, started, receive, wake: (nowMs: number) => swim.handle({ kind: 'wake' }, nowMs) }
}

const messages = (effects: readonly Effect[]) =>
  effects.flatMap((effect) => (effect.kind === 'send' ? effect.message : []))

test('an agent with a roster has joined without sending anything, and probes after a random offset', () => {
  const { swim, started } = agent()
  assert.deepEqual(started, [{ kind: 'report', event: { kind: 'joined', atMs: 0, attempts: 0 } }])
  assert.deepEqual([swim.deadlineMs(), swim.isQuiet, swim.answersPlainly], [500, true, true])
})

test('an agent is not quiet while a probe is open, or once it is leaving', () => {
  const probing = agent()
  probing.wake(500)
  assert.equal(probing.swim.isQuiet, false)
  const { swim, receive } = agent({}, { retransmitFactor: 1 })
  swim.handle({ kind: 'leave' }, 0)
  assert.deepEqual([swim.totals().newsQueued, swim.isQuiet, swim.answersPlainly], [0, false, true])
  assert.equal(messages(receive({ kind: 'ping', sequence: 1, ...bare }))[0].kind, 'ack')
  swim.handle({ kind: 'wake' }, 1000)
  assert.equal(swim.answersPlainly, false)
})

test('sequence numbers start at a random value and wrap at 32 bits, as incarnations do at their maximum', () => {
  const first = (options: object) => messages(agent(options).wake(500))[0].sequence
  assert.deepEqual([first({}), first({ firstSequence: 2 ** 32 - 1 })], [2 ** 31 + 1, 0])
  assert.deepEqual([INCARNATION_MAX - 1, INCARNATION_MAX].map(incarnationAfter), [
    INCARNATION_MAX,
    0,
  ])
})

describe('a probe whose ack the simulation can predict', () => {
  const foresee = (_target: string, nowMs: number) => nowMs + 1

  test('is reported without being sent', () => {
    const [report, ...others] = agent({ foresee }).wake(500)
    assert.deepEqual([report.event.outcome, report.event.ackMs, others], ['acked', 501, []])
  })

  test('is sent if it would carry trace context, an update or a suspicion', () => {
    assert.equal(
      messages(agent({ foresee }, { contextOnWire: true }).wake(500))[0].context?.sampled,
      true,
    )
    const queued = agent({ foresee })
    queued.swim.handle({ kind: 'set-metadata', metadata: 'm' }, 0)
    assert.equal(messages(queued.wake(500)).length, 1)
    const { swim, receive, wake } = agent({ foresee }, { retransmitFactor: 1 })
    receive({ kind: 'ping', sequence: 1, updates: [update(B, 'suspect'), update(C, 'suspect')] })
    assert.deepEqual([swim.totals().newsQueued, messages(wake(500)).length], [0, 1])
  })

  test('is sent while another probe is open', () => {
    const { wake } = agent({ foresee: (_target, nowMs) => (nowMs === 1500 ? 1501 : undefined) })
    wake(600)
    assert.equal(messages(wake(1500)).at(-1)?.kind, 'ping')
  })
})

test('the reply to a status query has the metadata only if the update fits in 64 bytes', () => {
  const replied = (length: number) => {
    const query = { kind: 'ping-req', sequence: 1, target: SELF, ...bare }
    return messages(agent({ metadata: 'm'.repeat(length) }).receive(query))[0].updates[0].metadata
      ?.length
  }
  assert.deepEqual([replied(48), replied(49)], [48, undefined])
})

test('metadata is limited to 512 bytes from the start', () => {
  assert.equal(agent({ metadata: 'é'.repeat(256) }).swim.members()[0].metadata?.length, 256)
  assert.throws(() => agent({ metadata: `${'é'.repeat(256)}m` }), RangeError)
})

test('a state sync may add 4,096 members to the number known, and the excess is counted', () => {
  const refused = (count: number) => {
    const bench = new Bench({}, [B])
    const members = Array(count).fill(update(B, 'alive'))
    bench.feed({ kind: 'exchange-request', stream: 1, from: B, members })
    return bench.swim.refused.exchange
  }
  assert.deepEqual([4000, 4097, 4098].map(refused), [0, 0, 1])
})

test('only a state sync with a single entry about its receiver is a TCP ping', () => {
  const replyLength = (from: string, ...members: string[]) => {
    const bench = new Bench({}, [B, ...addresses(2)])
    bench.feed({
      kind: 'exchange-request',
      stream: 1,
      from,
      members: members.map((one) => update(one, 'alive')),
    })
    return effectsOf(bench, 'exchange-reply')[0].members.length
  }
  assert.deepEqual(
    [replyLength(B, SELF), replyLength(B, B), replyLength(B, SELF, B), replyLength(SELF, SELF)],
    [1, 4, 4, 4],
  )
})
