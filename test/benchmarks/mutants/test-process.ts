/** Runs test files in one long-lived worker, and replaces it when a mutant has crashed it or made it hang. */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { Reply, Request } from './worker.ts'

const WORKER = resolve(import.meta.dirname, 'worker.ts')
const NODE_FLAGS = [
  '--max-semi-space-size=64',
  '--invocation-count-for-turbofan=30000',
  `--import=${resolve('test/support/stay-alive.ts')}`,
  `--import=${resolve('test/support/seed-properties.ts')}`,
  `--test-reporter=${WORKER}`,
]
/** A file of the quick suite needs two CPU seconds. Wall time would mistake a busy machine for an endless loop. */
const CPU_S_MAX = 20
const CPU_CHECK_MS = 2000
/** Modules are never unloaded, so a worker would run out of memory in the end. */
const REQUESTS_MAX = 1500

export class TestProcess implements Disposable {
  readonly #copy: string
  #child: ChildProcess | undefined
  #requests = 0

  constructor(copy: string) {
    this.#copy = copy
  }

  /** Undefined if the worker crashed or used too much CPU time. */
  async run(request: Request): Promise<Reply | undefined> {
    if (++this.#requests > REQUESTS_MAX) this[Symbol.dispose]()
    this.#child ??= fork(WORKER, [this.#copy], {
      execArgv: NODE_FLAGS,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      env: { NODE_COMPILE_CACHE: resolve('node_modules/.cache/compiled'), ...process.env },
    })
    const child = this.#child
    using _ = limitCpuTime(child)
    const ended = new AbortController()
    child.send(request, () => {})
    const reply = await Promise.race([
      once(child, 'message', ended).then(([message]) => message as Reply),
      once(child, 'exit', ended).then(() => undefined),
    ])
    ended.abort()
    if (reply === undefined) this[Symbol.dispose]()
    return reply
  }

  [Symbol.dispose](): void {
    this.#child?.kill('SIGKILL')
    this.#child = undefined
    this.#requests = 0
  }
}

function limitCpuTime(child: ChildProcess): Disposable {
  let firstS: number | undefined
  return setInterval(async () => {
    const stat = await readFile(`/proc/${child.pid}/stat`, 'utf8').catch(() => undefined)
    if (stat === undefined) return
    // User and system time, in hundredths of a second.
    const [user, system] = (stat.split(') ').at(-1) ?? '').split(' ').slice(11, 13)
    const usedS = (Number(user) + Number(system)) / 100
    firstS ??= usedS
    if (usedS - firstS > CPU_S_MAX) child.kill('SIGKILL')
  }, CPU_CHECK_MS)
}
