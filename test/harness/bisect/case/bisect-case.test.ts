/** `bisect --case` on real commits, with the mock executor. The source of each commit says how its case goes. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Bisection } from '../../../../analysis/records/bisection.ts'
import { ADAPTER, adaptedProject, adapterText, builtBy } from '../../../support/adapted-project.ts'
import { CaseScript } from '../../../support/case-script.ts'
import { mockContext, type Script, SHORT_OF_CPU } from '../../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../../support/mocks.ts'

useMocks(noVirtualNetwork)

const PASSES = new CaseScript().expect(0, 10, 'stable').record()
const FAILS = new CaseScript().report(5, 'a', 'b', 'dead').expect(0, 10, 'stable').record()
const EXITS = new CaseScript().stop(5, 'c', 'died', 2).record()

const bySource: Script = ({ program, seed }) => {
  const [source] = builtBy(program).split(' ')
  const fails = source === 'fails' || (source === 'flaky' && seed % 2 === 0)
  return (source === 'exits' ? EXITS : fails ? FAILS : PASSES) as ReturnType<Script>
}

async function history(...sources: string[]) {
  const project = await adaptedProject()
  const shas = project.commit(...sources.map((source, index) => `${source} ${index}`))
  project.write(ADAPTER, adapterText('grep -v broken source && cp source built'))
  const bisect = async (flags: string[] = [], script = bySource) => {
    const mock = mockContext(script)
    const range = flags.includes('--resume')
      ? []
      : [shas[0] ?? '', 'main', '--case', 'cut-link', '--seed', '1']
    const { code, stdout } = await project.cli(['bisect', ...range, ...flags, '--json'], mock)
    return { code, result: JSON.parse(stdout) as Bisection, runs: mock.measured().length }
  }
  return { ...project, shas, bisect }
}

describe('bisect --case', () => {
  test('finds the fix, and skips commits that do not build or that crash', async () => {
    await using project = await history(
      'fails',
      'fails',
      'exits',
      'broken',
      'fails',
      'passes',
      'passes',
    )
    const { code, result, runs } = await project.bisect()
    const { shas } = project
    assert.deepEqual([code, result.outcome, result.culprit?.sha], [0, 'found', shas[5]])
    assert.deepEqual(
      result.steps.map(({ sha, verdict }) => [shas.indexOf(sha), verdict]),
      [
        [6, 'bad'],
        [3, 'skipped'],
        [2, 'skipped'],
        [4, 'good'],
        [5, 'bad'],
      ],
    )
    assert.deepEqual([runs, result.case?.good?.failed], [5 * 8, 8])
    assert.ok((result.confidence ?? 0) > 0.99 && (result.confidence ?? 1) < 1)
    const { stdout } = await project.cli(['report', result.id])
    assert.match(stdout, new RegExp(`cut-link stops failing at ${shas[5]?.slice(0, 8)}`))
  })

  test('repeats a case that fails only sometimes, and resumes after a CPU shortage', async () => {
    await using project = await history('passes', 'passes', 'flaky', 'flaky')
    const starved: Script = async (options) => ({
      ...(await bySource(options)),
      ...(options.program?.commit?.sha === project.shas[1] && SHORT_OF_CPU),
    })
    const first = await project.bisect([], starved)
    assert.deepEqual(
      [first.code, first.result.outcome, first.result.steps.length],
      [3, 'undecided', 1],
    )
    const { result, runs } = await project.bisect(['--resume', 'latest'])
    assert.deepEqual([result.id, result.culprit?.sha], [first.result.id, project.shas[2]])
    assert.deepEqual(
      result.steps.map(({ caseRuns }) => [caseRuns?.failed, caseRuns?.runs]),
      [
        [16, 32],
        [0, 16],
        [4, 8],
      ],
    )
    assert.equal(runs, 16 + 8)
    assert.equal((await project.bisect(['--resume', 'latest'])).runs, 0)
    assert.equal((await project.bisect(['--resume', 'latest', '--repair-time', '9s'])).code, 2)
  })

  test('names a range if the commit before the change does not build', async () => {
    await using project = await history('passes', 'broken', 'fails')
    const args = ['bisect', 'HEAD~2', 'HEAD', project.path, '--case', 'cut-link', '--json']
    const { code, stdout } = await project.cli(args, {
      ...mockContext(bySource),
      cwd: project.base,
    })
    const result = JSON.parse(stdout) as Bisection
    assert.deepEqual(
      [code, result.outcome, result.suspects.map(({ sha }) => sha)],
      [3, 'range', project.shas.slice(1)],
    )
  })

  test('names no commit if the ends are alike, and refuses flags that do not apply', async () => {
    await using project = await history('passes', 'passes')
    const { code, result } = await project.bisect(['--runs', '8'])
    assert.deepEqual([code, result.outcome, result.culprit], [3, 'no-difference', null])
    for (const flags of [
      '--case crash --nodes 5',
      '--case crash --metric rtt.p99',
      '--simulate',
      '--case crsh',
    ]) {
      assert.equal(
        (await project.cli(['bisect', 'HEAD~1', 'HEAD', ...flags.split(' ')])).code,
        2,
        flags,
      )
    }
    const simulated = await project.cli([
      'bisect',
      'HEAD~1',
      'HEAD',
      '--case',
      'crash',
      '--simulate',
    ])
    assert.match(simulated.stderr, /mine has no simulator/)
  })
})
