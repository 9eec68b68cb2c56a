import assert from 'node:assert/strict'
import { test } from 'node:test'
import { perfStatBlocks } from '../../../analysis/perf-stat/perf-stat-document.ts'
import { factsIn, rowsIn, saidIn } from '../../support/in-document.ts'
import { samplePerfStat } from '../../support/sample-perf-stat.ts'

test('perf counters are shown as totals, rates, per probe cycle and by thread', () => {
  const counted = { blocks: perfStatBlocks(samplePerfStat().perfStat) }
  assert.deepEqual(rowsIn(counted, 'Counters'), [
    ['task clock', '5.00 ms', '0.10 % of a core', '1.00 ms', ''],
    ['context switches', '22', '4.40', '4.40', ''],
    ['page faults', '3', '0.600', '0.600', ''],
    ['CPU cycles', '4,000,000', '800,000', '800,000', 'counted 62.5 % of the time, scaled up'],
    ['instructions', '3,000,000', '600,000', '600,000', ''],
  ])
  assert.deepEqual(rowsIn(counted, 'Threads'), [
    ['protocol (51)', '4.50 ms', '20', '', '0'],
    ['MainThread (50)', '500 µs', '2', '', '3'],
  ])
  assert.equal(
    saidIn(counted),
    `The member uses 1.00 ms of CPU time, 600,000 instructions and 4.40 context switches per probe cycle.
Counted 62.5 % of the time, and scaled up: CPU cycles.
5 probe cycles completed during the capture.
Not supported by this machine: cache misses.
1 thread never ran`,
  )
  assert.deepEqual(factsIn(counted), { 'instructions per CPU cycle': '0.750', clock: '0.800 GHz' })
})
