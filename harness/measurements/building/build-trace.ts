/** Records the paths that the processes of a build look at, with strace. Only calls that take a path or an address are stopped. */
import { isAbsolute, join } from 'node:path'
import { unescapedText } from '../../../analysis/syscalls/readers/strace/quoted.ts'
import { runCommand } from '../../machine/command.ts'
import { linesIn } from '../../machine/files/read.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { targetOf } from './observe-member.ts'

export type Accesses = {
  /** Absolute paths that were opened, executed or examined, whether they exist or not. A listed folder ends with a slash. */
  readonly read: Set<string>
  readonly written: Set<string>
  /** Names of programs that count although the trace may not show them. */
  readonly programs: Set<string>
  /** False once a step has run without a trace. */
  isTraced: boolean
  /** It has talked to a server, whose answer no trace can vouch for. */
  usesServer: boolean
}

const CALLS = '/^(connect|open|openat2?|execve|l?stat(64|x)?|(new)?fstatat(64)?|f?access(at2?)?)$'
/** `-DDD` detaches strace, so that the step ends with its command, and a server that it leaves running keeps its tracer. */
const FLAGS = ['-DDD', '-f', '--seccomp-bpf', '-qq', '-y', '-Y', '-e', 'signal=none', '-e', CALLS]
/** The groups are the folder of a relative path, the path, and the remaining arguments. */
const CALL = /^\d+<.*?> +\w+\((?:\w+(?:<(.*?)>)?, )?"((?:[^"\\]|\\.)+)"(.*)/
/** The groups are the name of the process, and the address with the result. */
const CONNECTION = /^\d+<(.*?)> +connect\(.*?\{sa_family=AF_(?:INET6?|UNIX), (.*)/
/** These fetch only what their lock files name, and the sides share those versions. */
const LOCKING_TOOL = /^(?:cargo|go|npm(?: .*)?)$/
/** Looking up a host or a user, and a server that is not there. */
const NO_ANSWER = /htons\((?:0|53)\)|nscd|systemd|dbus|\/sss\/|= -1 (?!EINPROGRESS)/
const REFUSAL_OF_TRACE = /\bptrace\b|no new privileges|\bsetuid\b|\bnewuidmap\b/i
const LEAK_SANITIZER = /(?:lib|clang_rt\.)[al]san\b/

/** The arguments with which strace runs a command, and writes its trace to `file`. */
export function tracingArgs(file: string, command: readonly string[]): string[] {
  return [...FLAGS, '-o', file, '--', ...command]
}

/** False if strace is missing or too old, or if it may not trace here. */
export async function canTrace(scratchFile: string): Promise<boolean> {
  const result = await runCommand('strace', tracingArgs(scratchFile, ['true'])).catch(() => {})
  const accesses = noAccesses()
  await takeTrace(scratchFile, accesses)
  return result?.exit.code === 0 && result.stderr === '' && accesses.read.size > 0
}

export function noAccesses(): Accesses {
  return {
    read: new Set(),
    written: new Set(),
    programs: new Set(),
    isTraced: true,
    usesServer: false,
  }
}

/** A traced program cannot gain privileges, nor be traced by another, as LeakSanitizer would. `log` is that of a failed build. */
export function mayBeHindered({ isTraced, read }: Accesses, log: string): boolean {
  return (
    isTraced && (REFUSAL_OF_TRACE.test(log) || [...read].some((path) => LEAK_SANITIZER.test(path)))
  )
}

/** Adds a trace to `accesses`, and removes its file. */
export async function takeTrace(file: string, accesses: Accesses): Promise<void> {
  try {
    for await (const line of linesIn(file)) {
      const [, client = '', server] = CONNECTION.exec(line) ?? []
      if (server && !LOCKING_TOOL.test(client) && !NO_ANSWER.test(server))
        accesses.usesServer = true
      const [, folder = '', name, rest = ''] = CALL.exec(line) ?? []
      if (name === undefined) continue
      const path = unescapedText(name.startsWith('/') ? name : `${folder || '.'}/${name}`)
      // Older calls do not show their working folder, which is nearly always in the checkout.
      if (!isAbsolute(path)) continue
      const plain = withoutSteps(path)
      if (/\bO_(?:WRONLY|RDWR|CREAT)\b/.test(rest)) accesses.written.add(plain)
      else accesses.read.add(/\bO_DIRECTORY\b/.test(rest) ? `${plain}/` : plain)
    }
  } catch {
    accesses.isTraced = false
  }
  await removeLeftovers([file])
}

/** After a link, `..` leads to the parent of the link's target, so only the file system can resolve it. */
function withoutSteps(path: string): string {
  const [, start, rest = ''] = /^(.*\/\.\.)(\/.*)?$/.exec(path) ?? []
  const whole = start === undefined ? join(path) : join(targetOf(start)[0] ?? start, rest)
  return whole.replace(/(?<=.)\/$/, '')
}
