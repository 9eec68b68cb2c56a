/**
 * Checks that a running process is Node and will open its inspector on SIGUSR1. That signal kills any process that
 * does not handle it, so /proc is checked first.
 */
import { constants } from 'node:os'
import { isAgentCommand } from '../../capture/target/probe-rate.ts'
import { UserError } from '../../machine/errors.ts'
import { HIDE_INSPECTOR_ID } from '../../machine/inspector-ids.ts'
import {
  executableOf,
  readCommandLine,
  readText,
  readVariable,
} from '../../machine/process-info.ts'
import { isNode } from '../process-runtime.ts'
import { listenedSignals } from './signal-listeners.ts'

export type NodeProcess = {
  /** The port of its inspector, according to its command line and NODE_OPTIONS. */
  readonly inspectorPort: number
  /** It handles SIGUSR1, so the signal opens its inspector and does not end it. Undefined without /proc. */
  readonly opensOnSignal: boolean | undefined
  /** It has an option that opens its inspector. */
  readonly opensAtStart: boolean
  /** Its inspector prints its id, and does not tell it over HTTP. */
  readonly hidesId: boolean
}

const DEFAULT_PORT = 9229
/** With this port, the system chooses a free one. */
export const ANY_PORT = 0
/** The options that only set the port also take it as the next argument. */
const PORT_OPTION =
  /(?:^| )--(?:inspect(?:[-_]brk|[-_]wait)?=|(?:inspect|debug)[-_]port[= ])(?:\S*:)?(\d+)(?= |$)/g
/**
 * The option that lets the system choose the inspector's port. With the spelling `--inspect-port=0`, `cluster.fork()` would
 * give its workers the ports 1, 2 and so on, which Node refuses. It does not recognize this alias, and passes it on unchanged.
 */
export const ON_ANY_PORT = '--debug_port=0'
const USE_PERF = 'Use --backend perf, which can profile any process.'

/** Throws a `UserError` for a process that the inspector backend must not touch. */
export function requireNode(pid: number): NodeProcess {
  const executable = executableOf(pid)
  if (executable === undefined) {
    throw new UserError(`process ${pid} has exited, or you lack permission to inspect it`, {
      suggestion: 'Run this as the same user or as root (sudo).',
    })
  }
  if (!isNode(pid)) {
    throw new UserError(`process ${pid} is not Node.js: it runs ${executable}`, {
      suggestion: USE_PERF,
    })
  }
  const status = readText(`/proc/${pid}/status`)
  if (/^State:\s+[Tt]/m.test(status)) {
    throw new UserError(`process ${pid} is stopped and cannot answer`, {
      suggestion: `Resume it first: kill -CONT ${pid}`,
    })
  }
  const nodeOptions = readVariable(pid, 'NODE_OPTIONS')?.split(/\s+/) ?? []
  const options = [...nodeOptions, ...readCommandLine(pid)]
  const port = [...options.join(' ').matchAll(PORT_OPTION)].at(-1)?.[1]
  return {
    inspectorPort: port === undefined ? DEFAULT_PORT : Number(port),
    opensOnSignal: status === '' ? undefined : catches(status, 'SIGUSR1'),
    opensAtStart: options.some((option) => /^--inspect(?:[-_]brk|[-_]wait)?(?:=|$)/.test(option)),
    hidesId: options.includes(HIDE_INSPECTOR_ID),
  }
}

/**
 * Whether SIGUSR1 would run the program's own code, which often exits. If its memory cannot be read, that is unknown. A listener for
 * SIGUSR2 then makes it likely: Node never catches that signal itself, and many programs that clean up on signals list both.
 */
export function ownSigusr1Listener(pid: number): 'found' | 'likely' | 'unknown' | undefined {
  const signals = listenedSignals(pid)
  if (signals !== undefined) return signals.has(constants.signals.SIGUSR1) ? 'found' : undefined
  if (isAgentCommand(readCommandLine(pid))) return undefined
  return catches(readText(`/proc/${pid}/status`), 'SIGUSR2') ? 'likely' : 'unknown'
}

function catches(status: string, signal: 'SIGUSR1' | 'SIGUSR2'): boolean {
  const caught = BigInt(`0x${/^SigCgt:\s+([\da-f]+)/m.exec(status)?.[1] ?? '0'}`)
  return ((caught >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n
}
