import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { withCycleRtt } from '../../../../analysis/syscalls/metrics/cycle-rtt.ts'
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

test('a trace of scalecube has the time from each ping of 385 B to its ack of 490 B', async () => {
  const path = join(import.meta.dirname, '../../../fixtures/traffic/scalecube.strace.txt.gz')
  const { probeCycles, inferred } = (await analyzeFiles([path])).report
  assert.equal(probeCycles.count, 30)
  assertWithin(0.03, inferred.rtt.p50S, 4.064e-3)
})

test('a trace of Valkey has the 16 pings of its packets, whose RTT is preferred', async () => {
  const path = join(import.meta.dirname, '../../../fixtures/traffic/valkey.bpftrace.txt.gz')
  const { report } = await analyzeFiles([path])
  const { count, p50S } = report.inferred.rtt
  const onNetworkS = 210e-6
  assert.equal(count, 16)
  assert.ok(p50S > onNetworkS && p50S < 1.5 * onNetworkS)
  assert.equal(withCycleRtt(report, Array(16).fill({ rttS: onNetworkS })).cycleRtt.maxS, onNetworkS)
})
