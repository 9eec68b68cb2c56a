/**
 * How quickly and how reliably `compare` decides, with default flags, on planted commits. Built-in subjects are built beforehand. A
 * project's builds are timed, because every command repeats them.
 *
 *   npm run bench -- compare --subject agent|native|fixed|memberlist --out DIR [--tries 10] [--only no-op,slowdown,named,together,serial,resample]
 *
 * The slowdown is a busy wait of 15 % of the first no-op's p50. If the measured change is far from that, because the
 * machine's speed drifts, delete the tag `slowdown` in DIR's repository and set the wait with `--delay-us`.
 *
 * `--cli FILE` times another build of swimbench, and `--no-explain` is passed on.
 *
 * With `--hog`, every comparison runs beside a CPU hog that comes and goes. Give it a DIR of its own.
 *
 * Finished comparisons are kept in DIR and not repeated.
 */

import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { median, sampleStandardDeviation } from 'simple-statistics'
import type { Comparison, MetricComparison } from '../../analysis/records/comparison.ts'
import { readBlocks, storedPlan } from '../../harness/compare/blocks/block-set.ts'
import { buildSide, resolveSide } from '../../harness/measurements/sides/side.ts'
import { startHog } from './compare/hog.ts'
import { type Plant, plant, SUBJECTS } from './compare/planted.ts'
import { resample } from './compare/resample.ts'

const SLOWDOWN = 0.15
const SERIAL_BLOCKS = '12'

const { values } = parseArgs({
  options: {
    subject: { type: 'string', default: 'native' },
    out: { type: 'string', default: 'results/compare-benchmark' },
    'delay-us': { type: 'string' },
    cli: {
      type: 'string',
      default: resolve(import.meta.dirname, '../../dist/harness/cli/main.js'),
    },
    'no-explain': { type: 'boolean', default: false },
    hog: { type: 'boolean', default: false },
    tries: { type: 'string', default: '10' },
    only: { type: 'string', default: 'no-op,slowdown,named,together,serial,resample' },
  },
})
const subject = SUBJECTS[values.subject] ?? fail('--subject is agent, native, fixed or memberlist')
const home = resolve(values.out, values.subject)
const repository = join(home, 'repository')
const wanted = values.only.split(',')

type Try = {
  readonly seconds: number
  /** Until the timing had ended. */
  readonly verdictSeconds: number
  readonly summary: string
  readonly folder: string
  readonly comparison: Comparison
}

const delayUs = Number(
  values['delay-us'] ?? SLOWDOWN * 1e6 * (p50Of(await compare('no-op', 1)).baseLevel ?? 0),
)
if (wanted.includes('no-op')) {
  const tries = await repeat('no-op')
  report(
    'no-op: p50 equivalent within 5 min',
    tries,
    (one) => p50Of(one).verdict === 'equivalent' && one.seconds <= 300,
  )
  report('no-op: any false claim', tries, ({ comparison }) => comparison.changes?.length !== 0)
  console.log(await scatterOf(tries))
}
if (wanted.includes('slowdown')) {
  const tries = await repeat('slowdown')
  report(
    'slowdown: found within 3 min',
    tries,
    (one) => p50Of(one).verdict === 'regression' && one.seconds <= 180,
  )
}
for (const [name, pattern] of Object.entries(subject.names)) {
  const isNamed = ({ comparison: { changes = [] } }: Try): boolean =>
    changes.some((one) => one.verdict === 'regression' && pattern.test(one.name))
  if (wanted.includes('named') || wanted.includes(name))
    report(`${name}: named`, [await compare(name as Plant, 1)], isNamed)
  if (wanted.includes('together') && subject.together.some((one) => one === name))
    report(`${name}, with the others: named`, [await compare('together', 1)], isNamed)
}
if (wanted.includes('serial')) {
  const one = await compare('slowdown', 0, '--serial', '--blocks', SERIAL_BLOCKS, '--no-explain')
  report('slowdown, serial: found', [one], () => p50Of(one).verdict === 'regression')
}
if (wanted.includes('resample'))
  console.log(await resample((await repeat('no-op')).map(({ folder }) => folder)))

