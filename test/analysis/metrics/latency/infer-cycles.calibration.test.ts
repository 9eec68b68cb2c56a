import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles } from '../../../../analysis/metrics/latency/infer-cycles.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { FORMATS, formattedTraffic } from '../../../support/formatted-traffic.ts'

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
    // Most clusters whose messages all have one size get no RTT.
    const [clusterCount, inferredMin] =
      format === padded ? [6 * CLUSTERS, 1] : [CLUSTERS, CLUSTERS / 3]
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
