import assert from 'node:assert/strict'
import { test } from 'node:test'
import { log } from '../../../../analysis/charts/axes.ts'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import { syscallHistograms } from '../../../../analysis/syscalls/report/syscall-histograms.ts'
import { feed } from '../../../support/fake-syscall.ts'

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
