/** `swimbench bisect` with real builds of a tiny project, whose runs come from the mock executor. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import type { Bisection } from '../../../../analysis/records/bisection.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { mockContext, withRtt } from '../../../support/mock-executor.ts'
import { tinyNpm, useMocks } from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TINY_FLAGS, TinyRepository, tinyRecord } from '../../../support/tiny-repository.ts'

useMocks(tinyNpm)

const slow = { delayUs: 4000 }

describe('swimbench bisect', () => {
  let base: Awaited<ReturnType<typeof temporaryFolder>>
  let repository: TinyRepository
  const bisect = (args: readonly string[], onOutput?: Parameters<typeof cliInProcess>[1]) =>
    cliInProcess(['bisect', ...args, ...TINY_FLAGS, '--out', base.path], {
      cwd: repository.path,
      executor: mockContext(tinyRecord).executor,
      environment: { XDG_CACHE_HOME: join(base.path, 'cache'), COLUMNS: '120' },
      ...onOutput,
    })

  before(async () => {
    base = await temporaryFolder()
    repository = await TinyRepository.create(base.path)
    repository.commit({}, slow)
  })
  after(() => base[Symbol.asyncDispose]())

  test('names the commit that caused the slowdown, and reports progress on stderr', async () => {
    let isTold = false
    const args = ['HEAD~1', 'main', '--blocks', '6', '--seed', '5']
    const first = await bisect([...args, '--json'], {
      onOutput({ stderr }, kill) {
        if (isTold || !/^1\/6 /m.test(stderr)) return
        isTold = true
        kill('SIGINT')
      },
    })
    assert.equal(first.code, 130, first.stderr)
    const { id, outcome } = JSON.parse(first.stdout) as Bisection
    assert.equal(outcome, 'interrupted')
    assert.match(first.stderr, new RegExp(`--resume ${id}`))
    const { code, stdout, stderr } = await bisect([...args, '--resume', 'latest', '--full'])
    assert.equal(code, 0, stderr)
    assert.match(stderr, /^Bisecting 1 commit/m)
    assert.match(stderr, /^blocks +base p50 +cand\. p50 +change/m)
    assert.match(stderr, /^(\d–)?6\/6 +/m)
    assert.match(stdout, /^rtt\.p50 from HEAD~1 \(\w{8}\) to main \(\w{8}\)\nFound\. /)
    assert.match(stdout, /^Found\. rtt\.p50 rose by \d+ % at \w{8} “change 2: .*”\. From/m)
    assert.match(stdout, / · 1 commit · /)
    assert.match(stdout, /Confidence [>\d]/)
  })

  test('of a project with its own commands finds the commit', async () => {
    const project = ['--build', 'true', '--start', 'true {address} {seeds}']
    const flags = ['--blocks', '6', '--no-explain', '--no-bare-rtt', '--json', '--out', base.path]
    const { executor } = mockContext(({ program }) =>
      withRtt(program?.commit?.sha === repository.shas[0] ? 1e-4 : 1e-3),
    )
    const { stdout, stderr } = await cliInProcess(
      ['bisect', 'HEAD~1', 'main', ...project, ...flags],
      {
        cwd: repository.path,
        environment: { XDG_CACHE_HOME: join(base.path, 'cache') },
        executor,
      },
    )
    const bisection = JSON.parse(stdout) as Bisection
    assert.equal(bisection.culprit?.sha, repository.shas[1], stdout + stderr)
  })

  test('refuses a range that cannot be bisected, and suggests a remedy', async () => {
    const swapped = await bisect(['main', 'HEAD~1'])
    assert.equal(swapped.code, 2)
    assert.match(swapped.stderr, /does not descend from main/)
    assert.match(swapped.stderr, /swimbench bisect HEAD~1 main/)
    const unknown = await bisect(['nothing', 'main'])
    assert.equal(unknown.code, 2)
    assert.match(unknown.stderr, /unknown commit "nothing"/)
  })
})
