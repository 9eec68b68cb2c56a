/** `swimbench compare --measure` with real builds of a tiny project, whose runs come from the mock executor. */
import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { storedPlan } from '../../../../harness/compare/blocks/block-set.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { tinyNpm, useMocks } from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TINY_FLAGS, TinyRepository, tinyRecord } from '../../../support/tiny-repository.ts'

useMocks(tinyNpm)

describe('swimbench compare --measure', () => {
  test('builds a commit and the working tree, keeps its blocks when interrupted, and goes on to a verdict under the same gate', async () => {
    await using base = await temporaryFolder()
    const repository = await TinyRepository.create(base.path)
    repository.commit({})
    repository.change({ delayUs: 4000 })
    const compare = (args: readonly string[], more?: Parameters<typeof cliInProcess>[1]) =>
      cliInProcess(
        [
          'compare',
          'main',
          '--measure',
          '--blocks',
          '6',
          '--primary',
          'rtt.p50',
          ...TINY_FLAGS,
        ].concat(['--out', base.path], args),
        {
          cwd: repository.path,
          executor: mockContext(tinyRecord).executor,
          environment: { XDG_CACHE_HOME: join(base.path, 'cache'), COLUMNS: '120' },
          ...more,
        },
      )
    let isTold = false
    const first = await compare(['--fail-on', 'regression'], {
      onOutput({ stderr }, kill) {
        if (isTold || !/^1\/6 /m.test(stderr)) return
        isTold = true
        kill('SIGINT')
      },
    })
    assert.equal(first.code, 130, first.stderr)
    const [id = ''] = (await readdir(join(base.path, 'results'))).filter((name) => /^\d/.test(name))
    assert.match(first.stderr, new RegExp(`--resume ${id}`))

    const second = await compare(['--resume', id])
    assert.equal(second.code, 99, second.stderr)
    assert.match(second.stderr, /^(\d–)?6\/6 /m)
    assert.match(second.stdout, /regression/i)
    const measured = (await storedPlan(id, join(base.path, 'results'))).set
    assert.equal(measured?.blocks.length, 6)
    assert.deepEqual(
      [measured?.base.commit?.dirty, measured?.candidate.commit?.dirty],
      [false, true],
    )
  })
})
