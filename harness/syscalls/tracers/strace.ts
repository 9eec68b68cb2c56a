/**
 * strace as a tracer: records system calls with their arguments. It stops the traced thread twice per call, so it shows
 * what happened, but not how long that normally takes.
 *
 * strace is not pinned to a CPU. In interleaved trials, pinning it to the traced thread's CPU did not reduce the
 * variance, and was slower with node:dgram.
 * To check: start it through `taskset` below, then `swimbench overhead --arm strace` before and after.
 */

import { readFileSync } from 'node:fs'
import { installCommand } from '../../machine/doctor/tools.ts'
import { namesIn, unlessGone } from '../../machine/process-info.ts'
import { ptraceScope } from '../../machine/rights/restrictions.ts'
import { remedyIfLacking } from '../../machine/rights/this-process.ts'
import { type AttachedCommand, attachCommand } from '../../machine/tools/attached-command.ts'
import type { CallFilter } from '../../machine/tools/call-filter.ts'
import { isAtLeast, versionIn } from '../../machine/tools/requirements.ts'
import {
  type Attachment,
  type AttachOptions,
  type Tool,
  unavailable,
} from '../../machine/tools/tool.ts'
import { attachMasked } from './masked-capture.ts'
import { straceMasker } from './strace-masker.ts'

/** The first version that has all options below. */
const VERSION_MIN = '5.10'

const ARGS = [
  // All threads and children, also those that are started later.
  '-f',
  // When each call began, in seconds of CLOCK_REALTIME, and how long it took.
  '--absolute-timestamps=unix,ns',
  '--syscall-times=ns',
  // Prints binary datagrams in full, in hexadecimal. Addresses stay readable.
  '-x',
  ...['-s', '1500'],
  // Names the socket behind each descriptor, which distinguishes agents that share a process.
  ...['-e', 'decode-fds=path,socket'],
]

export const strace: Tool = {
  name: 'strace',
  captureName: 'strace.txt',

  async availability(machine) {
    const output = await machine.run('strace', ['--version'])
    if (output === undefined)
      return unavailable('strace is not installed', installCommand(machine, 'strace'))
    const version = versionIn(output.text) ?? '0'
    if (!isAtLeast(version, VERSION_MIN)) {
      const reason = `strace ${version} is older than ${VERSION_MIN}`
      return unavailable(reason, 'Install a newer version.')
    }
    // Below Yama's level 3, it depends on the process whether strace may attach, so only a trial tells.
    if (ptraceScope(machine) >= 3) {
      const reason = 'strace has no permission to attach: kernel.yama.ptrace_scope is 3'
      return unavailable(reason, 'Level 3 cannot be lowered without a reboot.')
    }
    return { ok: true, version }
  },

  async attach(options) {
    const args = [...ARGS, ...filterArguments(options.calls)]
    return await attachMasked(await straceCommand(args, options), straceMasker(), options)
  },
}

/** Counts all calls and their wall-clock time by name, and writes their table when it is stopped. */
export async function attachStraceCounts(options: AttachOptions): Promise<Attachment> {
  const commandFor = await straceCommand(['-f', '-c', '-w'], options)
  return await attachCommand(commandFor(options.capturePath), options)
}

async function straceCommand(
  args: readonly string[],
  { pids }: AttachOptions,
): Promise<(outputPath: string) => AttachedCommand> {
  const targets = pids.flatMap((pid) => ['-p', String(pid)])
  const suggestion =
    (await remedyIfLacking('attachOthers')) ??
    "Detach any debugger first: a process can have only one tracer. Another user's process needs root."
  return (outputPath) => ({
    file: 'strace',
    args: [...args, '-o', outputPath, ...targets],
    install: 'sudo apt-get install strace',
    isWatching: (tracer) => pids.every((pid) => isTraced(pid, tracer)),
    suggestion,
  })
}

/**
 * The `?` allows names that this architecture or this strace does not know. A filter saves strace the decoding and
 * writing, but the process still stops at every call: strace can avoid that only for processes that it starts itself.
 */
function filterArguments(calls: CallFilter): string[] {
  return calls === undefined
    ? []
    : ['-e', `trace=${[...calls].map((name) => `?${name}`).join(',')}`]
}

/** Whether `tracer` traces every thread of the process. Threads that have ended do not matter. */
function isTraced(pid: number, tracer: number): boolean {
  const tracerLine = new RegExp(`^TracerPid:\\s+${tracer}$`, 'm')
  const tasks = `/proc/${pid}/task`
  return namesIn(tasks).every((tid) =>
    unlessGone(true, () => tracerLine.test(readFileSync(`${tasks}/${tid}/status`, 'utf8'))),
  )
}
