import assert from 'node:assert/strict'
import { test } from 'node:test'
import { cpuTimeBetween, parseCpuTime } from '../../../harness/machine/cpu-time.ts'

const STAT = `cpu  1000 20 300 90000 400 5 15 250 70 3
cpu0 500 10 150 45000 200 3 7 125 35 1
intr 12345
`

test('used and stolen time are reported separately, in seconds', () => {
  assert.deepEqual(parseCpuTime(STAT, 100), { usedS: 13.4, stolenS: 2.5 })
})

test('invalid /proc/stat text, or text without steal time, yields undefined', () => {
  assert.equal(parseCpuTime('', 100), undefined)
  assert.equal(parseCpuTime('cpu  1 2 3 4\n', 100), undefined)
})

test('steal time that runs backwards counts as zero', () => {
  const before = { usedS: 10, stolenS: 5 }
  assert.deepEqual(cpuTimeBetween(before, { usedS: 12, stolenS: 4 }), { usedS: 2, stolenS: 0 })
})
