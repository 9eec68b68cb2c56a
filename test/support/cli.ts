/** Runs the real CLI in a child process, as a user would, and collects its output. */
import { spawn } from 'node:child_process'
import { constants } from 'node:os'
import { join } from 'node:path'
import {
  changedSources,
  readSources,
  sourcesOfBuild,
} from '../../harness/machine/own-build/sources.ts'

const ROOT = join(import.meta.dirname, '../..')
export const SOURCE_ENTRY = join(ROOT, 'harness/cli/main.ts')
/** The build and its members start with less CPU time, so it runs whenever it was made from the current sources. */
const IS_BUILT = isBuildCurrent()
export const ENTRY = IS_BUILT ? join(ROOT, 'dist/harness/cli/main.js') : SOURCE_ENTRY
export const AGENT_ENTRY = join(ROOT, IS_BUILT ? 'dist/agent/main.js' : 'agent/main.ts')
export const CHEAP_CLI = ['--require', join(ROOT, 'test/fixtures/stand-ins/cheap-cli.cjs')]
/** Catches hangs, not slowness: a test ends after thirty minutes. */
export const TIMEOUT_MS = 1_790_000

export type CliResult = {
  /** The exit code as a shell reports it, so a process killed by SIGINT gives 130. */
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export type CliOptions = {
  /** By default charts are empty and V8 is not tuned, which together would double a short run's CPU time. */
  readonly isUnmodified?: boolean
  /** Runs the source even if the build is current. */
  readonly isFromSource?: boolean
  /** The entry file of another swimbench, such as an earlier release. */
  readonly entry?: string
  readonly environment?: Readonly<Record<string, string>>
  readonly stdin?: string
  readonly cwd?: string
  /** A wrapper program and its arguments, under which the CLI runs. */
  readonly under?: readonly string[]
  /** Closes the reading end of stderr, so that writes to it fail. */
  readonly isStderrClosed?: boolean
  /** Called with what has been written so far, and may send the process a signal. */
  readonly onOutput?: (
    soFar: { readonly stdout: string; readonly stderr: string },
    kill: (signal: NodeJS.Signals) => void,
  ) => void
}

export async function cli(args: readonly string[], options: CliOptions = {}): Promise<CliResult> {
  const node = [process.execPath, ...(options.isUnmodified ? [] : CHEAP_CLI)]
  const entry = options.entry ?? (options.isFromSource ? SOURCE_ENTRY : ENTRY)
  const [file = '', ...rest] = [...(options.under ?? []), ...node, entry, ...args]
  const child = spawn(file, rest, {
    cwd: options.cwd,
    env: { ...plainEnvironment(), ...options.environment },
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  })
  let stdout = ''
  let stderr = ''
  const tell = () => options.onOutput?.({ stdout, stderr }, (signal) => child.kill(signal))
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text
    tell()
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text
    tell()
  })
  if (options.isStderrClosed) child.stderr.destroy()
  child.stdin.end(options.stdin ?? '')
  const code = await new Promise<number>((resolve, reject) => {
    child.once('error', reject)
    child.once('close', (exitCode, signal) =>
      resolve(exitCode ?? 128 + constants.signals[signal ?? 'SIGKILL']),
    )
  })
  return { code, stdout, stderr }
}

/** The environment without the preferences of the user or machine that runs the tests. */
export function plainEnvironment(): NodeJS.ProcessEnv {
  const { NO_COLOR, FORCE_COLOR, COLUMNS, DEBUG, NODE_OPTIONS, ...rest } = process.env
  const own = Object.entries(rest).filter(([name]) => !/^(?:OTEL|OCLIF|NODE_TEST|SUDO)_/.test(name))
  return Object.fromEntries(own)
}

function isBuildCurrent(): boolean {
  const built = sourcesOfBuild(join(ROOT, 'dist'))
  return changedSources(built, readSources(ROOT, built)).length === 0
}
