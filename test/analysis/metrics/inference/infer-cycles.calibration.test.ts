import assert from 'node:assert/strict'
import { test } from 'node:test'
import { median } from 'simple-statistics'
import { inferCycles } from '../../../../analysis/metrics/inference/infer-cycles.ts'
import { kindsOf, responseNs } from '../../../../analysis/metrics/inference/inferred-cycle.ts'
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
    plantedMs: 20 ** random(),
    syncEvery: anyOf(0, 1, 5),
    hasGossip: anyOf(true, false),
    rotates: anyOf(true, false),
  })

  // Messages of one size have no kinds, so their syncs would count as pings.
  if (format !== padded)
    test(`a delay before the ack is the median of one kind: ${name}`, () => {
      let inferredCount = 0
      for (let seed = 1; seed <= CLUSTERS; seed++) {
        // Between two members, gossip that is sent with every ping fits the acks just as well.
        const options = { ...anyCluster(), members: anyOf(3, 4, 6) }
        const kinds = kindsOf(inferCycles(formattedTraffic(seed, format, options).transfers))
        if (kinds.length === 0) continue
        inferredCount += 1
        const slowestMs = Math.max(...kinds.map((kind) => median(kind.map(responseNs)))) / 1e6
        assert.ok(
          Math.abs(slowestMs - options.plantedMs - 0.25) < 0.1,
          JSON.stringify({ seed, ...options }),
        )
      }
      assert.ok(inferredCount >= 0.75 * CLUSTERS, `only ${inferredCount} clusters had an RTT`)
    })

  test(`two kinds of one-way message give no RTT: ${name}`, () => {
    for (let seed = 1; seed <= CLUSTERS / 2; seed++) {
      const options = { ...anyCluster(), ignored: 1, syncEvery: 0, hasGossip: true }
      const inference = inferCycles(formattedTraffic(seed, format, options).transfers)
      assert.ok('withheld' in inference, JSON.stringify({ seed, ...options }))
    }
  })
}
