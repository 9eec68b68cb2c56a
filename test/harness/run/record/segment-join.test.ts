import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type { AgentEvent } from '../../../../agent/contract.ts'
import { SegmentJoin } from '../../../../harness/run/record/segment-join.ts'
import { A, B } from '../../../support/measured-agents.ts'

type Answers = Extract<AgentEvent, { event: 'answers' }>
/** A cycle of 100 µs, as reported by its prober and its target. */
type Cycle = {
  readonly prober: string
  readonly target: string
  readonly sequence: number
  readonly sentNs: number
}

const C = '127.0.0.1:9002'

type Split = { readonly cycle: number; readonly prober: string; readonly us: readonly number[] }

class Joined extends SegmentJoin {
  readonly splits: Split[]

  constructor() {
    const splits: Split[] = []
    super((cycle, prober, durationsS) => {
      splits.push({ cycle, prober, us: durationsS.map((durationS) => Math.round(durationS * 1e6)) })
    })
    this.splits = splits
  }

  get cycles(): number[] {
    this.join()
    return this.splits.map(({ cycle }) => cycle)
  }
}

function ack(join: SegmentJoin, number: number, cycle: Cycle): void {
  const { prober, target, sequence, sentNs } = cycle
  const ackNs = sentNs + 100_000
  const arrival = [sequence, sentNs + 60_000, sentNs + 95_000] as const
  join.takeAck({ number, prober, target, sentNs, ackNs, arrival })
}

function answers(...cycles: readonly Cycle[]): Answers {
  const [first] = cycles
  return {
    event: 'answers',
    agent: first?.target ?? B,
    timeNs: 0,
    peers: cycles.map(({ prober }) => prober),
    rows: cycles.map(({ sequence, sentNs }, index) => [
      index,
      sequence,
      sentNs + 10_000,
      sentNs + 40_000,
      sentNs + 45_000,
    ]),
  }
}

const all = () => true
const one: Cycle = { prober: A, target: B, sequence: 7, sentNs: 1_000_000 }

describe('the two ends of a cycle', () => {
  test('are joined whichever is reported first', () => {
    for (const isAnswerFirst of [true, false]) {
      const join = new Joined()
      if (isAnswerFirst) join.takeAnswers(answers(one), all)
      ack(join, 5, one)
      if (!isAnswerFirst) join.takeAnswers(answers(one), all)
      join.join()
      assert.deepEqual(join.splits, [{ cycle: 5, prober: A, us: [10, 30, 5, 15, 35, 5] }])
    }
  })

  test('are not joined if the prober, the target or the sequence number differs', () => {
    const others = [
      { ...one, prober: C },
      { ...one, target: C },
      { ...one, sequence: 8 },
      { ...one, prober: B, target: A },
    ]
    for (const other of others) {
      const join = new Joined()
      ack(join, 0, one)
      join.takeAnswers(answers(other), all)
      assert.deepEqual(join.cycles, [])
    }
  })

  test('are joined by their times where a restart made sequence numbers repeat', () => {
    const lives = [0, 1, 2].map((life) => ({ ...one, sentNs: one.sentNs + life * 5e9 }))
    const join = new Joined()
    for (const life of lives.toReversed()) join.takeAnswers(answers(life), all)
    ack(join, 3, lives[1] as Cycle)
    assert.deepEqual(join.cycles, [3])
    // If the answers of one process are missing, those of its other processes must not be used instead.
    ack(join, 4, { ...one, sentNs: one.sentNs + 60e9 })
    assert.deepEqual(join.cycles, [3])
  })

  test('are joined with the first of two answers when a datagram came twice', () => {
    const join = new Joined()
    const twice = answers(one, { ...one, sentNs: one.sentNs + 2000 })
    join.takeAnswers(twice, all)
    ack(join, 0, one)
    join.join()
    assert.deepEqual(
      join.splits.map(({ us }) => us[0]),
      [10],
    )
  })

  test('are not joined when answers of that time are not wanted', () => {
    const join = new Joined()
    ack(join, 0, one)
    join.takeAnswers(answers(one), (sentNs) => sentNs > one.sentNs + 1e6)
    assert.deepEqual(join.cycles, [])
  })
})

test('halves that arrive far apart are joined, and unmatched ones are eventually dropped', () => {
  const join = new Joined()
  const many = 300_000
  for (let sequence = 0; sequence < many; sequence += 1) {
    const cycle = { ...one, sequence, sentNs: 1e6 + sequence * 1e6 }
    ack(join, sequence, cycle)
    // Every other answer is lost, and the rest come late.
    const late = sequence - 50_000
    if (late < 0 || late % 2 === 1) continue
    join.takeAnswers(answers({ ...one, sequence: late, sentNs: 1e6 + late * 1e6 }), all)
  }
  assert.ok(join.waiting < many / 2 + 2 ** 18, `${join.waiting} ends wait`)
  assert.equal(join.cycles.length, (many - 50_000) / 2)
})

test('exactly the cycles with a reported answer are split, in order of arrival', async () => {
  const cycle = fc.record({
    prober: fc.constantFrom(A, B, C),
    target: fc.constantFrom(A, B, C),
    sequence: fc.nat(3),
    isTold: fc.boolean(),
  })
  await fc.assert(
    fc.property(fc.array(cycle, { maxLength: 50 }), fc.iterator(fc.boolean()), (drawn, coin) => {
      const cycles = drawn.map((of, index) => ({ ...of, sentNs: 1e9 + index * 1e6 }))
      const join = new Joined()
      const later: Answers[] = []
      cycles.forEach((of, row) => {
        if (of.isTold && coin.next().value) join.takeAnswers(answers(of), all)
        else if (of.isTold) later.push(answers(of))
        ack(join, row, of)
      })
      for (const event of later.toReversed()) join.takeAnswers(event, all)
      const told = [...cycles.keys()].filter((row) => cycles[row]?.isTold)
      assert.deepEqual(join.cycles, told)
    }),
  )
})
