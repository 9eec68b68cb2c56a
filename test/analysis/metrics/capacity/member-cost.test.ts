import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allCharts } from '../../../../analysis/documents/document.ts'
import { memberCost } from '../../../../analysis/metrics/capacity/member-cost.ts'
import { memberCostCharts } from '../../../../analysis/peers/cost-charts.ts'
import { runDocument } from '../../../../analysis/run/report/run-document.ts'
import { growthOf } from '../../../../analysis/sweep/growth.ts'
import { decidedSurvey } from '../../../../analysis/sweep/report/sweep-document.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const QUIET = { joins: 0, leaves: 0, crashes: 0, pauses: 0, updates: 0 }
const ROLLOUT = { ...QUIET, joins: 4, leaves: 2, crashes: 2 }

/** Two seconds of warm-up and two of measurement at an eighth of a core, with `extraCpuS` in the first measured second. */
function peersOf(changes, extraCpuS = 0.5, count = 100) {
  const samples = [-2, -1, 0, 1, 2].map((atS) => ({
    atS,
    cpuS: 1 + atS / 8 + (atS > 0 ? extraCpuS : 0),
    rssBytes: atS === 1 ? 3000 : 2000,
    sent: { packets: 0, bytes: 1000 + 100 * atS + (atS === 2 ? 600 : 0) },
    received: null,
  }))
  return { count, known: count, join: { durationS: 1, cpuS: 0.5 }, changes, samples, script: null }
}

describe("a member's cost", () => {
  test('in a rollout is at rest in the warm-up, and each resource has its own peak', () => {
    assert.deepEqual(memberCost({ peers: peersOf(ROLLOUT) }), {
      rest: { cpuCores: 0.125, rssBytes: 2000, sentBytesPerS: 100, receivedBytesPerS: null },
      restDurationS: 2,
      rollout: undefined,
      stateSync: undefined,
      isUnfinished: false,
      peak: { cpuCores: 0.625, rssBytes: 3000, sentBytesPerS: 700, receivedBytesPerS: null },
      replaced: 4,
      cpuSPerReplaced: 0.125,
    })
  })

  test('has its peak in the chart, also if that comes from the time at rest', () => {
    const cpuLines = (extraCpuS) =>
      memberCostCharts(peersOf(ROLLOUT, extraCpuS), [])[0].option.series.map(({ data }) =>
        Math.max(...data.map(([, value]) => value)),
      )
    assert.deepEqual(cpuLines(0.5), [0.625])
    const peers = peersOf(ROLLOUT, 0)
    // The first second of the warm-up, which the chart does not show, takes half a core more.
    peers.samples[0].cpuS -= 0.5
    const [curve, peak] = memberCostCharts(peers, [])[0].option.series
    assert.deepEqual([curve.data[0][1], peak.data[0][1]], [0.125, 0.375])
  })

  test('in a quiet run is at rest in the measurement', () => {
    assert.equal(memberCost({ peers: peersOf(QUIET) }).rest.cpuCores, 0.375)
  })

  test('per replaced peer is unknown beside updates', () => {
    assert.equal(memberCost({ peers: peersOf({ ...ROLLOUT, updates: 1 }) }).cpuSPerReplaced, null)
  })

  test('is unknown if it did not last until the measurement', () => {
    const peers = peersOf(QUIET)
    assert.equal(memberCost({ peers: { ...peers, samples: peers.samples.slice(0, 3) } }), undefined)
  })

  test('is unknown if it never learnt every peer', () => {
    assert.equal(memberCost({ peers: { ...peersOf(QUIET), known: 99 } }), undefined)
  })
})

describe('growth', () => {
  const over = (sizes, cost, noise = 1.05) =>
    growthOf(
      sizes.map((peers) => ({
        peers,
        values: [cost(peers), cost(peers) * noise],
        mean: cost(peers),
      })),
    )

  for (const [shape, cost] of Object.entries({
    falling: (peers) => 1 / peers,
    flat: () => 7,
    sublinear: Math.sqrt,
    linear: (peers) => 500 + peers,
    superlinear: (peers) => peers ** 1.5,
    quadratic: (peers) => 1e5 + peers ** 2,
  })) {
    test(`is recognized as ${shape}, but not in noisy runs`, () => {
      assert.equal(over([10_000, 100, 1000], cost).shape, shape)
      assert.equal(over([10_000, 100, 1000], cost, 3).shape, 'unclear')
    })
  }

  test('is not judged between close sizes', () => {
    assert.equal(over([900, 1000], Number), undefined)
    assert.equal(over([100, 900, 1000], Number).fromPeers, 100)
  })
})

describe('the report', () => {
  const { record } = sampleRun({ agents: 2, durationS: 5 })
  const sweep = (extraCpuS) => {
    const points = [100, 1000].map((count) => {
      const run = { ...record, peers: peersOf(ROLLOUT, extraCpuS(count), count) }
      return { side: 'serf', settings: { peers: String(count) }, records: [run, run] }
    })
    return decidedSurvey({ command: 'compare', id: 'sweep', points }).document
  }

  test('of a run charts the three resources', () => {
    const peers = peersOf(ROLLOUT)
    for (const sample of peers.samples) sample.received = sample.sent
    const ids = allCharts(runDocument({ ...record, peers }).blocks).map(({ id }) => id)
    assert.deepEqual(ids, ['member-cpu', 'member-traffic', 'member-memory'])
  })

  test('of a sweep does not credit the size with the savings of a faster pace', () => {
    const verdictAt = (changesOf) => {
      const points = [100, 1000].map((count) => {
        const run = { ...record, peers: peersOf(changesOf(count), 50 / count, count) }
        return { side: 'serf', settings: { peers: String(count) }, records: [run, run] }
      })
      return decidedSurvey({ command: 'compare', id: 'sweep', points }).document.verdict.text
    }
    assert.match(
      verdictAt(() => ROLLOUT),
      /falls as the cluster grows/,
    )
    assert.doesNotMatch(
      verdictAt((count) => ({ ...ROLLOUT, joins: count, leaves: count })),
      /per replaced peer|full rollout/,
    )
  })

  test('of a sweep calls a rollout quadratic if each replacement scans the cluster', () => {
    const { verdict, blocks } = sweep((count) => count / 2000)
    assert.equal(verdict.tone, 'attention')
    assert.match(verdict.text, /rollout is quadratic/)
    assert.deepEqual(blocks[0].rows[0].slice(1), ['12.5 ms', '125 ms', '× 10.0'])
    assert.match(sweep(() => 0.5).verdict.text, /rollout is linear/)
  })
})
