/** What is timed in scripted traffic whose RTT is known, and when the packets cast doubt on it. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { doubtFinding } from '../../../../analysis/metrics/latency/doubt-finding.ts'
import {
  noise,
  observe,
  PROBE,
  random,
  type Script,
  type Setting,
  type Step,
  typed,
} from '../../../support/scripted-traffic.ts'

test('a request is timed from its first write until the last of its reply', () => {
  const inParts: Script = (tick) => [
    [0, 'out', 'SWIM/1 type'],
    [1, 'out', typed(1, tick, 40)],
    [2, 'out', 'end of message'],
    [3, 'back', 'SWIM/1 type'],
    [8, 'back', typed(2, tick, 90)],
  ]
  assert.deepEqual(observe(inParts, { protocol: 'tcp' }).timed, [120, 8])
})

test('gossip that sometimes goes just before a request is no part of it', () => {
  const withGossip: Script = (tick, member) => [
    ...(tick % 2 ? [[-5, 'out', typed(3, 0, 200)] as const] : []),
    ...PROBE(tick, member),
  ]
  assert.deepEqual(observe(withGossip, { protocol: 'tcp' }).timed, [120, 1])
})

test('requests that grow by a byte with their counter stay one kind', () => {
  const counted: Script = (tick) => {
    const text = (type: string, bytes: number): string => `${type}${tick}`.padEnd(bytes, '.')
    const [extra, syncMs] = [Number(tick > 9), 100 + 800 * random()]
    return [
      [0, 'out', text('a', 71 + extra)],
      [1, 'back', text('b', 41 + extra)],
      [syncMs, 'out', text('c', 300)],
      [syncMs + 3, 'back', text('d', 500)],
    ]
  }
  const { timed, kinds } = observe(counted)
  assert.deepEqual([timed, kinds.length], [[120, 1], 2])
})

test('a ping stays one when the counter after its name is a letter', () => {
  const counted: Script = (tick) => [
    [0, 'out', `\xabPingMessage${String.fromCharCode(45 + tick)}\xa9`],
    [1, 'back', `\xaaAckMessage${String.fromCharCode(45 + tick)}\xa9`],
  ]
  const { timed, kinds } = observe(counted)
  assert.deepEqual([timed, kinds.length], [[120, 1], 1])
  assert.equal(
    observe((tick, member) => counted(20 + tick, member), { ticks: 20 }).doubt,
    undefined,
  )
})

test('eight rare probes have an RTT, and the advice gives enough for a ✓', () => {
  const rare = { periodMs: 10_000, ticks: 2 }
  const few = observe(
    (tick, member) => PROBE(tick, member).slice(0, tick + member > 0 ? 2 : 0),
    rare,
  )
  assert.deepEqual([few.timed, few.doubt], [[7, 1], 'few'])
  const { code, advice } = doubtFinding(few.doubt, few.kinds, 20)
  const ticks = Number(/(\d+)s/.exec(advice)[1]) / 10
  assert.deepEqual([code, observe(PROBE, { ...rare, ticks }).doubt], ['few-requests', 'unnamed'])
})

test('rare heartbeats whose timers fire together have no RTT', () => {
  const heartbeats: Script = (tick) => [
    [0, 'out', typed(1, tick, 32)],
    [1, 'back', typed(1, tick, 32)],
  ]
  assert.deepEqual(observe(heartbeats, { periodMs: 10_000, ticks: 1 }).timed, [0, 0])
})

test('one HTTP call that is named a ping has an RTT', () => {
  const once =
    (path: string): Script =>
    (_, member) =>
      member > 0
        ? []
        : [
            [0, 'out', `GET ${path} HTTP/1.1\r\n\r\n`],
            [2, 'back', 'HTTP/1.1 200 OK\r\n\r\n'],
          ]
  const timedFor = (path: string) => observe(once(path), { protocol: 'tcp', ticks: 1 }).timed
  assert.deepEqual(
    [timedFor('/ping'), timedFor('/join')],
    [
      [1, 2],
      [0, 0],
    ],
  )
})

test('the chosen kind is timed, however rare it is beside another', () => {
  const withSyncs: Script = (tick, member) => [
    ...(tick === 5 ? PROBE(tick, member) : []),
    [100, 'out', typed(3, tick, 300)],
    [104, 'back', typed(4, tick, 300)],
  ]
  const timedWith = (requestBytes?: number) => {
    const choice = requestBytes && { transport: 'udp' as const, requestBytes, replyBytes: 32 }
    return observe(withSyncs, { ticks: 10, choice }).timed
  }
  assert.deepEqual(
    [timedWith(), timedWith(33), timedWith(100)],
    [
      [40, 4],
      [4, 1],
      [40, 4],
    ],
  )
})

test('no other kind is timed in place of a chosen one that gets no replies', () => {
  const broken: Script = (tick) => [
    [0, 'out', typed(1, tick, 32)],
    [100, 'out', typed(3, tick, 300)],
    [104, 'back', typed(4, tick, 300)],
  ]
  const choice = { transport: 'udp' as const, requestBytes: 32, replyBytes: 32 }
  const { timed, outcomes } = observe(broken, { choice })
  assert.deepEqual([timed, outcomes.replies], [[0, 0], []])
})

test('one kind of request stays one, although one member names itself at length and gets slower replies', () => {
  const named: Script = (_, member) => [
    [0, 'out', noise(member === 0 ? 70 : 60)],
    [member === 0 ? 3 : 1, 'back', noise(member === 0 ? 40 : 30)],
  ]
  const { timed, kinds } = observe(named)
  assert.deepEqual([timed[0], kinds.length], [120, 1])
})

test('a third step is a one-way message', () => {
  const inThreeSteps: Script = (tick) => [
    [0, 'out', `syn ${tick}`],
    [5, 'back', `synack ${tick}`],
    [6, 'out', `ack ${tick}`],
  ]
  const { timed, exchanges } = observe(inThreeSteps, { protocol: 'tcp' })
  assert.deepEqual(
    [timed, exchanges.map(({ name, isOneWay }) => [name, isOneWay])],
    [
      [120, 5],
      [
        ['TCP syn', undefined],
        ['TCP ack', true],
      ],
    ],
  )
})

test('errors are counted beside the acks, and ignored pings as unanswered', () => {
  const failing: Script = (tick, member) => {
    const turn = (tick + 3 * member) % 10
    const reply: Step = turn < 3 ? [1, 'back', `error ${tick}`] : [9, 'back', `ack ${tick}`]
    return [[0, 'out', `ping ${tick}`], ...(turn === 0 ? [] : [reply])]
  }
  const { replies, unanswered, unread } = observe(failing).outcomes
  assert.deepEqual(
    [replies.map(({ name, status, count }) => [name, status, count]), unanswered, unread],
    [
      [
        ['ack', undefined, 84],
        ['error', 'error', 24],
      ],
      12,
      0,
    ],
  )
})

test('pings that nobody answers are requests, whereas heartbeats are not', () => {
  const outcomesOf = (type: string) => observe((tick) => [[0, 'out', `${type} ${tick}`]]).outcomes
  assert.deepEqual([outcomesOf('ping').unanswered, outcomesOf('heartbeat')], [119, undefined])
})

const QUIC_INITIAL = `\xc0\0\0\0\x01${noise(1195)}`
const DOUBTFUL: Readonly<Record<string, readonly [Script, Setting?]>> = {
  quic: [
    (tick, member) => [
      ...(tick < 3 ? [[-50, 'out', QUIC_INITIAL] as const] : []),
      ...PROBE(tick, member),
    ],
  ],
  receipt: [
    (tick) => [
      [0, 'out', typed(1, tick, 80)],
      [0.2, 'back', typed(2, tick, 8)],
      [2 + 3 * random(), 'back', noise(90)],
    ],
  ],
}

for (const [expected, [script, setting]] of Object.entries(DOUBTFUL)) {
  test(`the doubt "${expected}" denies the RTT, unless the requests are named pings or the user has chosen them`, () => {
    const { doubt, kinds } = observe(script, setting)
    const { code, advice } = doubtFinding(doubt, kinds, 30)
    assert.deepEqual([doubt, code], [expected, 'probe-unproven'])
    const chosen = observe(script, { choice: /--probe '(.*?)'/.exec(advice)[1] })
    assert.deepEqual([chosen.doubt, chosen.timed[0]], [undefined, 120])
    const named: Script = (tick, member) =>
      script(tick, member).map(([ms, way, content]) => [
        ms,
        way,
        ms === 0 ? `${content} ping` : content,
      ])
    assert.equal(observe(named, setting).doubt, expected === 'quic' ? 'quic' : undefined)
  })
}

test('a delta that the peer’s own digest follows at once is no receipt', () => {
  const scuttlebutt: Script = (tick) => [
    [0, 'out', typed(1, tick, 200)],
    [0.2, 'back', typed(2, tick, 8)],
    [0.25, 'back', typed(3, 0, 200)],
  ]
  const { doubt, kinds, timed } = observe(scuttlebutt)
  assert.deepEqual([timed, doubtFinding(doubt, kinds, 30)], [[120, 0.2], undefined])
})

test('our choice and the flag are named only if another kind could be the probe', () => {
  const withSyncs: Script = (tick, member) => [
    ...PROBE(tick, member),
    [100, 'out', typed(3, tick, 300)],
    [104, 'back', typed(4, tick, 300)],
  ]
  const [alone, beside] = [PROBE, withSyncs].map((script) => {
    const { doubt, kinds } = observe(script)
    return doubtFinding(doubt, kinds, 30)
  })
  assert.deepEqual([alone, beside.code], [undefined, 'timed-request'])
  assert.match(beside.message, /UDP 0x01.*--probe/)
})
