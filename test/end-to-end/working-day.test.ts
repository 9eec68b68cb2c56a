/**
 * Follows a day's work in one folder, where earlier results lie around. The member reports the RTT that is written in its
 * source, so each figure shows which code it came from. `run` and `flamegraph` start real members. The runs of `compare` come
 * from the mock executor, which reads that number from the side's build.
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { History } from '../../analysis/history/history.ts'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import { cli } from '../support/cli.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { mockContext, withRtt } from '../support/mock-executor.ts'
import { emptyCharts, tinyNpm, untunedHeap, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { TinyRepository } from '../support/tiny-repository.ts'

useMocks(emptyCharts, tinyNpm, untunedHeap)

const ADAPTER = `export default {
  name: 'mine',
  command: ({ address, seeds }) => [
    process.execPath, 'agent.js', '--bind', address, '--config', '{"probeIntervalMs":20}',
    ...seeds.flatMap((seed) => ['--join', seed]),
  ],
}`
const SHORT = ['--nodes', '2', '--duration', '2s']

test('each answer of a working day is about the code that it names', async () => {
  await using folder = await temporaryFolder()
  const repository = await TinyRepository.create(folder.path)
  const environment = { XDG_CACHE_HOME: join(folder.path, 'cache'), SWIMBENCH_CPU_CHECK: 'off' }
  const place = { cwd: repository.path, environment }
  const source = `${readFileSync(join(repository.path, 'agent.js'))}setInterval(report, 100)\n`
  const edit = (rttMs: number): void =>
    repository.write(
      'agent.js',
      source.replace("now(), 'acked'", `open.sentNs + ${rttMs}e6, 'acked'`),
    )
  const output = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cli(args, place)
    assert.equal(code, 0, stderr)
    return stdout
  }
  const runAndReadPrevious = async (): Promise<string[] | undefined> => {
    const summary = await output('run', ...SHORT, '--warmup', '0', '--no-bare-rtt')
    return /Previous run: RTT p50 (\d+) ms, at commit (.*)\./.exec(summary)?.slice(1)
  }
  const compare = async (...args: string[]): Promise<unknown[]> => {
    const { executor, measured } = mockContext(({ program }) => {
      const built = readFileSync(join(program?.checkout ?? '', 'agent.js'), 'utf8')
      const rttMs = Number(/sentNs \+ (\d+)e6/.exec(built)?.[1])
      return { ...withRtt(rttMs / 1000), commit: program?.commit ?? null }
    })
    const words = ['compare', ...args, '--no-explain', '--json']
    const { code, stdout } = await cliInProcess(words, { ...place, executor })
    if (/no recorded runs/.test(stdout)) return ['refused']
    assert.equal(code, 0, stdout)
    const p50 = (JSON.parse(stdout) as Comparison).metrics.find(
      ({ metric }) => metric === 'rtt.p50',
    )
    const levels = [p50?.base.median, p50?.candidate.median].map(milliseconds)
    return [measured().length > 0 ? 'measured' : 'stored', ...levels]
  }

  repository.write('swimbench.adapter.ts', ADAPTER)
  edit(100)
  const main = repository.commit({}).slice(0, 8)
  assert.equal(await runAndReadPrevious(), undefined)

  repository.git('switch', '--create', 'feature')
  edit(200)
  assert.deepEqual(await runAndReadPrevious(), ['100', main])
  assert.deepEqual(await compare('main', '--no-measure'), ['stored', 100, 200])
  const { commit } = JSON.parse(
    await output('flamegraph', ...SHORT, '--frequency', '99', '--no-control', '--json'),
  ) as CaptureRecord
  assert.deepEqual([commit?.sha.slice(0, 8), commit?.dirty], [main, true])

  edit(300)
  assert.deepEqual(await compare('main', '--no-measure'), ['refused'])
  assert.deepEqual(await compare('main', '--blocks', '2'), ['measured', 100, 300])
  assert.deepEqual(await compare('main'), ['measured', 100, 300])
  assert.deepEqual(await compare('main', '--no-measure'), ['stored', 100, 300])
  assert.deepEqual(await runAndReadPrevious(), ['200', `${main} with other changes`])

  repository.commit({})
  await runAndReadPrevious()
  assert.deepEqual(await compare('main'), ['measured', 100, 300])

  edit(400)
  repository.git('commit', '--all', '--amend', '--no-edit')
  const amended = repository.git('rev-parse', '--short=8', 'HEAD')
  await runAndReadPrevious()
  repository.git('switch', 'main')
  assert.deepEqual(await compare('feature'), ['measured', 400, 100])

  repository.git('switch', 'feature')
  const run = readdirSync(join(repository.path, 'results')).find((id) => id.includes('-steady-'))
  const history = JSON.parse(await output('history', `--like=${run}`, '--json')) as History
  assert.deepEqual(
    history.points.map(({ label }, at) => [
      label,
      milliseconds(history.series[0]?.spreads[at]?.median),
    ]),
    [
      [main, 100],
      [`${main}+`, 200],
      [`${main}+2`, 300],
      [amended, 400],
    ],
  )
})

/** Rounded to the precision of a histogram. */
function milliseconds(seconds: number | null | undefined): number {
  return Math.round((seconds ?? 0) * 1000)
}
