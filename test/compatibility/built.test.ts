/** Programs, scripts and stored data of each release, against the built package. verdicts.test.ts reads all stored data. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { explain } from '../../harness/index.ts'
import { CHEAP_CLI } from '../support/cli.ts'
import { emptyCharts, simulationsInThisThread, untunedHeap, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import {
  missingFrom,
  RELEASES,
  readSnapshot,
  releasedFile,
  releasedKeys,
  unpackStored,
} from './releases.ts'
import { keyPaths } from './surface.ts'

useMocks(emptyCharts, simulationsInThisThread, untunedHeap)

const ROOT = join(import.meta.dirname, '../..')
const CLI = join(ROOT, 'dist/harness/cli/main.js')
const execute = promisify(execFile)

async function compile(args: readonly string[]): Promise<void> {
  const options = ['--ignoreConfig', '--noEmit', '--skipLibCheck', '--module', 'nodenext']
  const tsc = join(ROOT, 'node_modules/.bin/tsc')
  await execute(tsc, [...options, ...args], { cwd: ROOT }).catch((error) =>
    assert.fail(error.stdout || error),
  )
}

function metricNames(path: string): string[] {
  return [...new Set(readFileSync(path, 'utf8').match(/(?<="name":")swim\.[\w.]+/g))]
}

/**
 * Some keys exist only with 6 to 71 round trips. The releases' run aims at 60, and has more if it ends a fifth of a second
 * late. This one aims at 40, and needs a stall of three seconds to leave that range.
 */
const SAMPLING = ['-d 1s --probe-interval 50ms', '-d 4s --probe-interval 300ms'] as const

/** The releases' runs had a warning, whose keys are required. A run on an idle machine has none. */
const BUSY_MACHINE = ['--require', join(ROOT, 'test/fixtures/stand-ins/busy-machine.cjs')]

async function node(cwd: string, ...args: string[]): Promise<string> {
  const options = { cwd, maxBuffer: 2 ** 26 }
  return (await execute(process.execPath, [...CHEAP_CLI, ...args], options)).stdout
}

async function keysOf(cwd: string, line: string): Promise<string[]> {
  const args = [...line.replace(...SAMPLING).split(' '), '--json']
  const preload = args[0] === 'run' ? BUSY_MACHINE : []
  return keyPaths(JSON.parse(await node(cwd, ...preload, CLI, ...args)))
}

/** Loading the package and starting a simulation's thread take seconds, so most programs run in this process, from the source. */
async function runHere(program: string, cwd: string, t: TestContext): Promise<string> {
  const sourceOf = (name: string) => join(ROOT, name.split('/')[1] ?? 'harness', 'index.ts')
  const hooks = registerHooks({
    resolve: (name, context, next) =>
      next(/^swimbench(?:$|\/)/.test(name) ? sourceOf(name) : name, context),
  })
  const log = t.mock.method(console, 'log', () => {})
  process.chdir(cwd)
  try {
    await import(pathToFileURL(program).href)
    return log.mock.calls[0].arguments[0]
  } finally {
    process.chdir(ROOT)
    hooks.deregister()
  }
}

for (const release of RELEASES) {
  test(`the program of ${release} prints the same values`, async (t) => {
    await using cwd = await temporaryFolder()
    unpackStored(release, cwd.path)
    const program = releasedFile(release, 'program.mjs')
    // The first release's program reads a page's script, which only the build has.
    const isBuilt = release === RELEASES[0] || release === RELEASES.at(-1)
    const printed = await (isBuilt ? node(cwd.path, program) : runHere(program, cwd.path, t))
    assert.deepEqual(JSON.parse(printed), readSnapshot(release, 'expected'))
  })
}

// These need no stored data, so each line runs once, and must have the keys that it had in any release.
const others = RELEASES.flatMap((release) => releasedKeys(release).others)
for (const [line, rows] of Map.groupBy(others, ([line]) => line)) {
  test(`${line} prints every released JSON key`, async () => {
    await using cwd = await temporaryFolder()
    const released = rows.flatMap(([, keys]) => keys)
    assert.deepEqual(missingFrom(await keysOf(cwd.path, line), released), [])
    if (!line.startsWith('run ')) return
    const current = metricNames(join(cwd.path, 'traces/fresh/metrics.jsonl'))
    // Since 0.5.0, the stored traces are of other implementations, and exports.json has the agent's metric names.
    for (const release of RELEASES.slice(0, RELEASES.indexOf('bbf65de'))) {
      if (!releasedKeys(release).others.some(([own]) => own === line)) continue
      await using stored = await temporaryFolder()
      unpackStored(release, stored.path)
      const names = metricNames(join(stored.path, 'traces/steady/metrics.jsonl'))
      assert.notEqual(names.length, 0)
      assert.deepEqual(missingFrom(current, names), [], release)
    }
  })
}

test('each built command that reads stored data prints the keys of the last release', async () => {
  const release = RELEASES.at(-1)
  await using cwd = await temporaryFolder()
  unpackStored(release, cwd.path)
  const byCommand = new Map(releasedKeys(release).reading.map((row) => [row[0].split(' ')[0], row]))
  for (const [line, keys] of byCommand.values())
    assert.deepEqual(missingFrom(await keysOf(cwd.path, line), keys), [], line)
})

test('every released type is still exported', async () => {
  const files = RELEASES.flatMap((release) => globSync(releasedFile(release, '*-types.mts')))
  await compile(files)
})

test('a strict program for each release still compiles', async () => {
  const files = RELEASES.map((release) => releasedFile(release, 'strict-program.mts'))
  const strict = ['--strict', '--exactOptionalPropertyTypes', '--noUncheckedIndexedAccess']
  await compile([...strict, '--types', 'node', '--target', 'es2024', ...files])
})

test('the bundled explain command gives the results of the source', async () => {
  for (const pattern of ['*.log', 'packets.pcapng.gz']) {
    const inputs = globSync(join(ROOT, 'test/fixtures/flapping', pattern))
    const { stdout } = await execute(process.execPath, [CLI, 'explain', ...inputs, '--json'])
    assert.deepEqual(JSON.parse(stdout), await explain({ inputs }))
  }
})
