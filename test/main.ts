/** Runs suites, folders or files of tests: `node test/main.ts SUITE|PATH… [--name PATTERN]`. See CONTRIBUTING.md. */
import { appendFileSync, existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { relative } from 'node:path'
import { parseArgs } from 'node:util'
import { type Result, seconds, summary, titleOf } from './runner/results.ts'
import { isHeavy, longestFirst, readDurations, storeDurations } from './runner/schedule.ts'
import { filesOf, kindOf, onlyComputes, outgrownFiles, SUITES, stageOf } from './runner/suites.ts'
import { COMPILE_CACHE, WorkerProcess } from './runner/worker-process.ts'

const CORES = Math.min(availableParallelism(), 8)
/** Tests with real processes wait for about half of their time. */
const PROCESS_WORKERS = CORES + 2
/** Heavy files wait less. With more of them at once, their members starve, and use more CPU time because they run for longer. */
const HEAVY_WORKERS = CORES + 1
/** `.ci/run` collects each file's CPU time there, for `runner/budget.ts`. */
const COSTS_FILE = process.env['TEST_COSTS_FILE']

const { values, positionals } = parseArgs({
  options: { name: { type: 'string' } },
  allowPositionals: true,
})
const unknown = positionals.find((word) => filesOf(word).length === 0)
if (positionals.length === 0 || unknown !== undefined) {
  if (unknown !== undefined) console.error(`${unknown} has no tests.`)
  console.error(`Name a test file, a folder or a suite: ${Object.keys(SUITES).join(', ')}.`)
  process.exit(2)
}
const chosen = new Set(positionals.flatMap(filesOf).map((file) => relative('.', file)))
const files = longestFirst([...chosen], readDurations())
const results: Result[] = []
const durations: Record<string, number> = {}
const testsCpuMs: Record<string, number> = {}

// Workers receive Ctrl-C themselves and clean up.
let isInterrupted = false
process.on('SIGINT', () => {
  isInterrupted = true
})

if (files.length > PROCESS_WORKERS && !existsSync(COMPILE_CACHE)) await fillCompileCache()
const {
  computing = [],
  waiting = [],
  alone = [],
} = Object.groupBy(files, (file) => {
  if (stageOf(file) === 'alone') return 'alone'
  return onlyComputes(file) ? 'computing' : 'waiting'
})
await Promise.all([runAll(waiting, PROCESS_WORKERS), runAll(computing, CORES)])
await runAll(alone, 1)

if (values.name === undefined && !isInterrupted) storeDurations(durations)
if (results.length === 0) console.error('No test has this name.')
console.log(summary(results, outgrownFiles(testsCpuMs)))
if (isInterrupted || results.length === 0 || results.some(({ outcome }) => outcome === 'failed'))
  process.exitCode = 1

/** Workers that start together would each strip the types of the same modules, and compile them. */
async function fillCompileCache(): Promise<void> {
  const worker = new WorkerProcess('unit', undefined, report)
  await worker.run('test/runner/shared-modules.ts')
  await worker.end()
}

async function runAll(queue: string[], workers: number): Promise<void> {
  const heavyTaken = Promise.withResolvers<void>()
  const take = (): string | undefined => {
    const file = isInterrupted ? undefined : queue.shift()
    if (file === undefined || !queue.some(isHeavy)) heavyTaken.resolve()
    return file
  }
  await Promise.all(
    Array.from({ length: workers }, async (_, index) => {
      if (index >= HEAVY_WORKERS) await heavyTaken.promise
      await work(take)
    }),
  )
}

/**
 * Takes the next file whenever it is free. An end-to-end file has a process of its own. So has every file with `--name`, because
 * Node filters a worker's later files before they have declared their tests.
 */
async function work(take: () => string | undefined): Promise<void> {
  let shared: WorkerProcess | undefined
  for (let file = take(); file !== undefined; file = take()) {
    const kind = kindOf(file)
    const start = () => new WorkerProcess(kind, values.name, report, onlyComputes(file))
    const canShare = kind !== 'end-to-end' && values.name === undefined
    if (canShare) shared ??= start()
    const worker = (canShare && shared) || start()
    const startMs = performance.now()
    const cost = await worker.run(file)
    const wallMs = Math.round(performance.now() - startMs)
    durations[file] = wallMs
    if (cost !== undefined) {
      testsCpuMs[file] = cost.cpuMs - cost.loadCpuMs
      console.log(`${seconds(wallMs)} ${seconds(cost.cpuMs)} CPU  ${file}`)
      if (COSTS_FILE) appendFileSync(COSTS_FILE, `${stageOf(file)} ${cost.cpuMs / 1000} ${file}\n`)
    }
    if (worker === shared && cost === undefined) shared = undefined
    if (worker !== shared) await worker.end()
  }
  await shared?.end()
}

function report(result: Result): void {
  results.push(result)
  if (result.outcome === 'failed') console.log(`✖ ${titleOf(result)}`)
}
