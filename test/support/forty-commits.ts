/** Creates a repository of forty commits with stored runs and one slowdown, for tests of `history`. */
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { makeRepository, slower, storeRuns } from './stored-history.ts'

/** The index of the first slower commit. */
export const SLOWER_FROM = 26

/** Every third commit has no runs. Returns the commits. */
export async function storeFortyCommits(folder: string): Promise<readonly string[]> {
  const { shas } = makeRepository(folder, 40)
  const measured = shas.filter((_, index) => index % 3 !== 1)
  const slowFrom = measured.indexOf(shas[SLOWER_FROM] ?? '')
  await storeRuns(folder, measured, 3, (record, commit, run) => ({
    ...(commit >= slowFrom ? slower(record, 1.12) : {}),
    ...(commit === 2 && run === 2 ? { outcome: 'interrupted' as const } : {}),
    ...(commit === 3 && run === 2 ? { config: { ...record.config, nodes: 7 } } : {}),
  }))
  await mkdir(join(folder, 'results', 'cut-off'))
  return shas
}
