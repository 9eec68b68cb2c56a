/** Real clusters in the parts of a comparison that the mock executor replaces elsewhere: duets, trial runs and Ctrl-C. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { configFrom } from '../../agent/protocol/presets.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { interruptAt } from '../support/interrupt-at.ts'
import { measuredBlocks } from '../support/measured-blocks.ts'
import { mockContext } from '../support/mock-executor.ts'
import { emptyCharts, tinyNpm, untunedHeap, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { TinyRepository, tinyRuns } from '../support/tiny-repository.ts'

useMocks(emptyCharts, tinyNpm, untunedHeap)

/** A run is discarded if a stall reaches its probe timeout. So the timeouts are long, and the agents probe at their own pace. */
const TIMERS = { probeIntervalMs: 20_000, probeTimeoutMs: 15_000, suspicionMs: 60_000, leaveMs: 0 }
const BUSY = { probeEveryMs: 10 }
const FLAGS = [
  ...[
    '--nodes',
    '2',
    '--duration',
    '1s',
    '--warmup',
    '0',
    '--no-spans',
    '--no-bare-rtt',
    '--no-explain',
  ],
  ...['--probe-interval', '20s', '--probe-timeout', '15s', '--suspicion', '1m', '--leave', '0'],
]

test('both sides of a duet are complete, and marked as such', async () => {
  await using base = await temporaryFolder()
  process.env['XDG_CACHE_HOME'] = join(base.path, 'cache')
  const repository = await TinyRepository.create(base.path)
  repository.commit(BUSY, BUSY)
  const { signal, observer } = mockContext()
  const { blocks } = await measuredBlocks({
    base: repository.shas[0],
    candidate: repository.shas[1],
    repositoryFolder: repository.path,
    blocks: 1,
    seed: 5,
    runOptions: tinyRuns(base.path, {
      isDuet: true,
      durationMs: 2000,
      protocol: configFrom('default', TIMERS),
    }),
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
  repository.commit(BUSY, BUSY)
  // For a high percentile, each round has one block.
  const design = ['--blocks', '3', '--primary', 'rtt.p95']
  const args = ['compare', 'main~1', 'main', ...design, ...FLAGS, '--out', base.path]
  const options = {
    cwd: repository.path,
    environment: { XDG_CACHE_HOME: join(base.path, 'cache') },
  }
  // In this process the signal arrives at once, and so before the other blocks have ended.
  const first = await cliInProcess(args, { ...options, onOutput: interruptAt(/^1\/3 /m) })
  assert.equal(first.code, 130, first.stderr)
  const { code, stdout, stderr } = await cliInProcess(
    [...args, '--resume', 'latest', '--json'],
    options,
  )
  assert.equal(code, 0, stderr)
  const { metrics } = JSON.parse(stdout) as Comparison
  assert.equal(metrics.find(({ metric }) => metric === 'rtt.p50')?.blocks.length, 3)
})
