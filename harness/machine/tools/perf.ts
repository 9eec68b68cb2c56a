/**
 * perf as a profiler: it samples the stacks of any process, and can record every context switch. The kernel writes both
 * into a buffer that perf reads, so the process is not stopped.
 */

import { existsSync, readdirSync, readlinkSync } from 'node:fs'
import { cpus } from 'node:os'
import { resolve } from 'node:path'
import { type RunningCommand, startCommand } from '../command.ts'
import type { Machine } from '../doctor/doctor-check.ts'
import { isPerfRefused } from '../doctor/perf-access.ts'
import { installCommand } from '../doctor/tools.ts'
import { messageOf, UserError } from '../errors.ts'
import { readText, unlessGone } from '../process-info.ts'
import { hasCapability, paranoidLevel } from '../rights/restrictions.ts'
import { remedyIfLacking } from '../rights/this-process.ts'
import { attachCommand } from './attached-command.ts'
import { versionIn } from './requirements.ts'
import {
  type Attachment,
  type AttachOptions,
  type Availability,
  type Unavailable,
  unavailable,
} from './tool.ts'

export const INSTALL_PERF = 'sudo apt-get install linux-perf'
/** Prevents perf from downloading debug information. */
const OFFLINE = { DEBUGINFOD_URLS: '' }
const LOCKED_MEMORY = /mapping pages|mlock_kb|mmap_pages/

export async function perfAvailability(machine: Machine): Promise<Availability> {
  const output = await machine.run('perf', ['--version'])
  if (output === undefined || output.code !== 0) {
    const advice = installCommand(machine, 'linux-perf')
    return unavailable('perf is not installed, or does not match this kernel', advice)
  }
  if (await isPerfRefused(machine)) {
    const reason = `no permission to use perf (kernel.perf_event_paranoid is ${paranoidLevel(machine)})`
    const remedy = await remedyIfLacking('perfEvents', machine)
    return unavailable(reason, remedy ?? 'Lift the sandbox that forbids perf_event_open.')
  }
  return { ok: true, version: versionIn(output.text) ?? 'unknown' }
}

