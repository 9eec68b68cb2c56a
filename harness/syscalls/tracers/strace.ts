/**
 * strace as a tracer: records system calls with their arguments. It stops the traced thread twice per call, so it shows
 * what happened, but not how long that normally takes.
 *
 * strace is not pinned to a CPU. In interleaved trials, pinning it to the traced thread's CPU did not reduce the
 * variance, and was slower with node:dgram.
 * To check: start it through `taskset` below, then `swimbench overhead --arm strace` before and after.
 */

import { readFileSync } from 'node:fs'
import { straceMasker } from '../../machine/credentials.ts'
import { installCommand } from '../../machine/doctor/tools.ts'
import { createPrivate } from '../../machine/files/write.ts'
import { namesIn, unlessGone } from '../../machine/process-info.ts'
import { ptraceScope } from '../../machine/rights/restrictions.ts'
import { remedyIfLacking } from '../../machine/rights/this-process.ts'
import { attachCommand } from '../../machine/tools/attached-command.ts'
import type { CallFilter } from '../../machine/tools/call-filter.ts'
import { isAtLeast, versionIn } from '../../machine/tools/requirements.ts'
import {
  type Attachment,
  type AttachOptions,
  type Tool,
  unavailable,
} from '../../machine/tools/tool.ts'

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

  attach: (options) => attachStrace([...ARGS, ...filterArguments(options.calls)], options),
}

/** Counts all calls and their wall-clock time by name, and writes their table when it is stopped. */
export function attachStraceCounts(options: AttachOptions): Promise<Attachment> {
  return attachStrace(['-f', '-c', '-w'], options)
}

async function attachStrace(args: readonly string[], options: AttachOptions): Promise<Attachment> {
  const { pids, capturePath } = options
  const targets = pids.flatMap((pid) => ['-p', String(pid)])
  // The trace has the contents of datagrams and files, which may be secret.
  await createPrivate(capturePath)
  return await attachCommand(
    {
      file: 'strace',
      args: [...args, '-o', capturePath, ...targets],
      install: 'sudo apt-get install strace',
      maskLine: straceMasker(),
      isWatching: (tracer) => pids.every((pid) => isTraced(pid, tracer)),
      suggestion:
        (await remedyIfLacking('attachOthers')) ??
        "Detach any debugger first: a process can have only one tracer. Another user's process needs root.",
    },
    options,
  )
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
