import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { cli } from '../support/cli.ts'
import { scheduleOf } from '../support/random-schedules.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

test('the budget ends a schedule whose bursts would take hours', async () => {
  await using folder = await temporaryFolder()
  const burst = { kind: 'updates', atMs: 0, forMs: 0, members: [1], amount: 100_000, bytes: 60_000 }
  const file = join(folder.path, 'bursts.json')
  writeFileSync(file, JSON.stringify(scheduleOf(Array(200).fill(burst))))
  const flags = [
    '--schedule',
    file,
    '--runs',
    '1',
    '--budget',
    '2s',
    '--out',
    folder.path,
    '--json',
  ]
  const { code, stdout } = await cli(['check', '--simulate', ...flags])
  assert.deepEqual([code, JSON.parse(stdout).cases[0].reason], [1, 'incomplete'])
})
