/**
 * A machine on which the real commands start clusters in milliseconds, with the same result under any load. It replaces
 * what the harness asks of the operating system: starting and signalling processes, /proc, and the clocks. Files and git
 * are real. Any program that is not listed here is not installed.
 */
import childProcess, { type SpawnOptions } from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { basename } from 'node:path'
import { PassThrough } from 'node:stream'
import { gitRunner } from '../../../harness/machine/git.ts'
import { forgetAllowance } from '../../../harness/machine/rights/this-process.ts'
import { EventRing } from '../../../harness/machine/switches/perf-events.ts'
import { replaceProperty } from '../replace-property.ts'
import { VirtualClock } from './clock.ts'
import { makeFilesSynchronous } from './files.ts'
import { Member } from './member.ts'
import { Network, serveNetworks } from './network.ts'
import { runPeers } from './peers.ts'
import { replaceProcFiles } from './proc-files.ts'
import { VirtualProcess } from './process.ts'
import { Simulator } from './simulator.ts'
import { runTracer, Valgrind } from './tools.ts'

/** Above the kernel's limit, so that no real process can be mistaken for one of these. */
const FIRST_PID = 5_000_000
const START_MS = 5
const VERSIONS: Readonly<Record<string, string>> = {
  valgrind: 'valgrind-3.24.0',
  strace: 'strace -- version 6.13',
  perf: 'perf version 6.12',
  getconf: '100',
}

/** What happens on the machine, apart from the work of healthy programs. */
export type Plot = {
  /** Called instead of `member.start()`. */
  start(member: Member): void
  /** Called when a simulator begins a run. */
  simulate(simulator: Simulator): void
  /** Called for each attempt to create one. */
  refusesNamespace(): boolean
}

export class VirtualMachine implements Disposable {
  readonly clock = new VirtualClock()
  /** The running processes, by pid. */
  readonly processes = new Map<number, VirtualProcess>()
  /** By the pid of the program that each runs. */
  readonly valgrinds = new Map<number, Valgrind>()
  /** By the pid of their switch. */
  readonly #networks = new Map<string | undefined, Network>()
  readonly #dumpedAtMs = new Map<string, number>()
  readonly #replaced = new DisposableStack()
  #loopback = new Network(this.clock)
  #plot: Plot | undefined
  #lastPid = FIRST_PID
  #members = 0

