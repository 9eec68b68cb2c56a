import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, bare, C, D, SELF, STRANGER } from '../../support/bench.ts'
import {
  ackUntil,
  addresses,
  drain,
  effectsOf,
  pingRequests,
  update,
} from '../../support/protocol-steps.ts'

/** The suspicion timeout, plus one probe interval because another member raised the suspicion. */
const START_MS = 3000
const ROUND_MS = 50

/** C is suspect, and the first round of its check has just been sent. */
function checking(settings = {}, members = [B, C]) {
  const bench = new Bench({ witnessCount: 3, isolationMs: 5000, ...settings }, members)
  bench.hear(update(C, 'suspect', 0, B))
  drain(bench, C)
  ackUntil(bench, START_MS)
  const rounds = () => pingRequests(bench).filter(({ to }) => to === C)
  const reply = (kind: 'ack' | 'nack', from = B, round = -1) =>
    bench.receive(from, { kind, sequence: rounds().at(round)?.sequence ?? -1, ...bare })
  const nextRound = () => ackUntil(bench, bench.nowMs + ROUND_MS)
  const nackRounds = (count: number) => {
    for (let round = 0; round < count; round++) {
      reply('nack')
      nextRound()
    }
  }
  return { bench, rounds, reply, nextRound, nackRounds }
}

