/**
 * Measures how many mutants of the code that judges the quick suite kills. Stryker makes them, and a seed draws the sample:
 * `npm run bench -- mutants [--seed 1] [--count 200] [--only FOLDER] [TEST FOLDER…]`, on Linux. It fails below 85 %.
 *
 * Only its own quick unit tests or those in the named folders run, so the score of the whole suite is at least as high. No mutant is
 * left out as equivalent, and one whose code no test runs survives.
 */
import { globSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { shuffle, sum } from 'simple-statistics'
import { getOrInsert } from '../../analysis/records/get-or-insert.ts'
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'
import { filesOf } from '../runner/suites.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { instrument, type Mutant, STRYKER_VERSION } from './mutants/instrument.ts'
import { TestProcess } from './mutants/test-process.ts'
import type { Request } from './mutants/worker.ts'

const TARGET_PERCENT = 85
/** The shared judgement and that of each feature, without extensions. The tests have the same paths below test/. */
const JUDGEMENT = [
  'analysis/**/judgement/**/*',
  'analysis/bisect/bisection-question',
  'analysis/compare/samples/sample-runs',
  'analysis/compare/sections/*',
  'analysis/history/{*history,history-question,history-warnings,newest-failure,overall,points,steps,strays}',
  'analysis/run/{judge-run,run-results}',
  'analysis/sweep/judge-sweep',
]

const { values, positionals } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '200' },
    only: { type: 'string' },
  },
  allowPositionals: true,
})
const [seed, count] = [Number(values.seed), Number(values.count)]
if (!Number.isInteger(seed) || !Number.isInteger(count) || count < 1)
  refuse('--seed must be a whole number, and --count a positive one.')
const patterns = values.only === undefined ? JUDGEMENT : [`${values.only}/**/*`]
const sources = patterns.flatMap(sourcesOf).sort()
const testPaths =
  positionals.length > 0 ? positionals : JUDGEMENT.map((pattern) => `test/${pattern}{,.*}.test.ts`)
const quickUnitFiles = new Set(filesOf('quick')).intersection(new Set(filesOf('unit')))
const files = testPaths.flatMap(filesOf).filter((file) => quickUnitFiles.has(file))
if (files.length === 0) refuse(`${testPaths.join(', ')} has no unit tests of the quick suite.`)

await using copy = await temporaryFolder()
const mutants = await instrument(sources, copy.path)
using worker = new TestProcess(copy.path)

type Test = { readonly file: string; readonly position: number; readonly cpuS: number }
const testsByMutant = new Map<string, Test[]>()
let onLoad = new Set<string>()
for (const file of files) {
  const reply = await worker.run({ file })
  if (!reply?.hasPassed) throw new Error(`${file} fails without a mutant.`)
  for (const [position, { cpuS, covered }] of reply.tests.entries()) {
    const test = { file, position, cpuS }
    for (const id of covered) getOrInsert(testsByMutant, id, () => []).push(test)
  }
  onLoad = new Set(reply.onLoad)
}

const drawn = new Set(shuffle(mutants, seededRandom(seed)).slice(0, count))
let killed = 0
for (const mutant of mutants.filter((one) => drawn.has(one))) {
  const candidates = testsCovering(mutant)
  if (await isKilled(mutant, candidates)) killed++
  else console.log(`${candidates.length > 0 ? 'survived ' : 'uncovered'} ${describe(mutant)}`)
}
const percent = (100 * killed) / drawn.size
const uncovered = mutants.filter(({ id }) => !onLoad.has(id) && !testsByMutant.has(id)).length
console.log(`
Killed ${killed} of ${drawn.size} mutants (${percent.toFixed(1)} %) with seed ${seed}. The target is ${TARGET_PERCENT} %.
Stryker ${STRYKER_VERSION} made ${mutants.length} mutants of ${sources.length} files, of which no test covers ${uncovered}.
Only ${files.length} quick test files ran. The rest of the quick suite may kill more.`)
if (percent < TARGET_PERCENT) process.exitCode = 1

function sourcesOf(pattern: string): string[] {
  const found = globSync(`${pattern}.ts`)
  if (found.length === 0) refuse(`${pattern}.ts matches no sources. Name a folder with --only.`)
  return found
}

/** A constant may matter to any test that runs code of its file. */
function testsCovering({ id, fileName }: Mutant): Test[] {
  const ids = onLoad.has(id)
    ? mutants.filter((one) => one.fileName === fileName).map((one) => one.id)
    : [id]
  return [...new Set(ids.flatMap((one) => testsByMutant.get(one) ?? []))]
}

/** Tries the files that are named after the mutant's first, and then the cheapest. */
async function isKilled({ id, fileName }: Mutant, candidates: readonly Test[]): Promise<boolean> {
  const prefix = `test/${fileName.replace(/ts$/, '')}`
  const batches = [...Map.groupBy(candidates, ({ file }) => file)].map(([file, covering]) => ({
    file,
    tests: covering.map(({ position }) => position),
    distance: file.startsWith(prefix) ? 0 : 1,
    cpuS: sum(covering.map(({ cpuS }) => cpuS)),
  }))
  for (const { file, tests } of batches.sort((a, b) => a.distance - b.distance || a.cpuS - b.cpuS))
    if (await failsOnlyWith({ file, tests, mutant: id, isStatic: onLoad.has(id) })) return true
  return false
}

/** Mutants share a worker, so a failure may come from state that an earlier one has spoiled. */
async function failsOnlyWith(request: Request): Promise<boolean> {
  const passes = async (one: Request) => (await worker.run(one))?.hasPassed === true
  const { hasPassed, failed } = (await worker.run(request)) ?? {}
  if (hasPassed) return false
  const control = { ...request, mutant: undefined }
  if (await passes({ ...control, ...(failed !== undefined && { tests: [failed] }) })) return true
  worker[Symbol.dispose]()
  if (!(await passes(control))) throw new Error(`${request.file} fails without a mutant.`)
  const hasFailed = !(await passes(request))
  worker[Symbol.dispose]()
  return hasFailed
}

function describe({ fileName, location: { start }, mutatorName, replacement }: Mutant): string {
  const code = replacement.replace(/\s+/g, ' ').slice(0, 100)
  return `${fileName}:${start.line + 1}:${start.column + 1} ${mutatorName} ${code}`
}

function refuse(problem: string): never {
  console.error(problem)
  process.exit(2)
}
