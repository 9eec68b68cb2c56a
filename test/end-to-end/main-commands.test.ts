/**
 * One real run of `run`, `explain` and `compare`, with real members and tools. `trace-subject.test.ts` does the same for
 * `trace-syscalls`. The logic of the commands is tested without clusters, in `test/harness/cli/commands/`.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { Comparison } from '../../analysis/records/comparison.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { cli } from '../support/cli.ts'
import { tinyNpm, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { TinyRepository } from '../support/tiny-repository.ts'

useMocks(tinyNpm)

async function json<Result>(out: string, args: readonly string[], cwd = out): Promise<Result> {
  const { code, stdout, stderr } = await cli([...args, '--out', out, '--json'], {
    cwd,
    environment: { XDG_CACHE_HOME: join(out, 'cache'), SWIMBENCH_CPU_CHECK: 'off' },
  })
  assert.equal(code, 0, stderr + stdout)
  return JSON.parse(stdout)
}

describe('with real members', { concurrency: 2 }, () => {
  test('run records a crash, and explain names the crashed member', async () => {
    await using out = await temporaryFolder()
    const { id, outcome, detection } = await json<RunRecord>(out.path, [
      ...['run', '--scenario', 'crash', '--crashes', '1', '--nodes', '3', '--seed', '1'],
      ...['--probe-interval', '500ms', '--suspicion', '2s', '--warmup', '0', '--no-bare-rtt'],
      ...['--base-port', '0'],
    ])
    assert.deepEqual([outcome, detection.map(({ detectedBy }) => detectedBy)], ['complete', [2]])
    const { findings } = await json<{ findings: { member: string }[] }>(out.path, ['explain', id])
    assert.ok(findings.some(({ member }) => member === detection[0]?.member))
  })

  test('compare builds two commits, and measures the delay that one of them adds', async () => {
    await using out = await temporaryFolder()
    const repository = await TinyRepository.create(out.path)
    repository.commit({ delayUs: 0 }, { delayUs: 50_000 })
    const { options, metrics } = await json<Comparison>(
      out.path,
      [
        ...[
          'compare',
          'main~1',
          'main',
          '--serial',
          '--blocks',
          '1',
          '--nodes',
          '2',
          '--no-explain',
        ],
        ...['--duration', '3s', '--warmup', '0', '--leave', '0', '--no-spans', '--no-bare-rtt'],
        ...['--probe-interval', '250ms', '--probe-timeout', '240ms'],
      ],
      repository.path,
    )
    assert.equal(options.design, 'interleaved')
    const { base, candidate } = metrics.find(({ metric }) => metric === 'rtt.p50') ?? assert.fail()
    assert.deepEqual([base.runs, candidate.runs], [1, 1])
    assert.ok((candidate.median ?? 0) >= 0.05, `${candidate.median} s`)
    assert.ok((base.median ?? Infinity) < (candidate.median ?? 0), `${base.median} s`)
  })
})
