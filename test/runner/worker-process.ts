/** Starts a worker, gives it test files, and turns a crash or a hang into a failed result. */
import { type ChildProcess, fork, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { getPriority, setPriority } from 'node:os'
import { resolve } from 'node:path'
import { pathWithoutShims } from '../../harness/machine/shims.ts'
import type { FileCost, Result, WorkerMessage } from './results.ts'
import type { Kind } from './suites.ts'

/** A test that hangs fails, and the others still run. A file counts as one test, and one at a low priority can take a whole run. */
const TEST_MS_MAX = { usual: 1_800_000, lowPriority: 7_200_000 }
/** A worker that has not ended by then was left a process, socket or timer by one of its tests. */
const EXIT_MS_MAX = 90_000
/** Tests that only compute use the CPU time that tests with real timeouts leave. */
const LOW_NICENESS = 5
export const COMPILE_CACHE = resolve('node_modules/.cache/compiled')
/** A version manager's shim for Python takes several times the CPU time of a test's member. */
const PATH = pathWithoutShims(process.env['PATH'] ?? '', [
  spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout ??
    '',
])
const beside = (path: string) => resolve(import.meta.dirname, path)
const NODE_FLAGS = [
  // Collecting garbage takes a tenth of the time otherwise.
  '--max-semi-space-size=64',
  // Major collections take another tenth, because the heap holds the modules of all earlier files.
  '--initial-old-space-size=512',
  '--no-memory-reducer',
  // Most tests end before the optimizing compiler has paid off.
  '--invocation-count-for-turbofan=30000',
  `--import=${beside('../support/stay-alive.ts')}`,
  `--import=${beside('../support/seed-properties.ts')}`,
  `--test-reporter=${beside('reporter.ts')}`,
]

export class WorkerProcess {
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown>
  readonly #files: string[] = []
  readonly #report: (result: Result) => void
  #hasFailed = false
  #output = ''
  #onFileEnd = (_cost: FileCost) => {}

  constructor(
    kind: Kind,
    name: string | undefined,
    report: (result: Result) => void,
    isLowPriority = false,
  ) {
    this.#report = report
    const testMsMax =
      isLowPriority || getPriority() > 0 ? TEST_MS_MAX.lowPriority : TEST_MS_MAX.usual
    this.#child = fork(beside('worker.ts'), {
      execArgv: [
        ...NODE_FLAGS,
        `--test-timeout=${testMsMax}`,
        ...(name === undefined ? [] : [`--test-name-pattern=${name}`]),
      ],
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env: {
        NODE_COMPILE_CACHE: COMPILE_CACHE,
        // Each program that a test starts is a fork, which copies the worker's page tables. Huge pages have fewer entries.
        GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1',
        ...((kind === 'process' || kind === 'end-to-end') && { SWIMBENCH_COLD: '1' }),
        ...process.env,
        PATH,
      },
    })
    this.#closed = Promise.all([once(this.#child, 'exit'), once(this.#child, 'disconnect')])
    if (isLowPriority) lowerPriority(this.#child.pid)
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.#output = (this.#output + text).slice(-4000)
        process.stdout.write(text)
      })
    }
    this.#child.on('message', (message: WorkerMessage) => {
      if ('fileCost' in message) return this.#onFileEnd(message.fileCost)
      this.#hasFailed ||= message.result.outcome === 'failed'
      report(message.result)
    })
  }

  /** Returns undefined if the worker ended before the file. */
  async run(file: string): Promise<FileCost | undefined> {
    this.#files.push(file)
    const { promise, resolve } = Promise.withResolvers<FileCost>()
    this.#onFileEnd = resolve
    this.#child.send(file, () => {})
    const cost = await Promise.race([promise, this.#closed.then(() => undefined)])
    if (cost === undefined) this.#fail(file, 'ended before this file was finished')
    return cost
  }

  async end(): Promise<void> {
    this.#child.send('', () => {})
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), EXIT_MS_MAX)
    await this.#closed
    clearTimeout(timer)
    // A process that a test left behind may still hold these.
    this.#child.stdout?.destroy()
    this.#child.stderr?.destroy()
    if (this.#child.exitCode === 0 || this.#hasFailed) return
    const problem = this.#child.killed ? 'was kept alive by a test' : 'failed outside a test'
    this.#fail('a worker', `${problem}. It ran ${this.#files.join(', ')}`)
  }

  #fail(file: string, problem: string): void {
    this.#hasFailed = true
    const exit = this.#child.signalCode ?? `exit code ${this.#child.exitCode}`
    const detail = `The worker (${exit}) ${problem}.\n${this.#output}`
    this.#report({ file, name: '', outcome: 'failed', detail, durationMs: 0 })
  }
}

function lowerPriority(pid: number | undefined): void {
  try {
    if (pid !== undefined) setPriority(pid, LOW_NICENESS)
  } catch {
    // The runner already has a lower priority.
  }
}
