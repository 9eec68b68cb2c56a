import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { forgotten, quiet } from '../../../analysis/check/traffic.ts'
import { CaseScript, LIMITS } from '../../support/case-script.ts'
import { threshold, times } from '../../support/thresholds.ts'

/** The end of a phase, and the packets and bytes that each member sends per second in it. */
type Phase = [untilS: number, packets: number, bytes: number]

/** A fault at 10 s, and an expectation from 20 s on. Samples last two seconds. */
function judge(expectation, phases: Phase[], options: Record<string, unknown> = {}) {
  const { protocol = 'udp', toS = 80, script = new CaseScript().affect(10, 'c') } = options
  const none = { packets: 0, bytes: 0 }
  const traffic = times(40, (at) => {
    const [, packets, bytes] = phases.find(([untilS]) => 2 * at < untilS) ?? [0, 0, 0]
    const volumes = { udp: none, tcp: none, [protocol]: { packets: 2 * packets, bytes: 2 * bytes } }
    const senders = options.senders?.(2 * at) ?? 'abc'
    return [...senders].map((member) => ({ member, fromS: 2 * at, toS: 2 * at + 2, ...volumes }))
  })
  const { timeline, marks } = script.record()
  return expectation(
    { ...timeline, traffic, marks, endS: 80 },
    { members: [], fromS: 20, toS },
    LIMITS,
  )
}

const NORMAL: Phase = [10, 10, 10_000]
const [MET, VIOLATED] = ['met', 'violated']

describe('traffic after a fault', () => {
  for (const [name, expectation, packets, bytes] of [
    ['quiet', quiet, 80, 50_000],
    ['forgotten', forgotten, 21, 20_100],
  ] as const) {
    test(`is ${name} up to ${packets} packets and ${bytes} bytes per second`, () => {
      const state = (morePackets: number, moreBytes: number) =>
        judge(expectation, [NORMAL, [80, packets + morePackets, bytes + moreBytes]]).state
      assert.deepEqual([state(-0.1, -1), state(0.1, -1), state(-0.1, 1)], [MET, VIOLATED, VIOLATED])
    })
  }

  for (const [protocol, headerBytes] of Object.entries({ udp: 28, tcp: 52 })) {
    threshold(
      `may have ${protocol} payloads of 1.5 times their size plus 8 bytes`,
      (size) =>
        judge(
          forgotten,
          [
            [10, 1, headerBytes + 100],
            [80, 1, headerBytes + size],
          ],
          { protocol },
        ).state,
      { 157.9: MET, 158.1: VIOLATED },
    )
  }

  test('has no payload size to compare if either period had no packets', () => {
    assert.equal(judge(forgotten, [NORMAL]).state, MET)
    assert.equal(
      judge(forgotten, [
        [10, 0, 0],
        [80, 0.5, 90],
      ]).state,
      MET,
    )
  })

  for (const [name, expectation, deadlineS, windowS] of [
    ['the repair time', quiet, 40, 2],
    ['the retention and two settling times', forgotten, 34, 5],
  ] as const) {
    test(`must be normal in a window that starts within ${name}`, () => {
      const stormUntil = (untilS: number, toS = 80) => {
        const { state, atS } = judge(expectation, [NORMAL, [untilS, 1e4, 1e7]], { toS })
        return [state, atS]
      }
      const endS = deadlineS + windowS
      assert.deepEqual(stormUntil(deadlineS), [MET, endS])
      assert.deepEqual(stormUntil(deadlineS + 2), [VIOLATED, endS])
      // The newest 1.25 s of samples are incomplete.
      assert.deepEqual(stormUntil(deadlineS, endS + 1.25), [MET, endS])
      assert.deepEqual(stormUntil(deadlineS, endS + 1.2), ['pending', endS + 1.2])
    })
  }

  test('is compared with the window just before the first fault or join', () => {
    const phases: Phase[] = [
      [8, 900, 0],
      [10, 1, 0],
      [80, 100, 0],
    ]
    assert.equal(judge(quiet, phases).state, VIOLATED)
    const joined = new CaseScript().start(10, 'd', 'd1').affect(15, 'c')
    assert.equal(judge(quiet, phases, { script: joined }).state, VIOLATED)
    assert.equal(judge(quiet, phases, { script: new CaseScript() }).state, MET)
  })

  test('is averaged over the running members only', () => {
    const script = new CaseScript().stop(10, 'c')
    const state = (packets: number, senders: string) =>
      judge(quiet, [NORMAL, [80, packets, 0]], {
        script,
        senders: (atS) => (atS < 10 ? 'abc' : senders),
      }).state
    assert.deepEqual([state(81, 'ab'), state(79, 'abc')], [VIOLATED, MET])
  })
})

test('a member that joins within the first second ends the baseline', () => {
  const script = new CaseScript().start(0.5, 'd', 'd1').affect(15, 'c')
  const phases: Phase[] = [
    [2, 1, 0],
    [80, 100, 0],
  ]
  assert.equal(judge(quiet, phases, { script }).state, VIOLATED)
})