async function repeat(name: Plant): Promise<Try[]> {
  const tries: Try[] = []
  for (let number = 1; number <= Number(values.tries); number += 1)
    tries.push(await compare(name, number))
  return tries
}

async function compare(name: Plant, number: number, ...flags: string[]): Promise<Try> {
  const out = join(home, `${name}-${number}`)
  const file = join(out, 'try.json')
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8'))
  const sides = ['base', plant(subject, repository, name, name === 'slowdown' ? delayUs : 0)]
  if (!subject.flags.includes('--start')) for (const side of sides) await build(side)
  rmSync(out, { recursive: true, force: true })
  await using _hog = values.hog ? startHog(number) : undefined
  const startedAtMs = Date.now()
  const args = [values.cli, 'compare', ...sides, ...subject.flags, ...flags, '--out', out]
  if (values['no-explain'] && !args.includes('--no-explain')) args.push('--no-explain')
  const summary = execFileSync(process.execPath, args, { cwd: repository, encoding: 'utf8' })
  const seconds = (Date.now() - startedAtMs) / 1000
  const [id = ''] = readdirSync(join(out, 'results')).filter((one) => one.includes('-compare-'))
  const folder = join(out, 'results', id)
  const comparison = JSON.parse(readFileSync(join(folder, 'comparison.json'), 'utf8'))
  const verdictSeconds = (statSync(join(folder, 'blocks.json')).mtimeMs - startedAtMs) / 1000
  const result = { seconds, verdictSeconds, summary, folder, comparison }
  writeFileSync(file, JSON.stringify(result))
  console.error(`${name} ${number}: ${seconds.toFixed(0)} s\n${summary}`)
  return result
}

async function build(side: string): Promise<void> {
  await buildSide(repository, await resolveSide(repository, side), {
    signal: new AbortController().signal,
    observer: { note() {} },
  })
}

/** The standard deviation of the blocks' changes in RTT p50. */
async function scatterOf(tries: readonly Try[]): Promise<string> {
  const sets = await Promise.all(
    tries.map(async ({ folder }) => readBlocks(await storedPlan(folder, folder))),
  )
  const blocks = sets
    .flatMap((set) => set.blocks)
    .filter(({ base, candidate }) => base?.rtt && candidate?.rtt)
  const measured = blocks.map(({ base, candidate }) =>
    Math.log((candidate?.rtt?.p50 ?? 1) / (base?.rtt?.p50 ?? 1)),
  )
  const adjusted = tries.flatMap((one) => p50Of(one).blocks.map(({ change }) => Math.log1p(change)))
  const [before, after] = [measured, adjusted].map((changes) =>
    (100 * sampleStandardDeviation(changes)).toFixed(1),
  )
  return `${blocks.length} blocks scatter by ${before} % as measured, and by ${after} % without their gaps`
}

function p50Of({ comparison }: Try): MetricComparison {
  return (
    comparison.metrics.find(({ metric }) => metric === 'rtt.p50') ?? fail('no RTT was measured')
  )
}

function report(title: string, tries: readonly Try[], holds: (one: Try) => boolean): void {
  const seconds = tries.map((one) => Math.round(one.seconds))
  const verdictSeconds = Math.round(median(tries.map((one) => one.verdictSeconds)))
  const percent = (share: number): string => (100 * share).toFixed(1)
  const change = percent(median(tries.map((one) => p50Of(one).change ?? 0)))
  const interval =
    tries.length === 1
      ? ` (${p50Of(tries[0] as Try)
          .interval?.map(percent)
          .join(' … ')})`
      : ''
  console.log(
    `${title}: ${tries.filter(holds).length} of ${tries.length}; median ${median(seconds)} s (timed after ${verdictSeconds} s), at most ${Math.max(...seconds)} s; p50 ${change} %${interval}`,
  )
}

function fail(message: string): never {
  throw new Error(message)
}
