/**
 * Waiting time, RTT and idle cost, interleaved with release 0.7.0 or another built checkout. It needs an idle machine:
 * `npm run bench -- start-up [OTHER_CHECKOUT] [--only ROW,…] [--rounds N] [--quick]`.
 *
 *     run       `run -d 5s`; 1 minute
 *     trace     `trace-syscalls`; 1 minute
 *     probes    as many probes as in 20 default runs, from 20 agents, both checkouts and the C echo at once; 3 minutes
 *     early     the first five seconds after the shortest warm-up, in this checkout; 40 seconds
 *     explain   `explain` on ten lines
 *     compare   a first comparison
 *     defaults  20 default runs of this checkout, one after the other; 12 minutes, and only if it is named
 *
 * `--quick` only shows that the rows work.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { median, quantile, sampleStandardDeviation, sum } from 'simple-statistics'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { compileCProgram, probeInC } from './rtt/c-program.ts'
import { run, timed } from './start-up/timed-command.ts'

const RELEASE = '9025641'
const USUAL_ROWS = ['run', 'trace', 'probes', 'early', 'explain', 'compare']
const ROWS = [...USUAL_ROWS, 'defaults']
const root = resolve(import.meta.dirname, '../..')

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', default: USUAL_ROWS.join() },
    rounds: { type: 'string' },
    quick: { type: 'boolean', default: false },
  },
})
const rows = values.only.split(',')
if (rows.some((row) => !ROWS.includes(row))) throw new Error(`--only takes ${ROWS.join(', ')}`)

await using folder = await temporaryFolder()
const other = resolve(positionals[0] ?? buildRelease())
const log = join(folder.path, 'ten-lines.log')
const lines = readFileSync(join(root, 'test/fixtures/flapping/serf-0.log'), 'utf8').split('\n')
writeFileSync(
  log,
  lines
    .filter((line) => /serf:|memberlist:/.test(line))
    .slice(-10)
    .join('\n'),
)

/** It is built with this checkout's packages. */
function buildRelease(): string {
  const cwd = join(folder.path, 'release')
  mkdirSync(cwd)
  execFileSync('git', ['archive', `--output=${cwd}.tar`, RELEASE], { cwd: root })
  execFileSync('tar', ['-xf', `${cwd}.tar`], { cwd })
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'))
  execFileSync(process.execPath, ['packaging/build.ts'], { cwd })
  return cwd
}

type Figures = Record<string, number>
type Measure = {
  rounds: number
  /** Only this checkout runs, or both run at the same time. Otherwise they take turns. */
  mode?: 'alone' | 'at-once'
  of(cli: string): Promise<Figures>
}

const PROBES = values.quick ? { nodes: 4, seconds: 6 } : { nodes: 20, seconds: 120 }
const EARLY_S = 5
/** Samples begin when the agents of both checkouts have started, and end before those of either one stop. */
const MARGIN_S = values.quick ? 1 : 15
const C_START_S = values.quick ? 1 : 45

function rttFigures(name: string, rttS: number[]): Figures {
  return {
    [`${name}: samples`]: rttS.length,
    [`${name}: p50 in µs`]: median(rttS) * 1e6,
    [`${name}: p99 in µs`]: quantile(rttS, 0.99) * 1e6,
    [`${name}: jitter in µs`]: sampleStandardDeviation(rttS) * 1e6,
  }
}

async function echoInC(): Promise<number[]> {
  await using own = await temporaryFolder()
  const program = await compileCProgram(own.path)
  const probers = Array.from({ length: PROBES.nodes }, async () => {
    await sleep((C_START_S + Math.random()) * 1000)
    return await probeInC(program, 1000, PROBES.seconds - MARGIN_S)
  })
  return (await Promise.all(probers)).flat()
}

