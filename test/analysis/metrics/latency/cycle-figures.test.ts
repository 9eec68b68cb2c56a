import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  CycleFigures,
  WHOLE_CYCLES_MAX,
} from '../../../../analysis/metrics/latency/cycle-figures.ts'
import { SEGMENT_NAMES, sumOfMedians } from '../../../../analysis/metrics/latency/segments.ts'
import {
  PERCENTILE_NAMES,
  summarizeLatency,
} from '../../../../analysis/metrics/latency/summarize-latency.ts'
import type { ProbeOutcome } from '../../../../analysis/records/probe-table.ts'
import type { Distribution } from '../../../../analysis/records/run-record.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

const cycle = (agent: string, answerS: number, outcome: ProbeOutcome = 'acked') => {
  return { agent, target: 'c', intendedAtS: 1, sentAtS: 1.25, answerS, outcome }
}

describe('the metrics of probe cycles', () => {
  test('separate indirect acks from RTTs, and include the lag of every cycle', () => {
    const figures = new CycleFigures()
    figures.take(cycle('a', 0.5))
    figures.take(cycle('b', 0.75, 'acked-indirect'))
    figures.take(cycle('a', Number.NaN, 'timed-out'))
    const { rtt, relayed, lag } = figures
    assert.deepEqual([rtt.count, relayed.count, lag.count], [1, 1, 3])
    assert.deepEqual([rtt.max, relayed.max, lag.max], [0.5, 0.75, 0.25])
    const ofA = figures.ofAgent('a')
    assert.deepEqual([ofA.rtt.count, ofA.lag.count], [1, 2])
    assert.equal(figures.ofAgent('nobody').lag.count, 0)
  })

  test('take successive differences per agent', () => {
    const figures = new CycleFigures()
    for (const [agent, answerS] of [
      ['a', 1],
      ['b', 100],
      ['a', 2],
      ['b', 104],
      ['a', 1],
    ] as const) {
      figures.take(cycle(agent, answerS))
    }
    assert.equal(figures.rtt.meanSuccessiveDifference, 2)
  })
})

describe('the segments of round trips', () => {
  const split = (cycles: number) => {
    const figures = new CycleFigures()
    for (let number = 0; number < 12; number += 1) figures.take(cycle('a', 0.021))
    for (let number = 0; number < cycles; number += 1) {
      figures.takeSplit(
        number,
        'a',
        SEGMENT_NAMES.map((_, segment) => (segment + 1) / 1000),
      )
    }
    return figures.segments
  }

  test('have one distribution per segment, and count the cycles that could not be split', () => {
    const segments = split(8)
    assert.deepEqual([segments?.cycles, segments?.unsplit], [8, 4])
    assert.deepEqual(Object.keys(segments?.parts ?? {}), SEGMENT_NAMES)
    assert.equal(segments?.parts.reply.p50, 0.004)
    assert.ok(segments && Math.abs((sumOfMedians(segments) ?? 0) - 0.021) < 1e-12)
  })

  test('have no sum of medians where one is missing, and are null where no cycle could be split', () => {
    const few = split(1)
    assert.equal(few && sumOfMedians(few), null)
    assert.equal(split(0), null)
  })
})

describe('with too many cycles to store individually', () => {
  const random = seededRandom(3)
  const count = 3 * WHOLE_CYCLES_MAX
  const figures = new CycleFigures()
  const agents = ['a', 'b', 'c']
  const sequences = agents.map(() => new Float64Array(count / agents.length))
  for (let number = 0; number < count; number += 1) {
    const agent = number % agents.length
    const slow = random() < 0.01 ? 1 + 200 * random() : 1
    const rttS = 100e-6 * Math.exp(random() + random() + random() - 1.5) * slow
    ;(sequences[agent] as Float64Array)[Math.floor(number / agents.length)] = rttS
    figures.take(cycle(agents[agent] ?? '', rttS))
  }
  const all = summarizeLatency(sequences)

  const assertNear = (found: Distribution, exact: Distribution) => {
    const keys = ['min', 'mean', 'max', 'jitter', 'meanSuccessiveDifference'] as const
    for (const key of [...PERCENTILE_NAMES, ...keys]) {
      const ratio = (found[key] ?? 0) / (exact[key] ?? 1)
      assert.ok(Math.abs(ratio - 1) < 0.001, `${key}: ${found[key]} is not ${exact[key]}`)
    }
    for (const name of PERCENTILE_NAMES) {
      for (const end of [0, 1] as const) {
        const ratio = (found.intervals[name]?.[end] ?? 0) / (exact.intervals[name]?.[end] ?? 1)
        assert.ok(Math.abs(ratio - 1) < 0.001, `an end of the interval of ${name}`)
      }
    }
    assert.equal(found.count, exact.count)
  }

  test('all metrics are within 0.1 % of their exact values', () => {
    assertNear(figures.rtt, all)
  })

  test('the metrics of each agent are within 0.1 % too', () => {
    assertNear(figures.ofAgent('b').rtt, summarizeLatency([sequences[1] as Float64Array]))
  })

  test('the slowest are known exactly', () => {
    assert.equal(figures.slowest[0]?.answerS, all.max)
  })
})
