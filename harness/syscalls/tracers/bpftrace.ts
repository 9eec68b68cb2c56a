/**
 * bpftrace as a tracer: records when each system call began and ended, and the datagrams that it carried. The kernel
 * takes the timestamps without stopping the process, so they are close to those of an untraced process.
 */

import { runCommand } from '../../machine/command.ts'
import { installCommand } from '../../machine/doctor/tools.ts'
import { readText } from '../../machine/process-info.ts'
import { isUnconfinedRoot } from '../../machine/rights/restrictions.ts'
import type { AttachedCommand } from '../../machine/tools/attached-command.ts'
import {
  isAtLeast,
  namespaceProblem,
  tracepointsMissing,
  versionIn,
} from '../../machine/tools/requirements.ts'
import { type Tool, unavailable } from '../../machine/tools/tool.ts'
import { bpftraceProgram, CAPTURE_MARK, trimDatagram } from './bpftrace-program.ts'
import { attachMasked } from './masked-capture.ts'
import { openDescriptors } from './open-descriptors.ts'
import { needsPrivileges } from './privileges.ts'
import { namesOfCalls } from './syscall-names.ts'

const INSTALL = 'sudo apt-get install bpftrace'
/** The first version whose programs can read CLOCK_MONOTONIC. Older ones read CLOCK_BOOTTIME. */
const MONOTONIC_SINCE = '0.19'
/** How long bpftrace may take to print the calls that remain in its maps. */
const PRINTING_MS_MAX = 20_000
/** The capacity of a map, under the option's old and new name. Calls beyond it are counted but not recorded. */
const MAP_CAPACITY = { BPFTRACE_MAP_KEYS_MAX: '65536', BPFTRACE_MAX_MAP_KEYS: '65536' }
export const bpftrace: Tool = {
  name: 'bpftrace',
  captureName: 'bpftrace.txt',

  async availability(machine) {
    const output = await machine.run('bpftrace', ['--version'])
    if (output === undefined)
      return unavailable('bpftrace is not installed', installCommand(machine, 'bpftrace'))
    if (!isUnconfinedRoot(machine)) return needsPrivileges('bpftrace', machine)
    if (machine.read('/sys/kernel/btf/vmlinux') === undefined) {
      const advice = 'bpftrace needs a kernel built with CONFIG_DEBUG_INFO_BTF.'
      return unavailable('there is no /sys/kernel/btf/vmlinux', advice)
    }
    const problem = tracepointsMissing(machine) ?? (await namespaceProblem(machine, output.text))
    return problem ?? { ok: true, version: versionIn(output.text) ?? '0' }
  },

  async attach(options) {
    const { pids, calls } = options
    const { stdout } = await runCommand('bpftrace', ['--version'], { install: INSTALL })
    const program = bpftraceProgram({
      pids,
      names: namesOfCalls(),
      wanted: calls,
      descriptors: await openDescriptors(pids),
      clock: isAtLeast(versionIn(stdout) ?? '0', MONOTONIC_SINCE) ? 'monotonic' : 'boot',
    })
    const commandFor = (rawPath: string): AttachedCommand => ({
      file: 'bpftrace',
      args: ['-B', 'line', '-o', rawPath, '-e', program],
      environment: MAP_CAPACITY,
      install: INSTALL,
      // bpftrace prints nothing before all of its probes are attached.
      isWatching: () => readText(rawPath).includes(CAPTURE_MARK),
      suggestion: 'Run swimbench doctor to check its requirements.',
      detachMs: PRINTING_MS_MAX,
    })
    return await attachMasked(commandFor, trimDatagram, options)
  },
}
