/** Crosses the four kinds of network with the measuring commands, and measures a planted delay in each. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { findProgram } from '../../harness/machine/command.ts'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import {
  compilePortMember,
  NETWORK_ROWS,
  type NetworkRow,
  PORT_MEMBER,
} from '../support/network-rows.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { toolMissing } from '../support/tool-missing.ts'

const skip = C_COMPILER_MISSING || (await networkMissing())
const folder = await temporaryFolder()
const repository = join(folder.path, 'repository')
const SHORT = ['--warmup', '200ms', '--no-bare-rtt', '--no-spans']
const BLOCKS = [...SHORT, '-d', '500ms', '--no-explain']
const DEADLINES = ['--detection-time', '10s', '--repair-time', '5s', '--tolerated-pause', '200ms']
const shas: string[] = []

before(() => {
  if (skip) return
  compilePortMember(folder.path, 'prompt')
  compilePortMember(folder.path, 'delayed', 'DELAY_US=400')
  mkdirSync(repository)
  copyFileSync(PORT_MEMBER, join(repository, 'member.c'))
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=T', '-c', 'user.email=t@example.org', ...args], {
      cwd: repository,
      encoding: 'utf8',
    }).trim()
  git('init', '--quiet')
  for (const delayUs of [0, 1000, 1001]) {
    writeFileSync(join(repository, 'plant.h'), `#define DELAY_US ${delayUs}\n`)
    git('add', '.')
    git('commit', '--quiet', '-m', `Wait ${delayUs} µs`)
    shas.push(git('rev-parse', 'HEAD'))
  }
})
after(() => folder[Symbol.asyncDispose]())

let commands = 0

/** Runs a command with `--json`, and checks that it tells of a fallback exactly once. */
async function measure(row: NetworkRow, args: readonly string[], cwd = folder.path) {
  const out = join(folder.path, `out-${++commands}`)
  const { code, stdout, stderr } = await cli([...args, '--json', '--out', out], {
    cwd,
    under: row.under,
    environment: { XDG_CACHE_HOME: join(out, 'cache') },
  })
  assert.notEqual(stdout, '', stderr)
  const result = JSON.parse(stdout)
  assert.equal(result.error, undefined, stdout)
  assert.equal(stderr.match(/without isolation/g)?.length, row.under.length ? 1 : undefined, stderr)
  return { code, result }
}

for (const row of NETWORK_ROWS) {
  const [prompt, delayed] = [`./prompt ${row.words}`, `./delayed ${row.words}`]

  describe(row.name, { skip }, () => {
    test('compare --cost counts instructions, and bytes only in a namespace each', async (context) => {
      if (findProgram('valgrind') === undefined) return context.skip('there is no Valgrind')
      const flags = ['--cost', '--nodes', '4', '--blocks', '2', '--no-explain']
      const { result } = await measure(row, ['compare', prompt, delayed, ...flags])
      const idle = result.cost.phases.find(({ name }) => name === 'idle')
      assert.deepEqual([result.cost.among, result.cost.uncountedBecause], ['copies', undefined])
      assert.ok(idle.instructions, JSON.stringify(idle))
      assert.equal(Boolean(idle.sentBytes), row.loopback === undefined)
    })

    test('a planted delay of 400 µs is measured within 15 %', async (context) => {
      const medianUs = async (program: string): Promise<number> =>
        1e6 * (await measure(row, ['run', program, '-d', '1500ms', ...SHORT])).result.rtt.p50
      const [promptUs, delayedUs] = await Promise.all([medianUs(prompt), medianUs(delayed)])
      const addedUs = delayedUs - promptUs
      context.diagnostic(`${addedUs.toFixed(0)} µs`)
      assert.ok(Math.abs(addedUs / 400 - 1) <= 0.15, `${addedUs} µs`)
    })

    test('run pauses a member', async () => {
      const flags = ['--scenario', 'pause', '--pause-for', '200ms', '-d', '4s', ...SHORT]
      const { result } = await measure(row, ['run', prompt, ...flags])
      assert.equal(result.faults[0].kind, 'pause')
    })

    test('a planted regression fails compare', async () => {
      const flags = ['--blocks', '6', '--primary', 'rtt.p50', '--fail-on', 'regression']
      const { code, result } = await measure(row, ['compare', prompt, delayed, ...flags, ...BLOCKS])
      assert.deepEqual([result.verdict, code], ['regression', 99])
    })

    test('bisect finds the planted commit', async () => {
      const project = ['--build', 'cc -O1 -include plant.h -o member member.c']
      const flags = [...project, '--start', `./member ${row.words}`, '--metric', 'rtt.p50']
      const { result } = await measure(
        row,
        ['bisect', 'HEAD~2', 'HEAD', ...flags, ...BLOCKS],
        repository,
      )
      assert.equal(result.culprit?.sha, shas[1], JSON.stringify(result))
    })

    test('check passes a case without a network fault, and no gate whose case cannot run', async () => {
      const cases = row.loopback ? 'crash,cut-link' : 'crash'
      const { code, result } = await measure(row, ['check', prompt, '--case', cases, ...DEADLINES])
      const results = result.cases.map((one) => one.result)
      assert.deepEqual(results, row.loopback ? ['passed', 'inconclusive'] : ['passed'])
      assert.equal(result.loopback?.kind, row.loopback)
      assert.equal(code === 0, row.loopback === undefined)
    })

    for (const [command, tool, ...flags] of [
      ['trace-syscalls', 'strace', '--tool', 'strace'],
      ['flamegraph', 'perf'],
      ['perf-stat', 'perf'],
    ] as const) {
      test(`${command} sees the member's work`, async (context) => {
        const missing = await toolMissing(tool)
        if (missing) return context.skip(missing)
        const { result } = await measure(row, [
          command,
          delayed,
          '-d',
          '2s',
          '--no-control',
          ...flags,
        ])
        const { syscalls, profile, perfStat } = result
        // Each of the four members probes every 20 ms, and spends its planted delay reading the clock.
        if (profile) assert.equal(profile.views[0].ownFunctions[0].name, 'now_ns')
        else
          assert.ok((syscalls?.probeCycles.count ?? perfStat.cycles) > 20, JSON.stringify(result))
        assert.equal(result.target.address.startsWith('127.0.0.1:'), row.loopback !== undefined)
      })
    }
  })
}
