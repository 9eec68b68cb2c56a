import assert from 'node:assert/strict'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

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
const SWEEP = ['swimbench', '--serial', '--scenario', 'churn', '--blocks', '1']

/** The pace of each run after the pilots. Among the pilot's peers, gossip carries `capacityPerSecond`. */
async function sweep(out: string, capacityPerSecond: number | null, ...args: string[]) {
  const { executor, measured } = mockContext(() => ({ peers: { ...PEERS, capacityPerSecond } }))
  const { code, stderr } = await cliInProcess(['compare', ...args, '--out', out], { executor })
  assert.equal(code, 0, stderr)
  const runs = measured().filter(({ name }) => !name.startsWith('pilot'))
  const paces = runs.map(({ scenarioOptions }) => scenarioOptions.every)
  return { pilots: measured().length - runs.length, paces }
}

for (const [name, capacity, args, expected] of [
  // 10,000 peers retransmit 5/3 as often as the pilot's, so gossip carries 3 a second there.
  [
    'gets 70 % of what the largest size carries',
    5,
    ['peers=100,10000'],
    { pilots: 1, paces: [480, 480] },
  ],
  [
    'keeps most of the smallest cluster running',
    500,
    ['peers=50,10000'],
    { pilots: 1, paces: [500, 500] },
  ],
  [
    'is slow if the pilot shows nothing',
    null,
    ['peers=100,10000'],
    { pilots: 1, paces: [2000, 2000] },
  ],
  ["keeps the user's pace", 5, ['peers=100,10000', '--every', '9ms'], { pilots: 0, paces: [9, 9] }],
  [
    'of one size keeps the default',
    5,
    ['away-for=1s,2s', '--peers', '100'],
    { pilots: 0, paces: [undefined, undefined] },
  ],
] as const) {
  test(`a sweep ${name}`, async () => {
    await using out = await temporaryFolder()
    assert.deepEqual(await sweep(out.path, capacity, ...SWEEP, '--sweep', ...args), expected)
  })
}

test('a resumed sweep keeps its pace', async () => {
  await using out = await temporaryFolder()
  await sweep(out.path, 5, ...SWEEP, '--sweep', 'peers=100,10000')
  const [id = ''] = readdirSync(join(out.path, 'results'))
  rmSync(join(out.path, 'results', id, 'point-02-run-001'), { recursive: true })
  assert.deepEqual(await sweep(out.path, 1, '--resume', id), { pilots: 0, paces: [480] })
})
