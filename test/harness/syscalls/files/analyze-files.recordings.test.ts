import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { analyzeFiles } from '../../../../harness/syscalls/files/analyze-files.ts'
import { assertWithin } from '../../../support/replayed-capture.ts'

test('a trace of foca has the cycles and RTTs that its probe numbers give', async () => {
  const path = join(import.meta.dirname, '../../../fixtures/traffic/foca.strace.txt.gz')
  const { probeCycles, inferred } = (await analyzeFiles([path])).report
  assert.equal(probeCycles.count, 199)
  // By strace's durations, ten acks were received before their pings were sent. The truth leaves those out.
  assertWithin(0.02, inferred.rtt.count, 189)
  assertWithin(0.02, inferred.rtt.p50S, 1.663e-3)
  assertWithin(0.02, inferred.rtt.p90S, 5.349e-3)
})
