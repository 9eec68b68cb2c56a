import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { B, Bench, bare, C, D } from '../../support/bench.ts'
import { ackUntil, drain, effectsOf, pingRequests, update } from '../../support/protocol-steps.ts'

/** A probe cycle at its probe timeout, with two relays asked. */
function timedOut(settings = {}) {
  const bench = new Bench(settings, [B, C, D])
  const { to, sequence } = bench.nextPing()
  bench.pass(500)
  const reply = (kind: 'ack' | 'nack', from: string) =>
    bench.receive(from, { kind, sequence, ...bare })
  const tcpStep = (step) =>
    bench.feed({ kind: 'tcp-ping-step', id: effectsOf(bench, 'tcp-ping')[0].id, step })
  return { bench, to, reply, tcpStep, relays: pingRequests(bench).map(({ to }) => to) }
}

function probeCounts({ swim }: Bench) {
  const { probesAcked, probesAckedIndirect, probesTimedOut, acksLate, acksStray } = swim.counters
  const counts = { probesAcked, probesAckedIndirect, probesTimedOut, acksLate, acksStray }
  return Object.fromEntries(Object.entries(counts).filter(([, count]) => count !== 0))
}

describe('a failed probe cycle', () => {
  for (const [nack, nacks, score] of [
    [true, 0, 3],
    [true, 1, 2],
    [true, 2, 1],
    [false, 0, 1],
  ] as const) {
    test(`with ${nacks} of 2 nacks (nack: ${nack}) raises local health to ${score}`, () => {
      const { bench, reply, relays } = timedOut({ nack })
      for (const relay of relays.slice(0, nacks)) reply('nack', relay)
      bench.pass(500.5)
      assert.deepEqual(
        bench.events('local-health').map(({ score }) => score),
        [score],
      )
    })
  }

  test('is not saved by a forwarded ack after its deadline', () => {
    const { bench, to, reply, relays } = timedOut()
    bench.pass(500.5)
    reply('nack', relays[0])
    reply('ack', relays[1])
    assert.deepEqual(probeCounts(bench), { probesTimedOut: 1 })
    assert.equal(bench.status(to), 'suspect')
  })

  test('counts one late ack, and a duplicate as stray', () => {
    const { bench, to, reply } = timedOut()
    bench.pass(500.5)
    reply('ack', to)
    reply('ack', to)
    assert.deepEqual(probeCounts(bench), { probesTimedOut: 1, acksLate: 1, acksStray: 1 })
  })

  test('does not suspect a target that has meanwhile left', () => {
    const { bench, to } = timedOut()
    bench.hear(update(to, 'left'))
    bench.pass(500.5)
    assert.equal(bench.status(to), 'left')
  })

  test('is remembered for late acks until 256 more have ended', () => {
    const bench = new Bench({ localHealthMax: 0, suspicionMs: 1e6 }, [B])
    const [first, second] = [bench.nextPing(), bench.nextPing()]
    while (bench.swim.counters.probesTimedOut < 257) bench.pass(100)
    for (const { sequence } of [first, second]) bench.receive(B, { kind: 'ack', sequence, ...bare })
    assert.deepEqual(
      bench.events('late-ack').map(({ cycle }) => cycle),
      [2],
    )
  })
})

describe('after the probe timeout', () => {
  test('a direct ack still counts as direct, and its duplicate as stray', () => {
    const { bench, to, reply, relays } = timedOut()
    assert.equal(bench.swim.totals().probesInFlight, 1)
    for (const from of [to, to, relays[0]]) reply('ack', from)
    assert.deepEqual(probeCounts(bench), { probesAcked: 1, acksStray: 1 })
    assert.equal(bench.swim.totals().probesInFlight, 0)
  })

  test('a direct ack that follows a forwarded one is late', () => {
    const { bench, to, reply, relays } = timedOut()
    for (const from of [relays[0], relays[0], relays[1], to]) reply('ack', from)
    assert.deepEqual(probeCounts(bench), { probesAckedIndirect: 1, acksLate: 1, acksStray: 1 })
  })

  test('each relay has one nack and the time of its reply recorded', () => {
    const { bench, reply, relays } = timedOut()
    const askedMs = bench.nowMs
    bench.nowMs = askedMs + 10
    reply('nack', relays[0])
    bench.nowMs = askedMs + 20
    reply('nack', relays[0])
    reply('ack', relays[1])
    bench.pass(490)
    assert.deepEqual(bench.events('probe-cycle')[0]?.relays, [
      { relay: relays[0], sentMs: askedMs, answer: 'nack', answeredMs: askedMs + 10 },
      { relay: relays[1], sentMs: askedMs, answer: 'ack', answeredMs: askedMs + 20 },
    ])
    assert.equal(bench.swim.counters.acksStray, 1)
  })

  test('a leaving agent reports only a cycle that has its ack, and starts no more', () => {
    for (const acks of [0, 1]) {
      const { bench, reply, relays } = timedOut({ leaveMs: 3000 })
      if (acks === 1) reply('ack', relays[0])
      bench.feed({ kind: 'leave' })
      assert.equal(bench.events('probe-cycle').length, acks)
      bench.pass(3000)
      assert.deepEqual([bench.events('probe-cycle').length, bench.sends('ping').length], [1, 0])
    }
  })

  test('a suspect is not used as a relay', () => {
    const bench = new Bench({}, [B, C, D])
    const { to } = bench.nextPing()
    const [suspect, alive] = [B, C, D].filter((member) => member !== to)
    bench.hear(update(suspect, 'suspect'))
    bench.pass(500)
    assert.deepEqual(
      pingRequests(bench).map(({ to }) => to),
      [alive],
    )
  })

  test('an agent that was paused beyond the deadline sends no TCP ping', () => {
    const bench = new Bench({ tcpPing: true }, [B])
    bench.nextPing()
    bench.nowMs += 1000
    bench.feed({ kind: 'wake' })
    assert.deepEqual(effectsOf(bench, 'tcp-ping'), [])
  })
})

