/** Sends commands to a HotSpot JVM through its attach socket, as jcmd does but without starting another JVM. */

import { existsSync, readlinkSync, statSync } from 'node:fs'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { findProgram, runCommand } from '../../machine/command.ts'
import { readProcess, readText } from '../../machine/process-info.ts'
import { withRootId } from '../../machine/sudo/sudo-user.ts'
import { onDisk, viewOf } from '../../machine/views/view.ts'
import { inTmpOf } from '../process-runtime.ts'

const TIMEOUT_MS = 20_000
const SIGQUIT_BIT = 1n << 2n

/** Options for the JVMs that swimbench starts. They affect only how well a profiler can see the JVM. */
export const JVM_OPTIONS = [
  '-XX:+IgnoreUnrecognizedVMOptions',
  '-XX:+StartAttachListener',
  '-XX:+EnableDynamicAgentLoading',
  '-XX:+PreserveFramePointer',
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:+DebugNonSafepoints',
]

/** Passes the options in JAVA_TOOL_OPTIONS, which every JVM reads, even if it is started by a script. */
export function jvmEnvironment(further: readonly string[] = []): Record<string, string> {
  const options = [...JVM_OPTIONS, ...further, process.env['JAVA_TOOL_OPTIONS'] ?? '']
  return { JAVA_TOOL_OPTIONS: options.join(' ').trim() }
}

/** For a running JVM. */
export function attachSocket(pid: number): string {
  return inTmpOf(pid, `.java_pid${pid}`)
}

/** The path at which the attach socket of a running JVM stays if that is killed. */
export function leftoverSocket(pid: number): string {
  return onDisk(`/tmp/.java_pid${pid}`, viewOf(pid))
}

/** Returns the JVM's answer. Throws if it cannot be reached or refuses. */
export async function askJvm(
  pid: number,
  command: string,
  args: readonly string[],
): Promise<string> {
  if (!existsSync(attachSocket(pid))) await openSocket(pid)
  const open = () => connect(attachSocket(pid))
  const socket = isOthers(pid) ? withRootId(open) : open()
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error('the JVM did not answer')))
  // Protocol version 1 always has three arguments.
  socket.write(`${['1', command, ...[...args, '', '', ''].slice(0, 3)].join('\0')}\0`)
  const [status, ...lines] = (await text(socket)).trim().split('\n')
  if (status !== '0') throw new Error(lines.join(' ') || 'the JVM closed the connection')
  return lines.join('\n')
}

/** A JVM accepts only its own user and root, whatever capabilities the caller has. */
function isOthers(pid: number): boolean {
  return readProcess(pid)?.uid !== process.getuid?.()
}

/** Opens the attach socket with jcmd. jcmd sends SIGQUIT, which would kill a JVM that does not handle it (-Xrs). */
async function openSocket(pid: number): Promise<void> {
  const handledSignals = /^SigCgt:\s+(\w+)/m.exec(readText(`/proc/${pid}/status`))?.[1] ?? '0'
  const bundledJcmd = join(dirname(readlinkSync(`/proc/${pid}/exe`)), 'jcmd')
  // The `jcmd` next to another user's JVM could be any program, so it is run only if root or this user owns it.
  const owner = statSync(bundledJcmd, { throwIfNoEntry: false })?.uid
  const isTrusted = owner === 0 || owner === process.getuid?.()
  const jcmd = findProgram('jcmd') ?? (isTrusted ? bundledJcmd : undefined)
  if ((BigInt(`0x${handledSignals}`) & SIGQUIT_BIT) === 0n)
    throw new Error('the JVM does not accept attach requests')
  if (jcmd === undefined) throw new Error('jcmd is not installed')
  const runsAs = isOthers(pid) ? 'root' : undefined
  await runCommand(jcmd, [String(pid), 'VM.version'], {
    timeoutMs: TIMEOUT_MS,
    bound: true,
    runsAs,
  })
}
