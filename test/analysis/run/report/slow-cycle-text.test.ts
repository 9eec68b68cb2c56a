import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Blame, SlowCycle } from '../../../../analysis/records/run-record.ts'
import { slowCycleText, slowestText } from '../../../../analysis/run/report/slow-cycle-text.ts'

const QUIET: Blame['segments'] = {
  send: 0,
  peerWakeUp: 0,
  peerHandling: 0,
  reply: 0,
  wakeUp: 0,
  handling: 0,
}

function cycle(segments: Partial<Blame['segments']>, some: Partial<SlowCycle> = {}, lagS = 0) {
  const of = { ...QUIET, ...segments }
  const oursS = of.wakeUp + of.handling
  const peerS = of.peerWakeUp + of.peerHandling
  const wireS = of.send + of.reply
  const blame = { lagS, excessS: oursS + peerS + wireS, oursS, peerS, wireS, segments: of }
  const known = { agent: 'a', target: 'b', atS: 1, answerS: 0.0018, traceId: 'x', spans: [] }
  return { ...known, outcome: 'acked' as const, blame, ...some }
}

describe('the explanation of a slow cycle', () => {
  const cases: readonly [text: string, cycle: SlowCycle][] = [
    [
      'delayed by 1.60 ms, mostly waking up at the peer',
      cycle({ peerWakeUp: 0.0015, wakeUp: 0.0001 }),
    ],
    [
      'delayed by 1.50 ms, mostly waking up at the peer',
      cycle({ peerWakeUp: 0.0013, peerHandling: 0.0002 }),
    ],
    [
      'delayed by 1.50 ms, mostly in the peer’s thread',
      cycle({ peerWakeUp: 0.0008, peerHandling: 0.0007 }),
    ],
    [
      'delayed by 1.50 ms, mostly in the prober’s handling of the ack and in the send call',
      cycle({ handling: 0.001, send: 0.0006, peerWakeUp: -0.0001 }),
    ],
    ['delayed by 1.20 ms, mostly in the two send calls', cycle({ send: 0.0006, reply: 0.0006 })],
    [
      'delayed by 1.00 ms, mostly waking up for the ack, after the ping was sent 2.00 ms late',
      cycle({ wakeUp: 0.001 }, {}, 0.002),
    ],
    ['delayed by 1.00 ms, mostly waking up for the ack', cycle({ wakeUp: 0.001 }, {}, 0.0001)],
    [
      'delayed by 1.45 ms, mostly waking up for the ack',
      cycle({ wakeUp: 0.0015 }, { cause: { delayS: 0.00145 } }),
    ],
    [
      'slower than usual, mostly waking up for the ack',
      cycle({ wakeUp: 0.0005 }, { cause: { delayS: 0.0018 } }),
    ],
    ['close to the median', cycle({ wakeUp: 0.00001 })],
    ['close to the median, after the ping was sent 1.00 ms late', cycle({}, {}, 0.001)],
    [
      'no breakdown: no ack received',
      cycle({}, { answerS: null, outcome: 'timed-out', blame: null }),
    ],
    ['no breakdown: the ack was indirect', cycle({}, { outcome: 'acked-indirect', blame: null })],
    ['no breakdown: timestamps are missing', cycle({}, { blame: null })],
  ]
  for (const [text, of] of cases) {
    test(`reads: ${text}`, () => assert.equal(slowCycleText(of), text))
  }

  test('is given for the slowest cycle that could be split', () => {
    const slowest = [cycle({}, { blame: null }), cycle({ wakeUp: 0.0015 }), cycle({ send: 0.001 })]
    assert.equal(slowestText(slowest), '1.80 ms: delayed by 1.50 ms, mostly waking up for the ack')
    assert.equal(slowestText(slowest.slice(0, 1)), undefined)
  })
})
