import assert from 'node:assert/strict'
import { test } from 'node:test'
import { atPace, commonPace } from '../../../harness/sweep/common-pace.ts'
import { mockContext } from '../../support/mock-executor.ts'

const CHANGES = { joins: 0, leaves: 0, crashes: 0, pauses: 0, updates: 0 }
const PEERS = {
  count: 1,
  known: 1,
  join: null,
  changes: CHANGES,
  updatesReceived: 0,
  dropped: 0,
  samples: [],
  script: null,
  backlogS: 0,
}

/** `capacities` has what gossip carries among the pilot's peers, for each side. */
async function paced(capacities: (number | null)[], sizes: number[], more = {}) {
  const points = capacities.flatMap((_, seed) =>
    sizes.map((peers) => ({
      side: `side-${seed}`,
      settings: { peers: String(peers) },
      options: { peers, seed, scenario: 'churn', scenarioOptions: {}, ...more },
    })),
  )
  const context = mockContext(({ seed }) => ({
    peers: { ...PEERS, capacityPerSecond: capacities[seed] },
  }))
  const everyMs = await commonPace(points, context)
  const paces = points.map(({ options }) => atPace(options, everyMs).scenarioOptions.every)
  return [context.measured().length, ...new Set(paces)]
}

for (const [name, args, pilotsAndPace] of [
  // 10,000 peers retransmit 5/3 as often as the pilot's, so gossip carries 3 a second there.
  ['gets 70 % of what the largest size carries', [[5], [100, 10_000]], [1, 480]],
  [
    'follows the side whose gossip carries least',
    [
      [50, 5],
      [100, 10_000],
    ],
    [2, 480],
  ],
  ['keeps most of the smallest cluster running', [[500], [50, 10_000]], [1, 500]],
  ['is slow if the pilot shows nothing', [[null], [100, 10_000]], [1, 2000]],
  ["keeps the user's pace", [[5], [100, 10_000], { scenarioOptions: { every: 9 } }], [0, 9]],
  ['of one size keeps the default', [[5, 5], [100]], [0, undefined]],
  ['of another scenario has no pace', [[5], [100, 1000], { scenario: 'crash' }], [0, undefined]],
] as const) {
  test(`a sweep ${name}`, async () => assert.deepEqual(await paced(...args), pilotsAndPace))
}

test('a slow pace lengthens a run to 20 replacements, unless the user gave its duration', () => {
  const run = { peers: 10, scenario: 'churn', scenarioOptions: {}, durationMs: 10_000 }
  const waiting = { ...run, untilRest: true }
  assert.deepEqual(
    [atPace(waiting, 400), atPace(waiting, 700), atPace(run, 700)].map(
      ({ durationMs }) => durationMs,
    ),
    [10_000, 14_000, 10_000],
  )
})
