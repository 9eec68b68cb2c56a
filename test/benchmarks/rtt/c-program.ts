/** Compiles and runs the programs in test/fixtures/c, mainly the one that measures the baseline RTT. */
import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import {
  findProgram,
  type RunningCommand,
  runCommand,
  startCommand,
} from '../../../harness/machine/command.ts'
import { UserError } from '../../../harness/machine/errors.ts'

const SOURCES = join(dirname(findPackageJSON(import.meta.url) ?? ''), 'test/fixtures/c')

/** Added to the program's expected run time to give its timeout. */
const PATIENCE_MS = 60_000

export const C_COMPILERS = ['cc', 'gcc', 'clang'] as const

/** Compiles a program into `folder`; returns its path. */
export async function compileCProgram(folder: string, name = 'epoll-bare-rtt'): Promise<string> {
  const compiler = C_COMPILERS.find((name) => findProgram(name) !== undefined)
  if (compiler === undefined) {
    throw new UserError('there is no C compiler, and nothing to measure with but programs in C', {
      suggestion: 'sudo apt-get install gcc libc6-dev',
    })
  }
  const program = join(folder, name)
  const source = join(SOURCES, `${name}.c`)
  const { exit, stderr } = await runCommand(compiler, ['-O2', '-Wall', '-o', program, source])
  if (exit.code !== 0) throw new UserError(`${compiler} could not compile ${source}: ${stderr}`)
  return program
}

/** Measures RTTs in seconds between a prober and an echo server in C. Both sleep between round trips. */
export async function probeInC(program: string, gapMs: number, count: number): Promise<number[]> {
  const stdout = await outputOf(program, ['probe', gapMs * 1e6, count], gapMs * count)
  return stdout
    .trimEnd()
    .split('\n')
    .map((line) => Number(line) / 1e9)
}

/**
 * Wakes an otherwise idle process `count` times, and returns how many wake-ups were so late that the next was already
 * due. Rejects if real-time priority is requested and refused.
 */
export async function skippedInC(
  program: string,
  { gapMs, count, isRealtime }: { gapMs: number; count: number; isRealtime: boolean },
): Promise<number> {
  const priority = isRealtime ? 'realtime' : 'ordinary'
  const stdout = await outputOf(program, ['ticks', gapMs * 1e6, count, priority], gapMs * count)
  return Number(stdout)
}

/** Starts an echo server that uses blocking recvfrom and sendto. It runs until it is disposed of. */
export async function startCEcho(
  program: string,
): Promise<{ readonly echo: RunningCommand; readonly port: number }> {
  const echo = await startCommand(program, ['echo'], { stdin: 'pipe', bound: true })
  const { value: line } = await echo.lines().next()
  return { echo, port: Number(line) }
}

export type Flooded = {
  readonly answeredPerSecond: number
  readonly answered: number
  readonly lost: number
}

/** Sends `datagram` as fast as it is answered, with at most `window` of them unanswered. */
export async function floodFromC(
  program: string,
  target: {
    readonly port: number
    /** The flooder's own port; 0 takes a free one. */
    readonly from: number
    readonly datagram: Uint8Array
  },
  { window, durationS }: { readonly window: number; readonly durationS: number },
): Promise<Flooded> {
  const hex = Buffer.from(target.datagram).toString('hex')
  const args = ['flood', target.port, target.from, window, durationS, hex]
  return JSON.parse(await outputOf(program, args, durationS * 1000)) as Flooded
}

/** Runs the program and returns its stdout. `tookMs` is its expected run time. */
async function outputOf(
  program: string,
  args: readonly (string | number)[],
  tookMs: number,
): Promise<string> {
  const options = { bound: true, timeoutMs: tookMs + PATIENCE_MS }
  const { stdout, stderr, exit } = await runCommand(program, args.map(String), options)
  if (exit.code !== 0) throw new Error(`${program} ended with ${exit.code}: ${stderr}`)
  return stdout
}
