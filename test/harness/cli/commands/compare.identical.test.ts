/** Commits that build the same program, with real builds of a tiny project. Any run comes from the mock executor. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { join } from 'node:path'
import { test } from 'node:test'
import { parseComparison } from '../../../../analysis/records/comparison.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { tinyNpm, useMocks } from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository, tinyRecord } from '../../../support/tiny-repository.ts'

useMocks(tinyNpm)

test('identical programs pass every gate without a run, unless --blocks asks for runs', async () => {
  await using base = await temporaryFolder()
  const repository = await TinyRepository.create(base.path)
  repository.commit({})
  writeFileSync(join(repository.path, 'NOTES.md'), 'Only prose has changed.')
  const compare = async (...flags: string[]) => {
    const { executor, measured } = mockContext(tinyRecord)
    const { code, stdout, stderr } = await cliInProcess(
      ['compare', 'main', '--json', '--no-explain', '--out', base.path, ...flags],
      { cwd: repository.path, executor, environment: { XDG_CACHE_HOME: join(base.path, 'cache') } },
    )
    const parsed = parseComparison(stdout)
    assert.ok(parsed.ok, stderr)
    return {
      code,
      runs: measured().length,
      mark: parsed.comparison.decision.mark,
      ...parsed.comparison,
    }
  }
  for (const flags of [[], ['--all']]) {
    assert.partialDeepStrictEqual(await compare('--fail-on', 'inconclusive', ...flags), {
      code: 0,
      runs: 0,
      mark: 'good',
      verdict: 'equivalent',
      isIdentical: true,
      disregarded: ['NOTES.md'],
      ...(flags.length === 0 && { isIdle: true, unjudged: [] }),
      metrics: [
        { metric: 'rtt.p50', change: null },
        { metric: 'cpu.perAgent', role: 'exploratory', change: null },
      ],
    })
  }
  assert.partialDeepStrictEqual(await compare('--blocks', '1'), { runs: 2, mark: 'attention' })
})

test('each commit of our agent runs its own preset, and a changed default denies the ✓', async () => {
  await using base = await temporaryFolder()
  const repository = await TinyRepository.create(base.path)
  const build = readFileSync(join(repository.path, 'build.js'), 'utf8')
  repository.write('build.js', `${build}cpSync('presets.js', 'dist/agent/protocol/presets.js')`)
  const source = new URL('../../../../agent/protocol/presets.ts', import.meta.url)
  const presets = stripTypeScriptTypes(readFileSync(source, 'utf8'))
  repository.write('presets.js', presets)
  repository.commit({})
  repository.write('presets.js', presets.replace('suspicionMs: 2000', 'suspicionMs: 6000'))
  const timeoutsMs = new Set<number>()
  const { executor } = mockContext((options, ...rest) => {
    timeoutsMs.add(options.protocol.suspicionMs)
    return tinyRecord(options, ...rest)
  })
  const { stdout } = await cliInProcess(
    ['compare', 'main', '--json', '--no-explain', '--blocks', '8', '--out', base.path],
    { cwd: repository.path, executor, environment: { XDG_CACHE_HOME: join(base.path, 'cache') } },
  )
  assert.deepEqual(timeoutsMs, new Set([2000, 6000]))
  assert.partialDeepStrictEqual(JSON.parse(stdout), {
    verdict: 'inconclusive',
    decision: { mark: 'attention' },
    warnings: [{ code: 'default-changed' }],
  })
})