/** The reason if this build of perf cannot use tracepoints, and otherwise undefined. */
export async function perfTracingMissing(machine: Machine): Promise<Unavailable | undefined> {
  const buildOptions = await machine.run('perf', ['version', '--build-options'])
  if (!/libtraceevent: \[ OFF/.test(buildOptions?.text ?? '')) return undefined
  const advice = `Install your distribution's perf: ${installCommand(machine, 'linux-perf')}`
  return unavailable('this perf was built without tracepoints (libtraceevent)', advice)
}

export type PerfRecordOptions = AttachOptions & {
  readonly frequencyHz: number
  /** Whether to also record context switches, each with its stack. */
  readonly isOffCpu: boolean
  /** Without permission for the kernel, perf must be told to leave it out of both the samples and their stacks. */
  readonly seesKernel: boolean
  /** Set for code without frame pointers. If undefined, stacks are unwound by frame pointers. */
  readonly stackCopies?: StackCopies | undefined
  /** Takes times from CLOCK_MONOTONIC instead of perf's own clock. */
  readonly isMonotonic?: boolean
  /** Also records a stack whenever the instruction at one of these addresses runs. */
  readonly breakpoints?: readonly number[] | undefined
}

/** Each sample copies the top of the stack, which `perf script` unwinds with the binaries' .eh_frame. */
export type StackCopies = {
  readonly bytes: number
  readonly bufferKiB: number
  readonly isCompressed: boolean
}

/** The most that the kernel copies. Programs often keep a datagram buffer of many KiB on the stack. */
export const STACK_BYTES_MAX = 65_528
const STACK_BYTES_SMALL = 16_384
/** Limits on perf's buffer size. The buffer must hold a burst of samples until perf is scheduled to read them. */
const BUFFER_KIB = {
  perCpu: 64 * 1024,
  total: 512 * 1024,
  forLargeStacks: 8 * 1024,
  lent: 512,
  fallback: 128,
} as const
const PAGE_KIB_MAX = 64

/** The largest stack copies that the locked-memory limit allows. Undefined if this perf cannot unwind them. */
export async function perfStackCopies(
  machine: Machine,
  isOffCpu: boolean,
): Promise<StackCopies | undefined> {
  const buildOptions = (await machine.run('perf', ['version', '--build-options']))?.text ?? ''
  if (!/(?:libunwind|dwarf-unwind): \[ on/.test(buildOptions)) return undefined
  const cpuCount = Math.max(1, cpus().length)
  const lockableBytes = /^Max locked memory +(\d+)/m.exec(
    machine.read('/proc/self/limits') ?? '',
  )?.[1]
  const allowedKiB =
    mayExceedLockLimit(machine) || lockableBytes === undefined
      ? Number.POSITIVE_INFINITY
      : Number(lockableBytes) / 1024
  // Each buffer has a page more. With room for that, the buffers fit this process's own limit, even if another command has
  // taken the 516 KiB per CPU that the kernel lends each user beyond it.
  const perCpuKiB = Math.min(
    BUFFER_KIB.perCpu,
    BUFFER_KIB.total / cpuCount,
    allowedKiB / cpuCount - PAGE_KIB_MAX,
  )
  // The kernel needs a power of two.
  const bufferKiB = 2 ** Math.floor(Math.log2(Math.max(BUFFER_KIB.lent, perCpuKiB)))
  const isCompressed = /zstd: \[ on/.test(buildOptions)
  const isLarge = isCompressed && !isOffCpu && bufferKiB >= BUFFER_KIB.forLargeStacks
  return { bytes: isLarge ? STACK_BYTES_MAX : STACK_BYTES_SMALL, bufferKiB, isCompressed }
}

/** Root may, but not in a default container, which lacks CAP_IPC_LOCK. */
function mayExceedLockLimit(machine: Machine): boolean {
  return machine.isRoot && hasCapability(machine, 'IPC_LOCK') !== false
}

/** The kernel refuses a higher sampling frequency. */
export function perfFrequencyHzMax(machine: Machine): number {
  return (
    Number(machine.read('/proc/sys/kernel/perf_event_max_sample_rate')) || Number.POSITIVE_INFINITY
  )
}

function unwindingArguments(copies: StackCopies | undefined): string[] {
  if (copies === undefined) return ['--call-graph', 'fp']
  return ['--call-graph', `dwarf,${copies.bytes}`, ...(copies.isCompressed ? ['-z'] : [])]
}

/** Samples all threads of the processes, also those that start later. */
export async function attachPerfRecord(
  options: PerfRecordOptions,
  retries = 2,
): Promise<Attachment> {
  try {
    return await attachWithBuffer(options, options.stackCopies?.bufferKiB)
  } catch (error) {
    // A member's child or thread may live for only a moment. perf follows the later ones by itself.
    const pids = options.pids.filter((pid) => existsSync(`/proc/${pid}`))
    if (/No such process/.test(messageOf(error)) && pids.length > 0 && retries > 0)
      return await attachPerfRecord({ ...options, pids }, retries - 1)
    // Another command of this user holds the locked memory that the kernel lends.
    if (!(error instanceof UserError && LOCKED_MEMORY.test(error.message))) throw error
    return await attachWithBuffer(options, BUFFER_KIB.fallback)
  }
}

function attachWithBuffer(
  options: PerfRecordOptions,
  bufferKiB: number | undefined,
): Promise<Attachment> {
  const { pids, capturePath, frequencyHz, isOffCpu, breakpoints = [] } = options
  const switches = isOffCpu ? ['-e', 'sched:sched_switch', '--switch-events'] : []
  return attachCommand(
    {
      file: 'perf',
      args: [
        'record',
        // perf would otherwise look for build ids, and fill a cache in the home folder.
        ...['--no-buildid', '--no-buildid-cache'],
        // Its thread for BPF events takes up to a second to stop.
        '--no-bpf-event',
        ...(options.seesKernel ? [] : ['--all-user', '--user-callchains']),
        ...unwindingArguments(options.stackCopies),
        ...(bufferKiB === undefined ? [] : ['-m', `${bufferKiB}K`]),
        // cpu-clock instead of cycles: many virtual machines have no cycle counter (see `perf stat -e cycles true`),
        // and every cpu-clock sample represents the same duration.
        ...['-e', `cpu-clock/freq=${frequencyHz}/`, ...switches],
        ...breakpoints.flatMap((address) => ['-e', `mem:0x${address.toString(16)}:x`]),
        ...(options.isMonotonic ? ['--clockid', 'monotonic'] : []),
        ...['-p', pids.join(','), '-o', capturePath],
      ],
      environment: OFFLINE,
      install: INSTALL_PERF,
      isWatching: isRecording,
      detachMs: 15_000,
      suggestion: 'If the sampling rate was rejected, try --frequency 97.',
    },
    options,
  )
}

/** The fields that PerfScriptParser expects, with symbol names for addresses. */
const STACKS = ['--fields', 'comm,tid,time,event,period,ip,sym,dso,trace']

type TimeRange = { readonly fromS: number; readonly toS: number }

/** More would exceed the kernel's limit on the length of an argument. */
const TIME_RANGES_MAX = 3000

/** perf refuses ranges that overlap or touch. */
function timeArguments(times: readonly TimeRange[]): string[] {
  const ranges: [fromMs: number, toMs: number][] = []
  for (const { fromS, toS } of times.toSorted((one, other) => one.fromS - other.fromS)) {
    const [fromMs, toMs] = [Math.floor(fromS * 1000), Math.ceil(toS * 1000)]
    const last = ranges.at(-1)
    if (last !== undefined && fromMs <= last[1]) last[1] = Math.max(last[1], toMs)
    else ranges.push([fromMs, toMs])
  }
  if (ranges.length === 0 || ranges.length > TIME_RANGES_MAX) return []
  return ['--time', ranges.map((ends) => ends.map((ms) => (ms / 1000).toFixed(3)).join()).join(' ')]
}

/**
 * Starts `perf script`, which prints what `perf record` wrote. `fieldArgs` are the arguments that select its fields.
 * With `times`, it may skip the samples outside them, which saves unwinding their stacks. With `symbolFolder`, it looks
 * for each recorded file below that folder. With `layer`, it runs in that view, and so finds the view's files.
 */
export function startPerfScript(
  capturePath: string,
  fieldArgs: readonly string[] = STACKS,
  times: readonly TimeRange[] = [],
  symbolFolder?: string,
  layer?: string,
): Promise<RunningCommand> {
  const args = [
    'script',
    // `--force`, because V8's map of compiled functions belongs to the profiled process's user, who may be different.
    ...['--force', '--input', resolve(capturePath)],
    ...fieldArgs,
    ...timeArguments(times),
    ...(symbolFolder ? ['--symfs', symbolFolder, '--kallsyms', '/proc/kallsyms'] : []),
    ...['--no-inline', '--show-switch-events', '--show-lost-events'],
  ]
  return startCommand('perf', args, {
    bound: true,
    install: INSTALL_PERF,
    environment: OFFLINE,
    runsAs: 'root',
    ...(layer !== undefined && { cwd: layer }),
  })
}

/**
 * Whether `perf record` has started recording. It first opens its events, then scans all processes of the machine, which
 * takes tenths of a second. It enables the events just before it starts polling them.
 */
export function isRecording(pid: number): boolean {
  if (!hasEvents(pid)) return false
  const waitChannel = readText(`/proc/${pid}/wchan`)
  // wchan is 0 for a running process, and always 0 if this user may not read it. In that case, perf counts as recording
  // once it is sleeping.
  const isWaiting = () => / S /.test(readText(`/proc/${pid}/stat`))
  return waitChannel.includes('poll') || (waitChannel === '0' && isWaiting())
}

/** Whether perf has opened its events. `perf stat` counts from then on. */
export function hasEvents(pid: number): boolean {
  const folder = `/proc/${pid}/fd`
  const isEvent = (name: string) => readlinkSync(`${folder}/${name}`).includes('perf_event')
  // perf may have exited, or just closed the descriptor that is being read.
  return unlessGone(false, () => readdirSync(folder).some(isEvent))
}
