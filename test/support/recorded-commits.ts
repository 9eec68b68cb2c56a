/** A fixture for tests of `compare` that use stored runs instead of measuring. */
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { cliInProcess, type InProcessOptions } from './cli-in-process.ts'
import { storeSide } from './sample-comparison.ts'
import { makeRepository } from './stored-history.ts'
import { temporaryFolder } from './temporary-folder.ts'

/** Creates a repository with two commits, and ten stored runs of each. The second commit's runs are 20 % slower. */
export async function recordedCommits() {
  const folder = await temporaryFolder()
  const repository = join(folder.path, 'repository')
  await mkdir(repository)
  const { shas } = makeRepository(repository, 2)
  const commit = (index: number) => ({ sha: shas[index] ?? '', dirty: false, ref: 'main' })
  await storeSide(folder.path, { name: 'before', commit: commit(0), runs: 10 })
  await storeSide(folder.path, { name: 'after', commit: commit(1), runs: 10, factor: 1.2, seed: 2 })
  const compare = (args: readonly string[], options: InProcessOptions = {}) =>
    cliInProcess(['compare', ...args, '--out', folder.path], { cwd: repository, ...options })
  return { folder, compare, young: commit(1) }
}
