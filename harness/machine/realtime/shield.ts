/** Shields processes from other work on the machine, with real-time priority. `keeper.ts` grants it, and guards against its abuse. */
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isDeepStrictEqual } from 'node:util'
import { type RunningCommand, startCommand } from '../command.ts'
import { isRunning, type ProcessInfo, readProcess } from '../process-info.ts'
import { pidsOfTree } from '../process-tree.ts'
import type { Loss } from './keeper.ts'
import { lowerThread, threadsOf } from './threads.ts'

export type ShieldLoss = Loss | 'keeper-ended'

/** How soon a process that starts later gets the priority. */
const REFRESH_MS = 1000

/** Shields that are open at the same time share one keeper, which limits their CPU time together. */
let shared: Keeper | undefined

export class Shield implements AsyncDisposable {
  readonly #keeper: Keeper
  #timer: NodeJS.Timeout | undefined

  private constructor(keeper: Keeper) {
    this.#keeper = keeper
  }

  /** Without the privilege, the shield has a `loss` from the start, and does nothing. */
  static async open(): Promise<Shield> {
    shared ??= new Keeper()
    const shield = new Shield(shared)
    await shared.set(shield, [])
    return shield
  }

  /** Why the processes cannot have the priority, or no longer have it. */
  get loss(): ShieldLoss | undefined {
    return this.#keeper.loss
  }

  /** Resolves at a loss, or when the last shield has been closed. */
  get ended(): Promise<void> {
    return this.#keeper.ended
  }

  get isRaised(): boolean {
    return this.#timer !== undefined && this.loss === undefined
  }

  /** `roots` gives the roots of process trees. It is called again and again, because processes come and go. */
  async raise(roots: () => readonly number[]): Promise<void> {
    let known: readonly number[] = []
    const refresh = async (): Promise<void> => {
      const pids = roots().flatMap(pidsOfTree)
      if (isDeepStrictEqual(pids, known)) return
      known = pids
      const processes = pids.flatMap((pid) => readProcess(pid) ?? [])
      await this.#keeper.set(this, processes)
    }
    this.#timer = setInterval(refresh, REFRESH_MS).unref()
    await refresh()
  }

  /** Brings `loss` up to date. A harness that is short of CPU runs its timers before it reads the keeper's output. */
  async catchUp(): Promise<void> {
    await this.#keeper.send()
  }

  /** Returns the processes to ordinary priority. It may be called twice. */
  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer)
    this.#timer = undefined
    await this.#keeper.remove(this)
  }
}

/** The harness's end of the keeper process. */
class Keeper {
  loss: ShieldLoss | undefined
  readonly #processes = new Map<Shield, readonly ProcessInfo[]>()
  /** One for each request that has no answer yet. */
  readonly #waiting: (() => void)[] = []
  readonly #command = startKeeper()
  readonly ended = this.#readAnswers()

  async set(shield: Shield, processes: readonly ProcessInfo[]): Promise<void> {
    this.#processes.set(shield, processes)
    await this.send()
  }

  async remove(shield: Shield): Promise<void> {
    if (!this.#processes.delete(shield)) return
    if (this.#processes.size > 0) return await this.send()
    shared = undefined
    const command = await this.#command
    command?.stdin?.end()
    await this.ended
  }

  /** Resolves when the keeper has applied the list, or has ended. */
  async send(): Promise<void> {
    const command = await this.#command
    if (this.loss !== undefined) return
    const answered = new Promise<void>((resolve) => this.#waiting.push(resolve))
    command?.stdin?.write(`${JSON.stringify([...this.#processes.values()].flat())}\n`)
    await Promise.race([answered, this.ended])
  }

  async #readAnswers(): Promise<void> {
    const command = await this.#command
    for await (const line of command?.lines() ?? ['refused']) {
      if (line === 'done') this.#waiting.shift()?.()
      else this.loss = line as Loss
    }
    await command?.exited
    if (this.loss !== undefined || this.#processes.size === 0) return
    this.loss = 'keeper-ended'
    for (const { pid } of [...this.#processes.values()].flat().filter(isRunning)) {
      for (const tid of threadsOf(pid)) lowerThread(pid, tid)
    }
  }
}

async function startKeeper(): Promise<RunningCommand | undefined> {
  if (process.platform !== 'linux') return undefined
  const entry = fileURLToPath(new URL(`./keeper${extname(import.meta.url)}`, import.meta.url))
  // An optimizing compiler or an idle collection would hold up the members for milliseconds.
  const args = ['--no-opt', '--no-memory-reducer', entry]
  const options = { stdin: 'pipe', bound: true, environment: { NODE_OPTIONS: '' } } as const
  return await startCommand(process.execPath, args, options).catch(() => undefined)
}