test('the RTT starts at the send time that the runtime reports', () => {
  const bench = new Bench({}, [B])
  const { sequence } = bench.nextPing()
  const sentMs = bench.nowMs + 3
  bench.feed({ kind: 'sent', sendId: sequence, atMs: sentMs })
  bench.receive(B, { kind: 'ack', sequence, ...bare })
  assert.equal(bench.events('probe-cycle')[0]?.sentMs, sentMs)
})

test('local health multiplies the probe timeout and the deadline', () => {
  const bench = new Bench({ relayCount: 1 }, [B, C])
  bench.hear(update(bench.swim.members()[0].member, 'suspect'))
  bench.nextPing()
  bench.pass(2001)
  const [{ sentMs, endedMs, relays, localHealth }] = bench.events('probe-cycle')
  const offsets = [relays[0].sentMs - sentMs, endedMs - sentMs].map(Math.round)
  assert.deepEqual([localHealth, ...offsets], [1, 1000, 2000])
})

test('skipped cycles use up cycle numbers', () => {
  const bench = new Bench({}, [B])
  bench.nowMs = bench.swim.deadlineMs() + 3500
  ackUntil(bench, bench.nowMs)
  const { probesIntended, probesSkipped, probesSent } = bench.swim.counters
  assert.deepEqual([probesIntended, probesSkipped, probesSent], [4, 3, 1])
  assert.equal(bench.events('probe-cycle')[0]?.cycle, 4)
})

test('an agent with no member to probe queries a dead one', () => {
  const bench = new Bench({}, [B])
  bench.hear(update(B, 'dead'))
  bench.pass(1000)
  assert.deepEqual(
    pingRequests(bench).map(({ to, target, updates }) => [to, target, updates[0]]),
    [[B, B, update(B, 'dead')]],
  )
})

describe('a closed port', () => {
  const SETTINGS = { tcpPing: true, trustClosedPort: true }

  test('ends the cycle also if the nack came first, and does not affect local health', () => {
    const { bench, to, reply, relays, tcpStep } = timedOut(SETTINGS)
    assert.equal(effectsOf(bench, 'tcp-ping')[0].checksUdpPort, true)
    reply('nack', relays[0])
    tcpStep('refused')
    assert.equal(effectsOf(bench, 'tcp-ping-end').length, 0)
    tcpStep('port-closed')
    assert.equal(effectsOf(bench, 'tcp-ping-end').length, 1)
    bench.pass(0)
    assert.deepEqual([bench.status(to), bench.swim.totals().localHealth], ['dead', 0])
    assert.deepEqual(bench.events('probe-cycle')[0]?.tcp, {
      sentMs: bench.nowMs,
      endedMs: bench.nowMs,
      result: 'port-closed',
    })
  })

  test('is distrusted after a relay reached the member, until a direct ack arrives', () => {
    for (const [isAckedSince, status] of [
      [false, 'alive'],
      [true, 'dead'],
    ] as const) {
      const bench = new Bench({ ...SETTINGS, relayCount: 1 }, [B, C])
      const closePort = (kind: 'ack' | 'nack') => {
        let ping = bench.nextPing()
        for (; ping.to !== C; ping = bench.nextPing()) {
          bench.receive(B, { kind: 'ack', sequence: ping.sequence, ...bare })
        }
        bench.pass(500)
        const [{ id }] = effectsOf(bench, 'tcp-ping')
        bench.feed({ kind: 'tcp-ping-step', id, step: 'port-closed' })
        bench.receive(B, { kind, sequence: ping.sequence, ...bare })
        bench.pass(1)
      }
      closePort('ack')
      if (isAckedSince) ackUntil(bench, bench.nowMs + 4000)
      drain(bench, B)
      closePort('nack')
      assert.equal(bench.status(C), status)
    }
  })
})

test('a TCP ping is closed as soon as it is answered, and records when it connected and ended', () => {
  const { bench, to, tcpStep } = timedOut({ tcpPing: true })
  const [{ id, checksUdpPort }] = effectsOf(bench, 'tcp-ping')
  const sentMs = bench.nowMs
  tcpStep('connected')
  bench.nowMs = sentMs + 5
  bench.feed({ kind: 'tcp-ping-answer', id, from: to, members: [update(to, 'alive', 2)] })
  assert.deepEqual([effectsOf(bench, 'tcp-ping-end').length, checksUdpPort], [1, false])
  assert.equal(bench.events('member')[0]?.incarnation, 2)
  bench.pass(496)
  const [{ tcp, ackMs }] = bench.events('probe-cycle')
  assert.deepEqual(tcp, { sentMs, connectedMs: sentMs, endedMs: sentMs + 5, result: 'ack' })
  assert.equal(ackMs, sentMs + 5)
})
