/**
 * Runs the test files that the runner sends, one after the other. Files share a process, because most take longer
 * to load than to run. Each file is a suite, so its top-level hooks apply to its own tests only.
 */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { describe } from 'node:test'
import { pathToFileURL } from 'node:url'
// esbuild keeps the working directory in which it is loaded, which must not be one test's temporary folder.
import 'esbuild'
import { fixDefaultSeeds } from './default-seeds.ts'
import { openFileScope } from './file-scope.ts'
import type { WorkerMessage } from './results.ts'
import { kindOf } from './suites.ts'
import { findTestTracking } from './test-tracking.ts'

let tuning: AsyncDisposable | undefined
/** The first file pays for the start of the worker. */
let beforeMs = 0

// The runner's tuning of malloc is meant for this process, and would change the memory of members.
delete process.env['GLIBC_TUNABLES']
findTestTracking()
for (;;) {
  const [file] = await once(process, 'message')
  if (file === '') break
  if (kindOf(file) === 'process') {
    const { tuneWorker } = await import('./worker-tuning.ts')
    tuning ??= await tuneWorker()
  }
  using scope = openFileScope()
  scope.use(fixDefaultSeeds())
  let loadCpuMs = 0
  await describe(file, async () => {
    await import(pathToFileURL(file).href)
    // Node would write the cache at exit, which is too late for the other workers.
    flushCompileCache()
    loadCpuMs = cpuMs() - beforeMs
  })
  const fileCost = { cpuMs: cpuMs() - beforeMs, loadCpuMs }
  beforeMs += fileCost.cpuMs
  process.send?.({ fileCost } satisfies WorkerMessage)
}
await tuning?.[Symbol.asyncDispose]()

/** On Linux this includes the child processes that have ended. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  const ownMs = (user + system) / 1000
  if (process.platform !== 'linux') return ownMs
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)?.split(' ') ?? []
  return ownMs + 10 * (Number(fields[13]) + Number(fields[14]))
}