describe('a witness check', () => {
  test('starts by sending the suspicion to a live witness and to the suspect', () => {
    const { bench } = checking({}, [B, C, D])
    const [toWitness, toSuspect, ...others] = pingRequests(bench)
    assert.ok([B, D].includes(toWitness.to))
    assert.deepEqual(toSuspect, { ...toWitness, to: C })
    assert.deepEqual([toSuspect.target, toSuspect.updates], [C, [update(C, 'suspect', 0, B)]])
    assert.deepEqual(others, [])
  })

  test('declares and gossips the death at the last required nack', () => {
    const { bench, reply, nackRounds } = checking()
    nackRounds(2)
    assert.equal(bench.status(C), 'suspect')
    reply('nack')
    assert.equal(bench.status(C), 'dead')
    assert.equal(bench.swim.totals().newsQueued, 1)
    assert.equal(bench.swim.counters.acksStray, 0)
    assert.deepEqual(bench.events('suspicion-stage'), [
      {
        kind: 'suspicion-stage',
        member: C,
        cycle: undefined,
        outcome: 'confirmed',
        stage: 'witness-check',
        startedMs: START_MS,
        endedMs: START_MS + 2 * ROUND_MS,
        nacks: 3,
      },
    ])
  })

  for (const [sender, from] of Object.entries({ witness: B, suspect: C })) {
    test(`counts nacks from zero again after an ack from the ${sender}`, () => {
      const { bench, reply, nextRound, nackRounds } = checking()
      nackRounds(2)
      reply('ack', from)
      nextRound()
      nackRounds(2)
      assert.equal(bench.status(C), 'suspect')
      reply('nack')
      assert.equal(bench.status(C), 'dead')
    })
  }

  test('counts one nack per round, and none after the ack of that round', () => {
    const { bench, reply, nextRound } = checking({ witnessCount: 2 })
    reply('ack')
    reply('nack')
    nextRound()
    reply('nack')
    reply('nack')
    assert.equal(bench.status(C), 'suspect')
  })

  test('ignores nacks from anyone but the witness', () => {
    const { bench, reply } = checking({ witnessCount: 1 })
    reply('nack', STRANGER)
    assert.equal(bench.swim.counters.acksStray, 1)
    reply('nack', C)
    assert.equal(bench.status(C), 'suspect')
  })

  test('accepts a nack for less than one probe interval after its request', () => {
    for (const [delayMs, status] of [
      [999, 'dead'],
      [1000, 'suspect'],
    ] as const) {
      const { bench, reply } = checking({ witnessCount: 1 })
      bench.nowMs += delayMs
      reply('nack')
      assert.equal(bench.status(C), status)
    }
  })

  test('does not apply a nack to a later suspicion of the same member', () => {
    const { bench, reply } = checking({ witnessCount: 1 })
    bench.hear(update(C, 'suspect', 1, B))
    reply('nack')
    assert.equal(bench.status(C), 'suspect')
  })

  test('ends when the suspect refutes the suspicion', () => {
    const { bench, rounds } = checking()
    bench.answer(C, [update(C, 'alive', 1)])
    ackUntil(bench, 20_000)
    assert.deepEqual([bench.status(C), rounds().length], ['alive', 1])
  })

  test('slows from twenty rounds per interval to one after an interval without a nack', () => {
    const silent = checking()
    ackUntil(silent.bench, START_MS + 2999)
    assert.equal(silent.rounds().length, 22)

    const nacked = checking()
    ackUntil(nacked.bench, START_MS + 500)
    nacked.reply('nack')
    ackUntil(nacked.bench, START_MS + 2999)
    assert.equal(nacked.rounds().length, 32)
  })

  test('keeps its pace when another member confirms the suspicion', () => {
    const { bench, reply, nackRounds } = checking({}, [B, C])
    nackRounds(2)
    bench.hear(update(C, 'suspect', 0, D))
    reply('nack')
    assert.equal(bench.status(C), 'dead')
  })

  for (const [name, members, waitMs] of [
    ['after the isolation time if no witness replies', [B, C], 5000],
    ['after one probe interval if there is no witness', [C], 1000],
  ] as const) {
    test(`declares the death without gossiping it ${name}`, () => {
      const { bench } = checking({}, [...members])
      ackUntil(bench, START_MS + waitMs - 1)
      assert.equal(bench.status(C), 'suspect')
      ackUntil(bench, START_MS + waitMs)
      assert.deepEqual([bench.status(C), bench.swim.totals().newsQueued], ['dead', 0])
      assert.equal(bench.events('member').at(-1)?.by, SELF)
      assert.ok(pingRequests(bench).every(({ to }) => to === B || to === C))
    })
  }

  test('does not count a pause of this agent towards the isolation time', () => {
    const { bench } = checking()
    bench.nowMs += 60_000
    ackUntil(bench, bench.nowMs)
    assert.equal(bench.status(C), 'suspect')
  })

  test('uses another suspect as the witness only if no member is alive', () => {
    for (const [members, witness] of [
      [[B, C], B],
      [[B, C, D], D],
    ] as const) {
      const bench = new Bench({ witnessCount: 3 }, members)
      for (const member of [B, C]) bench.hear(update(member, 'suspect', 0, STRANGER))
      ackUntil(bench, START_MS + 500)
      const asked = pingRequests(bench).filter(({ to, target }) => target === C && to !== C)
      assert.deepEqual(
        asked.map(({ to }) => to),
        Array(11).fill(witness),
      )
    }
  })

  test('sends nothing to a suspect that has never sent a message', () => {
    const bench = new Bench({ witnessCount: 1, tcpPing: true, probeIntervalMs: 3_600_000 }, [B])
    bench.hear(update(STRANGER, 'alive'))
    bench.hear(update(STRANGER, 'suspect', 0, B))
    bench.nowMs = 3_602_000
    bench.feed({ kind: 'wake' })
    assert.deepEqual(
      pingRequests(bench).map(({ to, target }) => [to, target]),
      [[B, STRANGER]],
    )
    assert.deepEqual(effectsOf(bench, 'tcp-ping'), [])
  })

  test('sends a TCP ping in every second round until the port accepts one', () => {
    const { bench, nextRound } = checking({ tcpPing: true })
    const pings = () => effectsOf(bench, 'tcp-ping')
    const afterRound = () => {
      nextRound()
      return pings().length
    }
    assert.equal(pings().length, 1)
    bench.feed({ kind: 'tcp-ping-step', id: pings()[0].id, step: 'refused' })
    assert.deepEqual([afterRound(), afterRound()], [1, 2])
    bench.feed({ kind: 'tcp-ping-step', id: pings()[1].id, step: 'connected' })
    assert.deepEqual([afterRound(), afterRound()], [2, 2])
    ackUntil(bench, START_MS + 999)
    assert.equal(effectsOf(bench, 'tcp-ping-end').length, 0)
    ackUntil(bench, START_MS + 1000)
    assert.equal(effectsOf(bench, 'tcp-ping-end').length, 1)
  })

  test('shares a limit of 256 rounds per probe interval with all other checks', () => {
    const suspects = addresses(20)
    const bench = new Bench({ witnessCount: 3 }, [B, ...suspects])
    for (const member of suspects) bench.hear(update(member, 'suspect', 0, B))
    const rounds = () => pingRequests(bench).filter(({ to }) => to === B).length
    ackUntil(bench, START_MS + 999)
    assert.equal(rounds(), 256)
    ackUntil(bench, START_MS + 1000)
    assert.equal(rounds(), 276)
  })
})
