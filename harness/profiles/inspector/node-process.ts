/**
 * Checks that a running process is Node and will open its inspector on SIGUSR1. That signal kills any process that
 * does not handle it, so /proc is checked first.
 */
import { UserError } from '../../machine/errors.ts'
import {
  executableOf,
  readCommandLine,
  readText,
  readVariable,
} from '../../machine/process-info.ts'
import { isNode } from '../process-runtime.ts'

export type NodeProcess = {
  /** The port of its inspector, according to its command line and NODE_OPTIONS. */
  readonly inspectorPort: number
  /** It handles SIGUSR1, so the signal opens its inspector and does not end it. Undefined without /proc. */
  readonly opensOnSignal: boolean | undefined
  /** It has an option that opens its inspector. */
  readonly opensAtStart: boolean
}

const DEFAULT_PORT = 9229
/** With this port, the system chooses a free one. */
export const ANY_PORT = 0
/** The options that only set the port also take it as the next argument. */
const PORT_OPTION =
  /(?:^| )--(?:inspect(?:[-_]brk|[-_]wait)?=|(?:inspect|debug)[-_]port[= ])(?:\S*:)?(\d+)(?= |$)/g
/** SIGUSR1 is the tenth signal. */
const SIGUSR1_BIT = 1n << 9n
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
  const handledSignals = BigInt(`0x${/^SigCgt:\s+([\da-f]+)/m.exec(status)?.[1] ?? '0'}`)
  const nodeOptions = readVariable(pid, 'NODE_OPTIONS')?.split(/\s+/) ?? []
  const options = [...nodeOptions, ...readCommandLine(pid)]
  const port = [...options.join(' ').matchAll(PORT_OPTION)].at(-1)?.[1]
  return {
    inspectorPort: port === undefined ? DEFAULT_PORT : Number(port),
    opensOnSignal: status === '' ? undefined : (handledSignals & SIGUSR1_BIT) !== 0n,
    opensAtStart: options.some((option) => /^--inspect(?:[-_]brk|[-_]wait)?(?:=|$)/.test(option)),
  }
}
