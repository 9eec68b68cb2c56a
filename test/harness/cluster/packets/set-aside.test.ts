import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles } from '../../../../analysis/metrics/latency/infer-cycles.ts'
import { weighSetAside } from '../../../../harness/cluster/packets/set-aside.ts'
import { formattedTraffic } from '../../../support/formatted-traffic.ts'

/** `routed` gives the messages of every tenth probe that take another route. */
function weighed(plantedMs, routed) {
  const options = { syncEvery: 0, plantedMs, plantedEvery: 10 }
  const { transfers, probes } = formattedTraffic(
    1,
    ({ type, token }) => `${type} ${token}`,
    options,
  )
  const setAside = probes.filter((_, at) => at % 10 === 0).flatMap(routed)
  return weighSetAside(inferCycles(transfers.filter((one) => !setAside.includes(one))), setAside)
}

test('named pings on another route leave a doubt unless they are answered promptly', () => {
  assert.deepEqual(
    [50, 0].map((ms) => weighed(ms, Object.values).hasUnaccounted),
    [true, undefined],
  )
})

test('an ack on another route is no timeout', () => {
  const { cycles, undecided, hasUnaccounted } = weighed(50, ({ reply }) => reply)
  assert.deepEqual(
    [cycles.filter(({ reply }) => !reply).length, undecided.length, hasUnaccounted],
    [0, 12, true],
  )
})
