/** The statements in the charts that open a page: each has a planted truth, and a case in which it is absent. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { log } from '../../../analysis/charts/axes.ts'
import { distributionChart } from '../../../analysis/charts/distribution.ts'
import { probeCharts } from '../../../analysis/charts/run-charts.ts'
import { syscallHistograms } from '../../../analysis/charts/syscall-histograms.ts'
import { rank } from '../../../analysis/metrics/latency/ranked.ts'
import { rttsOf } from '../../../analysis/metrics/latency/time-buckets.ts'
import { SyscallSummary } from '../../../analysis/metrics/syscalls/summarize.ts'
import { ProbeTableBuilder } from '../../../analysis/records/probe-table-builder.ts'
import { feed } from '../../support/fake-syscall.ts'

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

function histogramsOf(...tookUs: number[]) {
  const calls = tookUs.map((took, at) => ({ name: 'getpid', atUs: 100 * at, tookUs: took }))
  return syscallHistograms(feed(new SyscallSummary(), calls).summary().bySyscall)
}

test('a histogram counts the calls whose duration lies between two powers of two', () => {
  const [{ option, summary, table }] = histogramsOf(3, 3, 4, 10)
  assert.equal(summary, '4 calls, max 10.0 µs')
  assert.deepEqual(table.rows, [
    ['2.05 µs', '4.10 µs', '3'],
    ['4.10 µs', '8.19 µs', '0'],
    ['8.19 µs', '16.4 µs', '1'],
  ])
  assert.deepEqual(option.series[0].data.slice(1), [
    [log(2048e-9), 3],
    [log(4096e-9), 0],
    [log(8192e-9), 1],
    [log(16384e-9), 0],
  ])
  assert.match(histogramsOf(...Array(20).fill(3))[0].summary, /p50 3\.00 µs/)
  assert.deepEqual(histogramsOf(Number.NaN), [])
})
