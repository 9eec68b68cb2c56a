import assert from 'node:assert/strict'
import { test } from 'node:test'
import { log } from '../../../../analysis/charts/axes.ts'
import { rank } from '../../../../analysis/metrics/latency/ranked.ts'
import { rttsOf } from '../../../../analysis/metrics/latency/time-buckets.ts'
import { ProbeTableBuilder } from '../../../../analysis/records/probe-table-builder.ts'
import { distributionChart } from '../../../../analysis/run/charts/distribution.ts'
import { probeCharts } from '../../../../analysis/run/charts/run-charts.ts'

/** The RTTs 1 µs, 2 µs and so on. */
function probesUpTo(count: number) {
  const builder = new ProbeTableBuilder()
  for (let us = 1; us <= count; us++) {
    const times = { intendedAtS: us, sentAtS: us, answerS: us / 1e6 }
    builder.append({ agent: 'a', target: 'b', outcome: 'acked', ...times })
  }
  return builder.build()
}

function marksOf(count: number, stated?: object) {
  const rtts = rank([rttsOf(probesUpTo(count))])
  const { option } = distributionChart({ rtts, relayed: 0, timedOut: 0, stated })
  return option.series[1].markLine.data.map(({ xAxis, label }) => [label.formatter, xAxis])
}

test('a percentile is marked at the RTT of its rank, as rough if it has no confidence interval', () => {
  assert.deepEqual(marksOf(100), [
    ['p50 50.0 µs', log(50e-6)],
    ['p95 95.0 µs', log(95e-6)],
    ['p99 ~99.0 µs', log(99e-6)],
  ])
  assert.deepEqual(marksOf(1000)[2], ['p99 990 µs', log(990e-6)])
  assert.deepEqual(marksOf(100, { p50: 50.1e-6 })[0], ['p50 50.1 µs', log(50.1e-6)])
  assert.deepEqual(probeCharts({ probes: probesUpTo(0), durationS: 1, faults: [] }), [])
})
