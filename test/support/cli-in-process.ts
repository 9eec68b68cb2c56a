/**
 * Runs the real command line in this process, which saves starting one and lets a test replace the clusters of an
 * experiment with `mockContext(script).executor`. Calls run one at a time, because they change the working directory,
 * environment and exit code of the process.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { syncBuiltinESMExports } from 'node:module'
import v8 from 'node:v8'
import { start } from '../../harness/cli/command-line/start.ts'
import { TerminalSession } from '../../harness/cli/command-line/terminal-session.ts'
import type { Executor } from '../../harness/measurements/experiment/executors.ts'
import { untracked } from '../runner/test-tracking.ts'
import { type CliOptions, type CliResult, plainEnvironment, SOURCE_ENTRY } from './cli.ts'
import { replaceProperty } from './replace-property.ts'

export type InProcessOptions = Pick<CliOptions, 'cwd' | 'environment' | 'onOutput'> & {
  /** Performs the runs of `compare`, `bisect`, `overhead`, `field`, `check` and sweeps. */
  readonly executor?: Executor | undefined
}

/** Distinguishes the command's output from the test reporter's. */
const currentCall = new AsyncLocalStorage<object>()
let previous: Promise<unknown> = Promise.resolve()

export function cliInProcess(
  args: readonly string[],
  options: InProcessOptions = {},
): Promise<CliResult> {
  const result = previous.then(() => untracked(() => call(args, options)))
  previous = result.catch(() => {})
  return result
}

async function call(args: readonly string[], options: InProcessOptions): Promise<CliResult> {
  const output = { stdout: '', stderr: '' }
  using restore = new DisposableStack()
  const replace = (target: object, key: string, value: unknown) =>
    restore.use(replaceProperty(target, key, value))

  const kill = signalSender()
  for (const name of ['stdout', 'stderr'] as const) {
    const stream = process[name]
    const write = stream.write.bind(stream)
    replace(stream, 'isTTY', false)
    replace(stream, 'columns', undefined)
    replace(stream, 'write', (text: string, ...rest: never[]) => {
      if (currentCall.getStore() !== output) return write(text, ...rest)
      output[name] += text
      options.onOutput?.(output, kill)
      const callback: unknown = rest.at(-1)
      if (typeof callback === 'function') queueMicrotask(() => callback())
      return true
    })
    for (const event of ['error', 'drain']) {
      restore.adopt(stream.rawListeners(event), (earlier) => {
        for (const one of stream.rawListeners(event))
          if (!earlier.includes(one)) stream.off(event, one as () => void)
      })
    }
  }

  // V8 aborts if the command switches off its memory reducer long after start-up, and other tuning would outlast the call.
  const { setFlagsFromString } = v8
  restore.defer(syncBuiltinESMExports)
  replace(v8, 'setFlagsFromString', (flag: string) => {
    if (flag === '--expose-gc') setFlagsFromString(flag)
  })
  syncBuiltinESMExports()

  const { executor, cwd = '.', environment } = options
  const { experimentContext } = TerminalSession.prototype
  replace(TerminalSession.prototype, 'experimentContext', async function (this: TerminalSession) {
    return { ...(await experimentContext.call(this)), ...(executor && { executor }) }
  })
  replace(process, 'argv', [process.execPath, SOURCE_ENTRY, ...args])
  restore.adopt({ ...process.env }, setEnvironment)
  setEnvironment({ ...plainEnvironment(), ...environment })
  restore.adopt(process.cwd(), (folder) => process.chdir(folder))
  process.chdir(cwd)
  restore.adopt(process.exitCode, (code) => {
    process.exitCode = code
  })
  process.exitCode = undefined

  await currentCall.run(output, start)
  return { code: Number(process.exitCode ?? 0), ...output }
}

/** Delivers a signal only to the listeners that are added from now on. */
function signalSender(): (signal: NodeJS.Signals) => void {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
  const earlier = new Set(signals.flatMap((signal) => process.listeners(signal)))
  return (signal) => {
    const listeners = process.listeners(signal).filter((listener) => !earlier.has(listener))
    if (listeners.length === 0)
      throw new Error(`${signal} would end the process; use cli() instead`)
    for (const listener of listeners) queueMicrotask(() => listener(signal))
  }
}

function setEnvironment(variables: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name]
  Object.assign(process.env, variables)
}
