import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { timedNouns } from '../../../../analysis/metrics/latency/rtt-assumptions.ts'
import { dotsOf, ringsOf } from '../../../../analysis/run/charts/probe-dots.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record, probes } = sampleRun({ agents: 5, durationS: 30, crashes: 2 })

describe('the dots of single probe cycles', () => {
  test('are labelled with prober and target', () => {
    const [agent, target] = [probes.agent[0], probes.target[0]].map(
      (id) => probes.addresses[id as number]?.split(':')[1],
    )
    assert.equal(dotsOf(probes, 0)(0)['name'], `:${agent} → :${target}`)
  })

  test('have rings for the slowest cycles, including unanswered ones', () => {
    const rings = ringsOf(probes, record.slowest, dotsOf(probes, 0), timedNouns())[
      'data'
    ] as readonly {
      name: string
      leadsTo: string
      value: readonly [number, number]
    }[]
    assert.deepEqual(
      rings.map(({ leadsTo }) => leadsTo),
      record.slowest.map((_, index) => `cycle-${index + 1}`),
    )
    record.slowest.forEach(({ atS, answerS }, index) => {
      const [x, y] = rings[index]?.value ?? [0, 0]
      assert.ok(Math.abs(x - atS) < 0.1)
      assert.ok(answerS === null ? y === 0 : Math.abs(10 ** y - answerS) < 1e-6)
    })
  })
})
