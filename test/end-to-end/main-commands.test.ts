/**
 * One real run of each main command, with real members and tools. `trace-subject.test.ts` does the same for
 * `trace-syscalls`. The logic of the commands is tested without clusters, in `test/harness/cli/commands/`.
 */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { CheckResult } from '../../analysis/check/result.ts'
import type { Comparison, RunRecord } from '../../analysis/index.ts'
import type { ProfileRecord } from '../../harness/profiles/record-profile.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { TinyRepository } from '../support/tiny-repository.ts'

const skip = await networkMissing()

async function json<Result>(out: string, args: readonly string[], cwd = out): Promise<Result> {
  const { code, stdout, stderr } = await cli([...args, '--out', out, '--json'], {
    cwd,
    environment: { XDG_CACHE_HOME: join(out, 'cache'), SWIMBENCH_CPU_CHECK: 'off' },
  })
  assert.equal(code, 0, stderr + stdout)
  return JSON.parse(stdout)
}

describe('with real members', { concurrency: 2 }, () => {
  test('check passes our agent in a crash', { skip }, async () => {
    await using out = await temporaryFolder()
    // Unlike a pool, a serial check does not discard its run when a busy machine delays a member.
    const args = ['check', '--case', 'crash', '--seed', '1', '--jobs', '1']
    const { cases } = await json<CheckResult>(out.path, args)
    assert.deepEqual(
      cases.map(({ name, result }) => [name, result]),
      [['crash', 'passed']],
    )
  })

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

  test('flamegraph profiles the protocol thread of our agent', async () => {
    await using out = await temporaryFolder()
    const { id, profile } = await json<ProfileRecord>(out.path, [
      ...['flamegraph', '--duration', '2s', '--nodes', '2', '--probe-interval', '1ms'],
      '--no-control',
    ])
    const [view] = profile.views
    assert.match(view?.threads[view.shown ?? -1]?.name ?? '', /protocol/)
    const stacks = await readFile(join(out.path, 'traces', id, `${view?.kind}.folded`), 'utf8')
    assert.match(stacks, /agent\/protocol\/[\w-]+\.[jt]s/)
  })
})
