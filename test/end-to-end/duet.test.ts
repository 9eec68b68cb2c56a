/** Real clusters in the parts of a comparison that the mock executor replaces elsewhere: duets, trial runs and Ctrl-C. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Comparison } from '../../analysis/index.ts'
import { measureBlocks } from '../../harness/measurements/blocks/measure-blocks.ts'
import { cli } from '../support/cli.ts'
import { mockContext } from '../support/mock-executor.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { TINY_FLAGS, TinyRepository, tinyRuns } from '../support/tiny-repository.ts'

test('both sides of a duet are complete, and marked as such', async () => {
  await using base = await temporaryFolder()
  process.env['XDG_CACHE_HOME'] = join(base.path, 'cache')
  const repository = await TinyRepository.create(base.path)
  repository.commit({}, {})
  const { signal, observer } = mockContext()
  const { blocks } = await measureBlocks({
    base: repository.shas[0],
    candidate: repository.shas[1],
    repositoryFolder: repository.path,
    blocks: 1,
    seed: 5,
    runOptions: tinyRuns(base.path, { isDuet: true, durationMs: 2000 }),
    signal,
    observer,
  })
  const runs = blocks.flatMap(({ base, candidate }) => [base, candidate])
  assert.deepEqual(
    runs.map((run) => [run?.commit?.sha, run?.outcome, run?.measuredUnder.duet]),
    repository.shas.map((sha) => [sha, 'complete', true]),
  )
})

test('a comparison that chooses its own design is resumed after Ctrl-C', async () => {
  await using base = await temporaryFolder()
  const repository = await TinyRepository.create(base.path)
  repository.commit({}, {})
  const args = ['compare', 'main~1', 'main', '--blocks', '3', ...TINY_FLAGS, '--out', base.path]
  const options = {
    cwd: repository.path,
    environment: { XDG_CACHE_HOME: join(base.path, 'cache') },
  }
  let isSent = false
  const first = await cli(args, {
    ...options,
    onOutput({ stderr }, kill) {
      if (isSent || !/^1\/3 /m.test(stderr)) return
      isSent = true
      kill('SIGINT')
    },
  })
  assert.equal(first.code, 130, first.stderr)
  const { code, stdout, stderr } = await cli([...args, '--resume', 'latest', '--json'], options)
  assert.equal(code, 0, stderr)
  const { metrics } = JSON.parse(stdout) as Comparison
  assert.equal(metrics.find(({ metric }) => metric === 'rtt.p50')?.blocks.length, 3)
})
