import assert from 'node:assert/strict'
import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { compare, run, type Scenario, simulate, UserError } from '../../../harness/index.ts'
import { cliInProcess } from '../../support/cli-in-process.ts'
import { emptyCharts, simulationsInThisThread, untunedHeap, useMocks } from '../../support/mocks.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(emptyCharts, simulationsInThisThread, untunedHeap)

async function printed(line: string, cwd: string) {
  return JSON.parse((await cliInProcess([...line.split(' '), '--json'], { cwd })).stdout)
}

describe('the library', () => {
  test('simulates a sweep with the results of --json, and reports each finished run', async () => {
    await using folder = await temporaryFolder()
    const steps: number[] = []
    const result = await simulate({
      scenario: 'crash',
      scenarioOptions: { crashes: 2 },
      runs: 2,
      seed: 7,
      noLifeguard: true,
      sweep: { probeInterval: [500, '1s'] },
      out: folder.path,
      onProgress: (progress) => progress.kind === 'step' && steps.push(progress.finished),
    })
    const expected = await printed(
      'simulate --scenario crash --crashes 2 --runs 2 --seed 7 --no-lifeguard --sweep probe-interval=500ms,1s',
      folder.path,
    )
    assert.deepEqual(result, { ...expected, id: result.id })
    assert.deepEqual(steps, [1, 2, 3, 4])
  })

  test('compares with the result of --json', async () => {
    await using folder = await temporaryFolder()
    await writeFile(join(folder.path, 'a'), '10\n11\n10.5\n10.2\n10.7\n10.1\n')
    await writeFile(join(folder.path, 'b'), '20\n21\n20.5\n20.2\n20.7\n20.1\n')
    const [base, candidate] = ['a', 'b'].map((name) => `${name}:ms=${join(folder.path, name)}`)
    const result = await compare({ base, candidate, seed: 1, out: folder.path })
    assert.equal(result.verdict, 'regression')
    assert.deepEqual(result, await printed(`compare ${base} ${candidate} --seed 1`, folder.path))
  })

  test('runs a scenario object with its closure and its options', async () => {
    await using folder = await temporaryFolder()
    const crashed: string[] = []
    const scenario: Scenario<'after'> = {
      summary: 'One crash.',
      options: { after: { unit: 'duration', summary: 'Delay.', default: 1000 } },
      async run({ members: [member = ''], wait, crash }, { after }) {
        await wait(after)
        crashed.push(member)
        await crash(member)
      },
    }
    const options = { scenario, scenarioOptions: { after: 3000 }, out: folder.path }
    const record = await simulate({ ...options, runs: 1 })
    assert.equal(record.config.scenario, 'custom')
    assert.deepEqual(
      record.faults.map(({ to, startedAtS }) => [to, startedAtS]),
      [[crashed, 3]],
    )
    await simulate({ ...options, runs: 3 })
    assert.equal(crashed.length, 4)
  })

  test('keeps the record of a run that is aborted while measuring', async () => {
    await using folder = await temporaryFolder()
    const controller = new AbortController()
    const record = await run({
      nodes: 2,
      duration: '5m',
      warmup: 0,
      bareRtt: false,
      spans: false,
      basePort: 0,
      out: folder.path,
      signal: controller.signal,
      onProgress: (progress) =>
        progress.kind === 'run' && progress.probes > 0 && controller.abort(),
    })
    assert.equal(record.outcome, 'interrupted')
    assert.deepEqual(await readdir(join(folder.path, 'results')), [record.id])
  })

  test('rejects with the reason of an early abort, and with an error from the callback', async () => {
    await using folder = await temporaryFolder()
    const reason = new Error('stop')
    const isReason = (error: unknown) => error === reason
    await assert.rejects(run({ out: folder.path, signal: AbortSignal.abort(reason) }), isReason)
    assert.deepEqual(await readdir(folder.path), [])
    const onProgress = () => Promise.reject(reason)
    await assert.rejects(simulate({ out: folder.path, onProgress }), isReason)
  })

  test('rejects invalid options with a usage error that names them', async () => {
    const invalid: [unknown, RegExp][] = [
      [{ nodes: 1 }, /nodes/],
      [{ nodes: Number.NaN }, /nodes/],
      [{ duration: -5 }, /duration/],
      [{ probeTimeout: '2s' }, /probe-timeout/],
      [{ nodez: 4 }, /nodez/],
      [{ ui: true }, /ui/],
      [{ spans: 'no' }, /spans/],
      [{ scenario: { summary: 'No function.' } }, /scenario\.run/],
      [{ implementation: '--open' }, /implementation/],
      [{ implementation: ['serf', 'foca'] }, /implementation/],
      [{ signal: {} }, /signal/],
      ['serf', /options/],
    ]
    for (const [options, message] of invalid) {
      await assert.rejects(run(options as never), { name: UserError.name, exitCode: 2, message })
    }
  })
})
