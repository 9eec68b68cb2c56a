import assert from 'node:assert/strict'
import { test } from 'node:test'
import { leftOut } from '../../../../harness/run/recording/left-out.ts'
import {
  A,
  B,
  measuredProcess,
  newMeasurement,
  ns,
  probes,
  row,
} from '../../../support/measured-agents.ts'

test('a run warns about sampled details only if there are any', () => {
  const measurement = newMeasurement()
  measurement.begin(0)
  const process = measuredProcess()
  const batch = Array.from({ length: 1000 }, (_, cycle) => row(cycle, 1, 0.1))
  measurement.take(process, probes(A, 2, B, ...batch))
  measurement.end(ns(10))
  assert.deepEqual(leftOut(measurement, 0), [])
  const [ofCaptures] = leftOut(measurement, 0.25)
  assert.match(ofCaptures?.message ?? '', /25\.0 % of the raw captures/)
  assert.match(ofCaptures?.advice ?? '', /--traces-max/)

  const long = newMeasurement()
  long.begin(0)
  for (let times = 0; times < 300; times += 1) long.take(process, probes(A, 2, B, ...batch))
  const [warning] = leftOut(long, 0)
  assert.match(warning?.message ?? '', /probes\.csv\.gz has [\d,]+ rows for 300,000 cycles/)
  assert.equal(warning?.advice, null)
})