  constructor() {
    const { run } = gitRunner
    const { kill } = process
    const { statSync } = fs
    const replace = (target: object, key: string, value: unknown) =>
      this.#replaced.use(replaceProperty(target, key, value))
    this.#replaced.defer(syncBuiltinESMExports)
    this.#replaced.use(this.clock)
    this.#replaced.use(makeFilesSynchronous())
    this.#replaced.use(replaceProcFiles(this.processes))
    replace(gitRunner, 'run', (...call: Parameters<typeof run>) => this.clock.hold(run(...call)))
    replace(childProcess, 'spawn', this.#spawn.bind(this))
    replace(process, 'kill', (pid: number, signal?: NodeJS.Signals) =>
      pid < FIRST_PID ? kill(pid, signal) : this.processes.get(pid)?.kill(signal),
    )
    // The real machine's context switches are all those of strangers, and their number depends on its load.
    replace(EventRing.prototype, 'record', () => new DisposableStack())
    replace(EventRing.prototype, 'drainInto', () => true)
    // The harness takes the time of a dump from its file.
    replace(fs, 'statSync', (path: string, options?: fs.StatSyncOptions) => {
      const [stats, atMs] = [statSync(path, options), this.#dumpedAtMs.get(path)]
      return atMs === undefined ? stats : Object.assign(stats ?? {}, { birthtimeMs: atMs })
    })
    syncBuiltinESMExports()
  }

  /** Nothing that happened in earlier calls affects this one. */
  async run<T>(plot: Plot, command: () => Promise<T>): Promise<T> {
    this.#plot = plot
    this.#members = 0
    this.#loopback = new Network(this.clock)
    forgetAllowance()
    try {
      return await this.clock.run(command())
    } finally {
      forgetAllowance()
      for (const map of [this.#networks, this.valgrinds, this.#dumpedAtMs]) map.clear()
    }
  }

  [Symbol.dispose](): void {
    this.#replaced.dispose()
  }

  #spawn(file: string, args: readonly string[], options: SpawnOptions): VirtualProcess {
    const program = new VirtualProcess(this.clock, {
      pid: ++this.#lastPid,
      words: [file, ...args],
      cwd: String(options.cwd ?? process.cwd()),
      environment: options.env ?? {},
    })
    for (const _ of options.stdio?.slice(3) ?? []) program.stdio.push(new PassThrough())
    const network = this.#unwrap(program)
    const run = this.#find(program, network)
    if (run === undefined) {
      const error = Object.assign(new Error(`spawn ${file} ENOENT`), { code: 'ENOENT' })
      process.nextTick(() => program.emit('error', error))
      return Object.assign(program, { pid: undefined })
    }
    this.processes.set(program.pid, program)
    program.once('exit', () => this.processes.delete(program.pid))
    process.nextTick(() => {
      program.emit('spawn')
      run()
    })
    return program
  }

  /** Removes the programs that only prepare another one, and returns the network that they have entered. */
  #unwrap(program: VirtualProcess): Network {
    const namespace = program.option('--net')
    for (;;) {
      const [file, ...args] = program.words
      if (basename(file ?? '') === 'perl') {
        // The writable paths of Landlock stand between two `--`.
        program.words = args.slice(args.indexOf('--', args.indexOf('--') + 1) + 1)
        continue
      }
      if (file === 'valgrind' && args[0] !== '--version')
        this.valgrinds.set(program.pid, new Valgrind(program))
      else if (file !== 'nsenter' && file !== 'env' && file !== '/bin/sh') break
      // The shell's script and its $0 come before the command.
      const rest = file === '/bin/sh' ? args.slice(3) : args
      program.words = rest.slice(rest.findIndex((word) => !/^-|^\w+=/.test(word)))
    }
    return this.#networks.get(namespace) ?? this.#loopback
  }

  #find(program: VirtualProcess, network: Network): (() => void) | undefined {
    const [file = '', action = ''] = program.words
    const name = basename(file)
    const runs = (entry: string) => program.words.some((word) => word.endsWith(entry))
    if (runs('--bind')) return () => this.#startMember(program, network)
    if (runs('/peers/process/main.ts')) return () => runPeers(program, network)
    if (name === 'simulator')
      return () => new Simulator(program, (one) => this.#plot?.simulate(one))
    if (name === 'unshare') return () => this.#unshare(program, runs('/switch/main.ts'))
    if (name === 'vgdb') return () => this.#vgdb(program)
    // The shell resets access times with `find`.
    if (['find', 'du', 'true'].includes(name) || (name === 'sh' && runs('-atime')))
      return () => program.exit(0)
    if (name === 'flock') return () => echo(program)
    if (name in VERSIONS && /version|CLK_TCK/.test(action))
      return () => answer(program, VERSIONS[name] ?? '')
    if (name === 'strace' || name === 'perf')
      return () => runTracer(program, this.#namedBy(program))
    if (runs('/realtime/keeper.ts')) return () => answer(program, 'refused')
    if (runs('/guard.ts')) {
      for (const pipe of [program.stdin, program.stdout])
        Object.assign(pipe, { ref: () => pipe, unref: () => pipe })
      return () => answer(program, 'ready')
    }
    return undefined
  }

  #startMember(program: VirtualProcess, network: Network): void {
    const member = new Member(program, network, ++this.#members)
    program.after(START_MS, () => this.#plot?.start(member))
  }

  #unshare(program: VirtualProcess, isSwitch: boolean): void {
    if (this.#plot?.refusesNamespace())
      program.fail('unshare: unshare failed: Operation not permitted')
    else if (isSwitch)
      serveNetworks(this.clock, program, (path, network) => this.#networks.set(path, network))
    else program.exit(0)
  }

  #vgdb(program: VirtualProcess): void {
    const dumpPath = this.valgrinds.get(Number(program.option('--pid')))?.answer(program)
    if (dumpPath !== undefined) this.#dumpedAtMs.set(dumpPath, Date.now())
  }

  #namedBy({ words }: VirtualProcess): VirtualProcess[] {
    return words
      .flatMap((word) => word.split(','))
      .flatMap((word) => this.processes.get(Number(word)) ?? [])
  }
}

function answer(program: VirtualProcess, text: string): void {
  program.print(text)
  program.exit(0)
}

/** `flock FILE cat`, which gets its lock at once. */
function echo(program: VirtualProcess): void {
  program.onLine = (line) => program.print(line)
  program.onInputEnd = () => program.exit(0)
}
