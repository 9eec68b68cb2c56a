/** Programs, scripts and stored data of each release, against the built package. */

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { explain } from '../../harness/index.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { emptyCharts } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { missingFrom, RELEASES, readSnapshot, releasedFile, unpackStored } from './releases.ts'
import { keyPaths } from './surface.ts'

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

/** These only read stored data. */
const READS =
  /^(?:runs|history|report|visualize|explain|compare|field --from|analyze-trace|\S+ diff)\b/

for (const release of RELEASES) {
  describe(`users of ${release}`, () => {
    let folder: Awaited<ReturnType<typeof temporaryFolder>>
    const at = (path: string) => join(folder.path, path)
    const node = async (...args: string[]) =>
      JSON.parse(
        (await execute(process.execPath, args, { cwd: folder.path, maxBuffer: 2 ** 26 })).stdout,
      )
    // Starting the package costs more than most commands, so only the latest release starts it for every one.
    const swimbench = async (line: string) => {
      const args = [...line.replace(...SAMPLING).split(' '), '--json']
      if (args[0] === 'run') return await node(...BUSY_MACHINE, CLI, ...args)
      if (release === RELEASES.at(-1) || !READS.test(line)) return await node(CLI, ...args)
      using _charts = emptyCharts()
      const { code, stdout, stderr } = await cliInProcess(args, { cwd: folder.path })
      assert.equal(code, 0, stderr)
      return JSON.parse(stdout)
    }

    before(async () => {
      folder = await temporaryFolder()
      unpackStored(release, folder.path)
    })
    after(() => folder[Symbol.asyncDispose]())

    test('get the same values from their program', async () => {
      assert.deepEqual(
        await node(releasedFile(release, 'program.mjs')),
        readSnapshot(release, 'expected'),
      )
    })

    // The captures of 0.5.0 and 0.6.0 are of another implementation, whose datagrams are not decoded.
    test('get the datagrams of their raw capture decoded as they were', async () => {
      const [trace = ''] = ['strace', 'bpftrace'].flatMap((tool) =>
        globSync(`traces/*/${tool}.txt`, { cwd: folder.path }),
      )
      const { protocol } = (await swimbench(`analyze-trace ${trace}`)).syscalls
      assert.partialDeepStrictEqual(protocol, readSnapshot(release, 'datagrams'))
    })

    for (const [line, keys] of Object.entries(
      readSnapshot<Record<string, string[]>>(release, 'json-keys'),
    )) {
      test(`find every JSON key of ${line}`, async () => {
        assert.deepEqual(missingFrom(keyPaths(await swimbench(line)), keys), [])
      })
    }

    // Since 0.5.0, the stored traces are of other implementations, and exports.json has the agent's metric names.
    if (RELEASES.indexOf(release) < RELEASES.indexOf('bbf65de'))
      test('find the OpenTelemetry metrics of their stored run in the run above', () => {
        const released = metricNames(at('traces/steady/metrics.jsonl'))
        assert.notEqual(released.length, 0)
        assert.deepEqual(missingFrom(metricNames(at('traces/fresh/metrics.jsonl')), released), [])
      })

    test('find the pages of the commands above in the default folders of both releases', () => {
      assert.ok(existsSync(at('charts/index.html')))
      assert.ok(existsSync(at('flamegraph-diff/flamegraph-diff.html')))
      // The stored comparison of 0.11.0 has profiles, and so a page of their difference.
      const pages = globSync(at('results/comparisons/*/{index,flamegraph-diff}.html'))
      assert.equal(pages.length, release === 'cbf066c' ? 3 : 2)
    })
  })
}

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
