/**
 * perf as a tracer: records when each system call began and ended. The kernel writes events into a buffer that perf
 * drains periodically. They are converted to text only after the capture, because perf would otherwise wake for every
 * call. The capture shows neither the addresses nor the bytes of datagrams.
 * To check: `swimbench trace-syscalls :9000 --tool perf`, during a run, shows the current cost of tracing.
 */

import { dirname, join } from 'node:path'
import { printable } from '../../../analysis/formatting/printable.ts'
import { Capture } from '../../machine/files/capture.ts'
import { attachCommand } from '../../machine/tools/attached-command.ts'
import type { CallFilter } from '../../machine/tools/call-filter.ts'
import {
  INSTALL_PERF,
  isRecording,
  perfAvailability,
  perfTracingMissing,
  startPerfScript,
} from '../../machine/tools/perf.ts'
import { tracepointsMissing } from '../../machine/tools/requirements.ts'
import type { Tool } from '../../machine/tools/tool.ts'
import { type OpenDescriptor, openDescriptors } from './open-descriptors.ts'
import { PerfTraceLines } from './perf-trace-lines.ts'
import { needsPrivileges } from './privileges.ts'
import { namesOfCalls } from './syscall-names.ts'

/** perf's own file, beside the capture. */
const DATA_NAME = 'perf.data'
/** The buffer size per CPU, in pages. Events are lost if it fills before perf drains it. */
const BUFFER_PAGES = 2048

export const perfTrace: Tool = {
  name: 'perf',
  captureName: 'perf-trace.txt',

  async availability(machine) {
    const available = await perfAvailability(machine)
    if (!available.ok) return available
    if (!machine.isRoot) return needsPrivileges('perf', machine)
    return (await perfTracingMissing(machine)) ?? tracepointsMissing(machine) ?? available
  },

  async attach(options) {
    const { pids, calls, capturePath } = options
    const dataPath = join(dirname(capturePath), DATA_NAME)
    const descriptors = await openDescriptors(pids)
    return attachCommand(
      {
        file: 'perf',
        args: [
          ...['record', '--no-buildid', '--no-buildid-cache', '-R', '-c', '1'],
          ...['-m', String(BUFFER_PAGES), '-k', 'CLOCK_MONOTONIC'],
          ...['sys_enter', 'sys_exit'].flatMap((event) => [
            ...['-e', `raw_syscalls:${event}`],
            ...filterArguments(calls),
          ]),
          ...['-p', pids.join(','), '-o', dataPath],
        ],
        install: INSTALL_PERF,
        isWatching: isRecording,
        convert: () => convert(dataPath, capturePath, descriptors),
        suggestion: 'perf needs tracefs: mount -t tracefs nodev /sys/kernel/tracing',
      },
      options,
    )
  },
}

/** The arguments for an in-kernel filter by system call number. */
function filterArguments(calls: CallFilter): string[] {
  if (calls === undefined) return []
  const numbers = [...namesOfCalls()].flatMap(([number, name]) => (calls.has(name) ? [number] : []))
  return ['--filter', numbers.map((number) => `id==${number}`).join('||')]
}

async function convert(
  dataPath: string,
  capturePath: string,
  descriptors: readonly OpenDescriptor[],
): Promise<readonly string[]> {
  await using capture = new Capture(capturePath)
  await capture.append('# swimbench perf-trace 1 clock=monotonic')
  for (const { pid, fd, what } of descriptors) {
    await capture.append(`# fd ${pid} ${fd} ${printable(what)}`)
  }
  const fieldArgs = ['--fields', 'comm,tid,time,event,trace', '--ns']
  await using script = await startPerfScript(dataPath, fieldArgs)
  const calls = new PerfTraceLines(namesOfCalls())
  script.stdout.setEncoding('utf8')
  for await (const text of script.stdout as AsyncIterable<string>) {
    await capture.write(calls.push(text))
  }
  await capture.write(calls.end())
  const { code } = await script.exited
  if (code === 0) return []
  return [`perf script could not read all of ${dataPath}: ${(await script.lastWords()).trim()}`]
}
