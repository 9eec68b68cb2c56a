/** `compare --all` on a project whose runs come from the mock executor. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import type { Comparison } from '../../../../analysis/records/comparison.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../../support/mocks.ts'
import { type Behaviour, stagedRuns } from '../../../support/staged-runs.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository } from '../../../support/tiny-repository.ts'

useMocks(noVirtualNetwork)

describe('compare --all', () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  let repository: TinyRepository
  before(async () => {
    folder = await temporaryFolder()
    repository = await TinyRepository.create(folder.path)
    repository.commit({}, {})
  })
  after(() => folder[Symbol.asyncDispose]())

  async function swimbench(args: string[], out: string, change: Behaviour = {}, stopsAt = 0) {
    let interrupt = () => {}
    const runOf = stagedRuns(1)
    const { executor, measured } = mockContext(({ program, scenario, updates, durationMs }) => {
      if (measured().length === stopsAt && stopsAt > 0) interrupt()
      const stage = updates ? 'updates' : scenario.startsWith('crash') ? 'crash' : 'steady'
      if (stage === 'crash' && out === 'broken') throw new UserError('no network namespaces')
      const isCandidate = program?.commit?.sha === repository.shas.at(-1)
      const {
        id: _id,
        seed: _seed,
        environment: _environment,
        ...run
      } = runOf(
        stage,
        isCandidate && (!out.endsWith('of-crashes') || stage === 'crash') ? change : {},
      )
      // A pool has opened its eight files before a long run is a third over.
      if (out.startsWith('pool') && isCandidate && durationMs >= 60_000)
        run.resources = {
          ...run.resources,
          descriptors: { max: stage === 'crash' ? 19 : 18, growthPerS: 0 },
        }
      return { ...run, commit: program?.commit ?? null }
    })
    const { code, stdout, stderr } = await cliInProcess(
      [...args, '--json', '--out', join(folder.path, out)],
      {
        cwd: repository.path,
        executor,
        environment: { XDG_CACHE_HOME: join(folder.path, 'cache') },
        onOutput(_, kill) {
          interrupt = () => kill('SIGINT')
        },
      },
    )
    const result: Comparison = stdout ? JSON.parse(stdout) : assert.fail(stderr)
    const verdicts = result.sections?.map(({ verdict }) => verdict)
    return { code, result, verdicts, runs: measured() }
  }
  const START = ['--start', 'true {address} {seeds} {probeIntervalMs}']
  const ALL = ['compare', 'HEAD~1', 'HEAD', '--all', '--fail-on', 'regression', ...START]

  test('names what regressed, and decides the same when it is resumed or read again', async () => {
    const change = { detection: 2.3, descriptors: 5 }
    const stopped = await swimbench(ALL, 'slow', change, 20)
    assert.deepEqual([stopped.code, stopped.verdicts?.[1]], [130, 'unmeasured'])
    const resume = ['compare', '--resume', 'latest', '--fail-on', 'regression']
    const { code, result, verdicts, runs } = await swimbench(resume, 'slow', change)
    assert.deepEqual(verdicts, [
      'equivalent',
      'regression',
      'equivalent',
      'regression',
      'equivalent',
    ])
    const blocks = runs.filter(({ name }) => name.startsWith('block'))
    assert.deepEqual(
      [code, blocks.some((run) => run.scenario === 'steady' && !run.updates)],
      [99, false],
    )
    assert.deepEqual(
      result.sections?.flatMap(({ regressions = [] }) =>
        regressions.map(({ bisect }) => bisect.slice(START.length).join(' ')),
      ),
      [
        '--scenario crash --duration 15s --jobs auto --metric detection.all',
        '--metric growth.descriptors',
      ],
    )
    const again = await swimbench(resume, 'slow', change)
    assert.deepEqual([again.runs.length, again.result.decision], [0, result.decision])
  })

  test('fails both gates for a change that only its section allows', async () => {
    const { result } = await swimbench(ALL, 'small', { cpu: 1.1 })
    const { answer, exitCodes } = result.decision
    assert.deepEqual(
      [result.verdict, answer, exitCodes.regression, exitCodes['any-regression']],
      ['regression', 'regression', 99, 99],
    )
  })

  test('follows growth in long runs, and reports what levels off as a size', async () => {
    const { code, result } = await swimbench(ALL, 'pool', { descriptors: 1 })
    assert.equal(result.decision.answer, 'no-regression')
    const { verdict, summary } = result.sections.find(({ name }) => name === 'resources')
    assert.deepEqual(
      [code, verdict, summary.match(/\d+ more/g)],
      [0, 'equivalent', ['8 more']],
      summary,
    )
  })

  test('follows growth that only the crash runs show', async () => {
    const pool = await swimbench(ALL, 'pool-of-crashes', { descriptors: 1 })
    const leak = await swimbench(ALL, 'leak-of-crashes', { descriptors: 1 })
    assert.deepEqual([pool.code, leak.code], [0, 99])
  })

  test('judges the other sections if a stage cannot be run', async () => {
    const { code, result, verdicts } = await swimbench(ALL, 'broken')
    assert.deepEqual(verdicts, [
      'equivalent',
      'unmeasured',
      'equivalent',
      'equivalent',
      'equivalent',
    ])
    assert.deepEqual(
      [code, result.verdict, result.decision?.mark],
      [1, 'inconclusive', 'attention'],
    )
  })

  test('refuses flags that choose other runs', async () => {
    const { code } = await cliInProcess([...ALL, '--scenario', 'crash'], { cwd: repository.path })
    assert.equal(code, 2)
  })
})
