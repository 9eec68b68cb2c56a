/** A scenario's own option wins over a flag of the same name, whenever that flag was added. */
import assert from 'node:assert/strict'
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { simulate } from '../../harness/index.ts'
import { optionName } from '../../harness/machine/option.ts'
import { planRun } from '../../harness/run/perform-run.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { loadCommands } from '../support/command-surface.ts'
import { emptyCharts, simulationsInThisThread, untunedHeap, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, simulationsInThisThread, untunedHeap)

const RESERVED = ['scenario', 'nodes', 'duration', 'warmup', 'seed', 'out']
const SHORT = ['--nodes', '3', '--warmup', '0', '--duration', '1s', '--seed', '1']

function writeScenario(folder: string, names: readonly string[]): string {
  const options = names.map((name) => [name, { unit: 'count', summary: 'A count.', default: 1 }])
  const path = join(folder, 'mine.mjs')
  writeFileSync(
    path,
    `export default { summary: 'Waits.', options: ${JSON.stringify(Object.fromEntries(options))}, async run({ wait }) { await wait(100) } }`,
  )
  return path
}

/** Read from the commands, so that flags of later releases are tested too. */
async function flagsOfScenarioCommands(): Promise<string[]> {
  const flags = (await loadCommands())
    .filter(({ id }) => ['run', 'simulate', 'compare', 'bisect'].includes(id))
    .flatMap((command) => Object.entries(command.flags))
    .flatMap(([name, { aliases = [] }]) => [name, ...aliases])
  return [...new Set(flags)].filter((flag) => ![...RESERVED, 'json', 'full'].includes(flag))
}

test('a scenario that declares every one of our flags gets all their values', async () => {
  await using folder = await temporaryFolder()
  const flags = await flagsOfScenarioCommands()
  assert.ok(flags.includes('updates') && flags.includes('fail-on'))
  const shared = flags.filter((flag) => flag !== 'runs')
  const scenario = writeScenario(folder.path, shared.map(optionName))
  const words = shared.flatMap((flag, index) => [`--${flag}`, `${index}`])
  const { code, stdout, stderr } = await cliInProcess(
    ['simulate', '--scenario', scenario, ...SHORT, '--runs', '1', ...words, '--json'],
    { cwd: folder.path },
  )
  assert.equal(code, 0, stdout + stderr)
  const record = JSON.parse(stdout)
  const expected = shared.map((flag, index) => [optionName(flag), index])
  assert.deepEqual(record.config.scenarioOptions, Object.fromEntries(expected))
  assert.deepEqual([record.updates, record.config.weather ?? null], [undefined, null])
})

test('a scenario cannot declare the options that every release reserved', async () => {
  await using folder = await temporaryFolder()
  const scenario = writeScenario(folder.path, ['nodes'])
  await assert.rejects(simulate({ scenario }), { exitCode: 2, message: /--nodes is already/ })
})

test('the library gives the value to the scenario, unless scenarioOptions has one too', async () => {
  await using folder = await temporaryFolder()
  const scenario = writeScenario(folder.path, ['updates'])
  const options = { scenario, nodes: 3, warmup: 0, duration: '1s', out: folder.path } as const
  const valuesOf = async (more: object) => {
    const { config, updates } = await simulate({ ...options, ...more, runs: 1 })
    return [config.scenarioOptions?.['updates'], updates !== undefined]
  }
  assert.deepEqual(await valuesOf({ updates: 3 }), [3, false])
  assert.deepEqual(await valuesOf({ scenarioOptions: { updates: 3 } }), [3, false])
  assert.deepEqual(await valuesOf({ scenarioOptions: { updates: 3 }, updates: 5 }), [3, true])
})

test('a config file, and a flag beside it, give their values to its scenario', async () => {
  await using folder = await temporaryFolder()
  const scenario = writeScenario(folder.path, ['updates', 'updateBytes'])
  const config = join(folder.path, 'config.json')
  writeFileSync(config, JSON.stringify({ options: { scenario, updates: 2, 'update-bytes': 3 } }))
  const session = { signal: new AbortController().signal, isLive: false, note() {} }
  const plan = await planRun(undefined, { config, updates: '4' }, session)
  assert.deepEqual(
    [plan.scenarioOptions, plan.updates],
    [{ updates: 4, updateBytes: 3 }, undefined],
  )
})

test('a sweep varies the option of the scenario, and resumes in the form of earlier releases', async () => {
  await using folder = await temporaryFolder()
  const scenario = writeScenario(folder.path, ['updates', 'forwarding'])
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await cliInProcess(['simulate', ...args], { cwd: folder.path })
    assert.equal(code, 0, stdout + stderr)
  }
  const own = ['--sweep', 'forwarding=2,3', '--updates', '7']
  await run('--scenario', scenario, ...SHORT, '--runs', '1', ...own)
  const [manifest = ''] = globSync(`${folder.path}/results/*/experiment.json`)
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('"scenario.updates"', '"updates"'))
  const records = () => globSync(`${folder.path}/results/*/*/record.json`).sort()
  rmSync(join(records()[1] ?? '', '..'), { recursive: true })
  await run('--resume', 'latest')
  assert.deepEqual(
    records().map((path) => JSON.parse(readFileSync(path, 'utf8')).config.scenarioOptions),
    [2, 3].map((forwarding) => ({ updates: 7, forwarding })),
  )
})
