import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles } from '../../../../analysis/metrics/latency/infer-cycles.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { FORMATS, formattedTraffic } from '../../../support/formatted-traffic.ts'
import { WITHOUT_ECHO } from '../../../support/planted-delays.ts'

const CLUSTERS = 12
const padded: typeof FORMATS.encrypted = ({ noise }) => noise(60)

for (const [index, [name, format]] of Object.entries({ ...FORMATS, padded }).entries()) {
  const random = seededRandom(100 + index)
  const anyOf = <Value>(...values: Value[]): Value =>
    values[Math.floor(random() * values.length)] as Value
  const anyCluster = () => ({
    members: anyOf(2, 3, 4, 6),
    phasesMs: anyOf(0, 20, 200),
    plantedMs: 300 ** random(),
    syncEvery: anyOf(0, 1, 5),
    hasGossip: anyOf(true, false),
    rotates: anyOf(true, false),
  })

  test(`no sample is shorter than a delay that is planted before the ack: ${name}`, () => {
    let inferredCount = 0
    // Syncs among messages of one size leave the RTT unknown.
    const [clusterCount, inferredMin] =
      format === padded ? [6 * CLUSTERS, 7] : [CLUSTERS, CLUSTERS / 3]
    for (let seed = 1; seed <= clusterCount; seed++) {
      const options = anyCluster()
      const inference = inferCycles(formattedTraffic(seed, format, options).transfers)
      if ('withheld' in inference) continue
      inferredCount += 1
      const wrong = inference.cycles.filter(
        ({ request, reply }) =>
          reply === undefined || reply.sentNs - request.sentNs < options.plantedMs * 1e6,
      )
      assert.equal(wrong.length, 0, JSON.stringify({ seed, ...options }))
    }
    assert.ok(inferredCount >= inferredMin, `only ${inferredCount} clusters had an RTT`)
  })

  test(`two kinds of one-way message give no RTT: ${name}`, () => {
    for (let seed = 1; seed <= CLUSTERS / 2; seed++) {
      const options = { ...anyCluster(), ignored: 1, syncEvery: 0, hasGossip: true }
      const inference = inferCycles(formattedTraffic(seed, format, options).transfers)
      assert.ok('withheld' in inference, JSON.stringify({ seed, ...options }))
    }
  })
}

/** Up to four periods of 200 ms, and densest where an ack falls beside a later ping. */
const DELAYS_MS = [0, 200, 400, 600, 800]
  .flatMap((periodsMs) => [-10, -2, 0, 1, 3, 15, 90].map((ms) => periodsMs + ms))
  .filter((ms) => ms >= 0)

for (const [name, format] of Object.entries(WITHOUT_ECHO)) {
  test(`a delay of up to four periods is found or unknown without an echo: ${name}`, () => {
    const random = seededRandom(7)
    const anyOf = <Value>(...values: Value[]): Value =>
      values[Math.floor(random() * values.length)] as Value
    let inferredCount = 0
    for (const [seed, plantedMs] of [...DELAYS_MS, ...DELAYS_MS].entries()) {
      const options = {
        plantedMs,
        members: anyOf(2, 3, 4),
        ackJitterMs: anyOf(0.1, 1, 5),
        syncEvery: anyOf(0, 0, 1, 5),
        rotates: anyOf(true, true, false),
      }
      const isExcerpt = seed >= DELAYS_MS.length
      const seen = formattedTraffic(seed, format, options).transfers.filter(
        ({ sentNs }) => sentNs > (isExcerpt ? 1.1e9 : 0) && sentNs < 5.9e9,
      )
      const inference = inferCycles(seen, undefined, isExcerpt)
      if ('withheld' in inference) continue
      inferredCount += 1
      const tooShort = inference.cycles.filter(
        ({ request, reply }) =>
          reply !== undefined && reply.sentNs - request.sentNs < plantedMs * 1e6,
      )
      assert.equal(tooShort.length, 0, JSON.stringify({ seed, isExcerpt, ...options }))
    }
    assert.ok(inferredCount >= 3, `only ${inferredCount} clusters had an RTT`)
  })
}
