import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { readNoiseFloor, unusedNoiseFloorWarnings } from '../../../harness/compare/noise-floor.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('a single run finds its noise floor, or is told how the closest one differs', async () => {
  await using folder = await temporaryFolder()
  const noise = [8, 2, 4].map((cores) => ({
    circumstances: { cores, nodes: cores },
    measuredAt: '2026-01-01T00:00:00Z',
    build: 'a',
    blocks: 6,
    floors: { a: cores / 100 },
  }))
  writeFileSync(join(folder.path, 'noise-floor.json'), JSON.stringify({ schemaVersion: 2, noise }))
  const side = (nodes: number) => ({ runs: [{ circumstances: { cores: 2, nodes } }] }) as never
  const unused = async (one: never, metric: string) =>
    (await unusedNoiseFloorWarnings(folder.path, one, [metric]))
      .map(({ message }) => message)
      .join()
  assert.deepEqual((await readNoiseFloor(folder.path, side(2)))?.floors, { a: 0.02 })
  assert.equal(await unused(side(2), 'a'), '')
  assert.match(await unused(side(2), 'b'), /no value for b$/)
  assert.match(await unused(side(3), 'a'), /2026-01-01 .*: agents was 2 and is now 3$/)
  const empty = { runs: [] } as never
  assert.deepEqual(
    [await readNoiseFloor(folder.path, empty), await unused(empty, 'a')],
    [undefined, ''],
  )
})
