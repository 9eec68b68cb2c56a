/** Valgrind's Callgrind, which counts the instructions and system calls of a program that it starts. */

import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isGoProgram } from '../../analysis/cost/metrics/own-work.ts'
import {
  type CountedFunction,
  parseCallgrind,
} from '../../analysis/cost/readers/parse-callgrind.ts'
import type { Symbols } from '../../analysis/stacks/source-position.ts'
import { UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { sendToValgrind } from '../machine/tools/valgrind.ts'

export type Dump = {
  readonly functions: CountedFunction[]
  /** When counting stopped, on the wall clock. */
  readonly epochMs: number
}

const COMPLAINT =
  /^(?:valgrind|vex\b[^:]*|callgrind): |^### unhandled|^WARNING: unhandled .*syscall/i
const COMPLAINT_LINES = 3

/** The processes of one member under Callgrind. `folder` is private, and takes their dumps and control pipes. */
export class Callgrind {
  readonly #folder: string
  readonly #symbols: Symbols | undefined
  /** The number of dumps so far, by pid. */
  readonly #dumps = new Map<number, number>()
  /** The number of processes that had started when counting began. */
  #startedBefore = Number.POSITIVE_INFINITY
  /** False until a dump has shown it. */
  #isGo = false

  constructor(folder: string, symbols?: Symbols) {
    this.#symbols = symbols
    this.#folder = folder
  }

  /** The words that go before the program's command. */
  command(options: readonly string[] = []): string[] {
    // Valgrind expands % in file names.
    const folder = this.#folder.replaceAll('%', '%%')
    return [
      'valgrind',
      // A user's .valgrindrc and VALGRIND_OPTS are meant for other tools.
      '--command-line-only=yes',
      '--tool=callgrind',
      '--trace-children=yes',
      // Otherwise a thread that spins can keep the others from running.
      '--fair-sched=yes',
      '--collect-systime=yes',
      // Relative positions are wrong after a call that was open at the previous dump.
      '--compress-pos=no',
      `--callgrind-out-file=${join(folder, 'dump.%p')}`,
      `--log-file=${join(folder, 'log.%p')}`,
      `--vgdb-prefix=${join(this.#folder, 'vgdb')}`,
      ...options,
    ]
  }

  /**
   * Returns what these processes have executed since their last dump or `zero`. Throws if another has started since counting
   * began: a new program is not instrumented, a fork repeats its parent's counts, and either may have exited.
   */
  async dump(pids: readonly number[]): Promise<Dump> {
    if (this.#logs().length > this.#startedBefore)
      throw new UserError('the member starts further processes, which cannot be counted')
    const dumps = await Promise.all(
      this.#traced(pids).map(async (pid) => {
        await this.#send(pid, ['dump'])
        const functions = await this.readNext(pid)
        const { birthtimeMs, mtimeMs } = statSync(this.#lastDumpOf(pid))
        return { functions, epochMs: birthtimeMs || mtimeMs }
      }),
    )
    const functions = dumps.flatMap((one) => one.functions)
    this.#isGo ||= isGoProgram(functions)
    return { functions, epochMs: dumps.at(-1)?.epochMs ?? Date.now() }
  }

  /**
   * Discards the counts so far. Callgrind's own `zero` keeps those of system calls, which only a dump clears. It serves for Go,
   * whose dumps are slow and whose system calls we derive from function calls.
   */
  async zero(pids: readonly number[]): Promise<void> {
    if (this.#isGo) await Promise.all(this.#traced(pids).map((pid) => this.#send(pid, ['zero'])))
    else await this.dump(pids)
  }

  /** Turns instrumentation on. Until then, the processes run several times as fast. */
  async instrument(pids: readonly number[]): Promise<void> {
    this.#startedBefore = this.#logs().length
    await Promise.all(this.#traced(pids).map((pid) => this.#send(pid, ['instrumentation', 'on'])))
  }

  /** The first lines in which Valgrind itself reports a problem. */
  async complaint(): Promise<string | undefined> {
    const logs = await Promise.all(this.#logs().map((name) => readText(join(this.#folder, name))))
    const lines = logs
      .flatMap((log) => log.split('\n'))
      .map((line) => line.replace(/^(?:==|--)\d+(?:==|--)/, '').trim())
      .filter((line) => COMPLAINT.test(line))
    return lines.length === 0 ? undefined : [...new Set(lines)].slice(0, COMPLAINT_LINES).join(' ')
  }

  /** Reads the next dump that a process has written. */
  async readNext(pid: number): Promise<CountedFunction[]> {
    this.#dumps.set(pid, (this.#dumps.get(pid) ?? 0) + 1)
    const path = this.#lastDumpOf(pid)
    const functions = existsSync(path)
      ? parseCallgrind(await readText(path), this.#symbols)
      : undefined
    if (functions === undefined) throw new UserError('Valgrind wrote no counts')
    return functions
  }

  /** Valgrind's log files, one for each process that has started. */
  #logs(): string[] {
    return readdirSync(this.#folder).filter((name) => name.startsWith('log.'))
  }

  #lastDumpOf(pid: number): string {
    return join(this.#folder, `dump.${pid}.${this.#dumps.get(pid)}`)
  }

  #traced(pids: readonly number[]): number[] {
    const traced = pids.filter((pid) => existsSync(join(this.#folder, `log.${pid}`)))
    if (traced.length === 0) throw new UserError("Valgrind does not run the member's process")
    return traced
  }

  #send(pid: number, command: readonly string[]): Promise<void> {
    return sendToValgrind(this.#folder, pid, command)
  }
}
