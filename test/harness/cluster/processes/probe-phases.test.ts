import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { configProblems } from '../../../../agent/protocol/validate-config.ts'
import { launchOptions } from '../../../../harness/cluster/processes/cluster-options.ts'
import { withOwnInterval } from '../../../../harness/cluster/processes/probe-phases.ts'
import { settingsInForce } from '../../../../harness/run/record/build-record.ts'
import { memberlist } from '../../../../harness/subjects/memberlist/memberlist.ts'
import { ownAgent } from '../../../../harness/subjects/own-agent.ts'

const protocols = (probeIntervalMs: number, nodes: number, position: 0 | 1, more = {}) =>
  Array.from({ length: nodes }, (_, index) =>
    withOwnInterval(configFrom('default', { probeIntervalMs, ...more }), index, nodes, position),
  )
const intervals = (...args: Parameters<typeof protocols>) =>
  protocols(...args).map(({ probeIntervalMs }) => probeIntervalMs)

test('members of two clusters get distinct probe intervals around the requested one', () => {
  assert.deepEqual(intervals(50, 4, 0), [50, 52, 55, 43])
  assert.deepEqual(intervals(50, 4, 1), [50, 48, 45, 57])
  for (let nodes = 2; nodes <= 20; nodes += 1) {
    const all = intervals(200, nodes, 0)
    assert.ok(Math.abs(all.reduce((sum, one) => sum + one) / nodes - 200) < 0.5, `${all}`)
    assert.ok(new Set(all).size >= nodes - 1, `${all}`)
  }
})

test('with fractions, no two members of eight clusters share an interval, and each cluster keeps the mean', () => {
  const protocol = configFrom('default', { probeIntervalMs: 50 })
  const clusters = ([0, 1, 2, 3, 4, 5, 6, 7] as const).map((position) =>
    [0, 1, 2, 3].map(
      (index) => withOwnInterval(protocol, index, 4, position, true).probeIntervalMs,
    ),
  )
  for (const cluster of clusters)
    assert.equal(
      cluster.reduce((sum, one) => sum + one),
      200,
    )
  const sorted = clusters.flat().sort((a, b) => a - b)
  assert.equal(Math.min(...sorted.slice(1).map((one, index) => one - sorted[index])), 0.25)
})

for (const [name, settings, expected] of [
  ['get different intervals', ['probeIntervalMs', 'suspicionMs'], [49.125, 49.625]],
  ["keep the library's defaults", [], [50, 50]],
])
  test(`the first members of two clusters of memberlist ${name}, and both records agree`, () => {
    const adapted = { adapter: { settings: ['probeIntervalMs'] } }
    const program = { facts: memberlist.facts, settings, adapted }
    const protocol = configFrom('default', { probeIntervalMs: 50 })
    const [base, candidate] = [0, 1].map((phasePosition) => {
      const options = { program, protocol, nodes: 4, seed: 1, phasePosition }
      const own = launchOptions(options, { number: 0 }).protocol
      return { intervalMs: own.probeIntervalMs, recorded: settingsInForce(options, own).settings }
    })
    assert.deepEqual([base.intervalMs, candidate.intervalMs], expected)
    assert.deepEqual(base.recorded, candidate.recorded)
    assert.equal(base.recorded.probeIntervalS, 0.05)
  })

test('the settings stay valid, and intervals of a few milliseconds stay as they are', () => {
  assert.deepEqual(protocols(10, 4, 0, { probeTimeoutMs: 9 }).flatMap(configProblems), [])
  assert.deepEqual(intervals(2, 4, 0), [2, 2, 2, 2])
})

test("all agents get the Node options for the cluster's interval, even where those options change", () => {
  const program = ownAgent()
  const hasSmallHeap = (probeIntervalMs: number): boolean[] =>
    [0, 1, 2, 3].map((number) => {
      const protocol = configFrom('default', { probeIntervalMs })
      const member = launchOptions(
        { program, protocol, nodes: 4, seed: 1, phasePosition: 1 },
        { number, addresses: ['127.0.0.1:9000'], join: [] },
      )
      return program.start(member).args.includes('--max-semi-space-size=1')
    })
  assert.deepEqual(hasSmallHeap(500), [true, true, true, true])
  assert.deepEqual(hasSmallHeap(490), [false, false, false, false])
})

test('members that probe by gossip get their own gossip interval, and as many rounds to a timeout', () => {
  const protocol = configFrom('default', {
    probeIntervalMs: 50,
    gossipIntervalMs: 50,
    suspicionMs: 400,
  })
  const options = {
    program: { facts: { probesByGossip: true } },
    protocol,
    nodes: 4,
    seed: 1,
    phasePosition: 0,
  }
  const members = [0, 1, 2, 3].map((number) => launchOptions(options, { number }).protocol)
  assert.deepEqual(
    members.map((one) => one.gossipIntervalMs),
    [50, 52, 55, 43],
  )
  assert.deepEqual(
    members.map((one) => one.suspicionMs / one.gossipIntervalMs),
    [8, 8, 8, 8],
  )
})