const MEASURES: Record<string, Measure> = {
  run: {
    rounds: 3,
    async of(cli) {
      const { summaryS, exitS } = await run(cli, '--duration', '5s')
      return {
        'run -d 5s: seconds beyond the 5 s until the summary': summaryS - 5,
        'run -d 5s: until the exit': exitS - 5,
      }
    },
  },
  trace: {
    rounds: 1,
    async of(cli) {
      const { exitS } = await timed(folder.path, cli, 'trace-syscalls', '--quiet')
      return { 'trace-syscalls: seconds beyond the 10 s until the exit': exitS - 10 }
    },
  },
  // Each agent probes and is probed once a second, as in a default run. The machine's own latency drifts
  // by a fifth within minutes, so taking turns would compare two machines.
  probes: {
    rounds: 1,
    mode: 'at-once',
    async of(cli) {
      const timing = ['--warmup', `${MARGIN_S}s`, '--duration', `${PROBES.seconds + MARGIN_S}s`]
      const [{ record, probes, collections, probesInCollections }, inC] = await Promise.all([
        run(cli, '--nodes', `${PROBES.nodes}`, ...timing),
        echoInC(),
      ])
      return {
        ...rttFigures(
          'agents',
          probes.filter(({ sentAtS }) => sentAtS < PROBES.seconds).map(({ rttS }) => rttS),
        ),
        ...rttFigures('C echo meanwhile', inC),
        'garbage collections': collections,
        'probes that met one': probesInCollections,
        'idle CPU in % of a core': (record.cpu?.perAgent ?? Number.NaN) * 100,
        'resident MiB per agent': (record.memory?.rssBytesPerAgent ?? Number.NaN) / 2 ** 20,
      }
    },
  },
  // A longer run would have a longer warm-up, and a baseline that extends it.
  early: {
    rounds: 2,
    mode: 'alone',
    async of(cli) {
      const { probes } = await run(cli, '--duration', '15s', '--warmup', '500ms', '--no-bare-rtt')
      const p50Of = (isEarly: boolean) =>
        median(
          probes.filter(({ sentAtS }) => sentAtS < EARLY_S === isEarly).map(({ rttS }) => rttS),
        )
      return { 'p50 of the first five seconds / p50 of the rest': p50Of(true) / p50Of(false) }
    },
  },
  // The median leaves out the first round, which fills the code caches.
  explain: {
    rounds: 11,
    async of(cli) {
      const explaining = await timed(folder.path, cli, 'explain', log)
      const bare = await timed(folder.path, '-e', '0')
      return { 'explain on ten lines / node -e 0': explaining.exitS / bare.exitS }
    },
  },
  defaults: {
    rounds: 1,
    mode: 'alone',
    async of(cli) {
      const runs = []
      while (runs.length < (values.quick ? 1 : 20)) runs.push(await run(cli))
      return {
        ...rttFigures(
          'default runs',
          runs.flatMap(({ probes }) => probes.map(({ rttS }) => rttS)),
        ),
        'default runs: probes that met a collection': sum(
          runs.map((one) => one.probesInCollections),
        ),
      }
    },
  },
}

const cliOf = (checkout: string) => join(checkout, 'dist/harness/cli/main.js')

for (const measure of rows.flatMap((row) => MEASURES[row] ?? [])) {
  const here: Figures[] = []
  const there: Figures[] = []
  const sides = [
    [root, here] as const,
    ...(measure.mode === 'alone' ? [] : [[other, there] as const]),
  ]
  for (
    let round = 0;
    round < Number(values.rounds ?? (values.quick ? 1 : measure.rounds));
    round++
  ) {
    const measurements = sides.map(([checkout, results]) => async () => {
      results.push(await measure.of(cliOf(checkout)))
    })
    if (measure.mode === 'at-once') await Promise.all(measurements.map((take) => take()))
    else for (const take of measurements) await take()
    sides.reverse()
  }
  const table = Object.keys(here[0]).map((metric) => ({
    metric,
    here: median(here.map((one) => one[metric])).toFixed(2),
    ...(there.length > 0 && {
      other: median(there.map((one) => one[metric])).toFixed(2),
      ratio: median(here.map((one, round) => one[metric] / there[round][metric])).toFixed(2),
    }),
  }))
  console.table(table)
}
if (rows.includes('compare')) {
  const args = [join(import.meta.dirname, 'cold-compare.ts'), other, values.rounds ?? '1']
  execFileSync(process.execPath, args, { stdio: 'inherit' })
}
