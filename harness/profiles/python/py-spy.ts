/**
 * py-spy as a profiler for Python. It reads the interpreter's stacks from outside, so unlike perf it names Python's
 * functions before 3.12 too. Time in native code and the kernel goes to the Python function that called it.
 */

import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { formatDuration } from '../../../analysis/formatting/format.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import { parsePySpyStacks } from '../../../analysis/profiles/readers/py-spy-stacks.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import type { Target } from '../../capture/target/target.ts'
import type { Machine } from '../../machine/doctor/doctor-check.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { refuse } from '../../machine/option.ts'
import { executableOf, readText } from '../../machine/process-info.ts'
import { remedyIfLacking } from '../../machine/rights/this-process.ts'
import { attachCommand } from '../../machine/tools/attached-command.ts'
import { type Attachment, unavailable } from '../../machine/tools/tool.ts'
import { onlyOnce } from '../../machine/wait.ts'
import type { Backend, Profiled, ProfilerOptions } from '../backend.ts'
import { runtimeOf } from '../process-runtime.ts'
import { CpuMeter } from '../sampling-plan.ts'

export const INSTALL = 'pip install py-spy'
/** Without `--nonblocking`, every sample would stop the member, and delay its acks. */
const RECORD_ARGS = ['record', '--format', 'raw', '--threads', '--full-filenames', '--nonblocking']
/**
 * Before Python 3.11, py-spy knows a thread only by its address, and cannot ask the kernel whether it runs. It would sample
 * sleeping threads too, so it is limited to the one that holds the interpreter's lock.
 */
const THREAD_BY_ADDRESS = /^Thread 0x/m
const GIL_ONLY: Finding = {
  code: 'gil-only',
  message: 'before Python 3.11, py-spy misses I/O and other work without the GIL',
  advice: 'Use a later Python, or --backend perf.',
}
/**
 * Each replayed ping wakes a thread, and py-spy would sample its wait for a CPU. On a busy machine, that gave a receive loop
 * 74 % of the samples. It had 8 % of those with the lock, and 13 % of perf's.
 */
const GIL_ONLY_IN_REPLAY: Finding = {
  code: 'gil-only',
  message: 'with replayed pings, py-spy leaves out I/O and other work without the GIL',
  advice: 'Use Python 3.12 or later, or --backend perf.',
}
const RELIABLE_HZ_MAX = 1000
const SHELL = /^(?:ba|da|z)?sh$/
const SIGINT_BIT = 0b10
/** Sampled time and CPU time may differ by this factor, or by any factor while both are too short to compare. */
const MISMATCH = { factor: 2, secondsMin: 0.05 }

export const pySpy: Backend = {
  name: 'py-spy',
  attaches: true,
  supportsOffCpu: false,
  launch: () => ({}),
  members: membersOf,
  // With more samplers than cores, members would wait for a CPU, and py-spy would sample that wait.
  membersMax: Math.max(4, Math.min(16, availableParallelism())),

  async availability(machine) {
    const version = /^py-spy (\S+)/m.exec(
      (await machine.run('py-spy', ['--version']))?.text ?? '',
    )?.[1]
    return version === undefined
      ? unavailable('py-spy is not installed', INSTALL)
      : { ok: true, version }
  },

  requireAttachable(pid) {
    if (runtimeOf(pid) === 'python') return
    refuse(`py-spy profiles Python only, and process ${pid} is not Python`, 'Omit --backend.')
  },

  async watch(target, options) {
    const pids = membersOf(target).flat()
    await using resources = new AsyncDisposableStack()
    const folder = resources.use(await temporaryFolder()).path
    const fileOf = (pid: number): string => join(folder, `${pid}.txt`)
    const isOld = THREAD_BY_ADDRESS.test((await dump(target.pid, thisMachine()))?.text ?? '')
    const hasReplay = target.traffic?.hasReplay === true
    const isGilOnly = isOld || hasReplay
    const attaching = pids.map(async (pid) =>
      resources.use(await attach(pid, fileOf(pid), { ...options, isGilOnly })),
    )
    // If one fails, the others must be in `resources` before those are released.
    await Promise.allSettled(attaching)
    const attachments = await Promise.all(attaching)
    const startedMs = performance.now()
    const meter = new CpuMeter(pids)
    const cleanup = resources.move()
    return {
      stop: onlyOnce(async (): Promise<Profiled> => {
        const durationS = (performance.now() - startedMs) / 1000
        const { usedS } = meter
        const problems = (await Promise.all(attachments.map((one) => one.stop()))).flat()
        const stacks = pids.map((pid) => readText(fileOf(pid))).join('\n')
        const profile = parsePySpyStacks(stacks, options.frequencyHz, durationS)
        // The weights of an on-CPU profile are CPU time, so waiting for a CPU must not add to their total.
        const excess = usedS > 0 ? Math.max(1, totalS(profile) / usedS) : 1
        const samplesPerCpuS = options.frequencyHz * excess
        const lost = problems.map(
          (message): Finding => ({ code: 'samples-lost', message, advice: null }),
        )
        const limits = hasReplay
          ? [GIL_ONLY_IN_REPLAY]
          : [...(isOld ? [GIL_ONLY] : []), ...timingWarnings(profile, usedS)]
        return {
          profiles: [parsePySpyStacks(stacks, samplesPerCpuS, durationS)],
          raw: [],
          warnings: [...lost, ...limits],
        }
      }),
      [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
    }
  },
}

/** Why py-spy cannot read this process, such as a missing permission or a Python that is too new. Undefined if it can. */
export async function whyUnreadable(pid: number, machine: Machine): Promise<string | undefined> {
  const output = await dump(pid, machine)
  return output?.code === 0
    ? undefined
    : output?.text.trim().split('\n')[0] || 'it could not attach'
}

/** py-spy samples every thread that is ready to run, including one that waits for a CPU. `usedS` is 0 if it is unknown. */
export function timingWarnings(profile: Profile, usedS: number): Finding[] {
  const sampledS = totalS(profile)
  const limitS = Math.max(MISMATCH.secondsMin, MISMATCH.factor * Math.min(sampledS, usedS))
  const cause = sampledS > usedS ? 'includes waiting for a CPU' : 'misses some of their work'
  return when(
    usedS > 0 && Math.max(sampledS, usedS) > limitS,
    'capture-incomplete',
    `py-spy sampled ${formatDuration(sampledS)}, but the processes used ${formatDuration(usedS)} of CPU time, so the profile ${cause}`,
    'Profile on an idle machine with spare cores, or use --backend perf, which also sees native threads.',
  )
}

function dump(pid: number, machine: Machine): ReturnType<Machine['run']> {
  return machine.run('py-spy', ['dump', '--nonblocking', '--pid', String(pid)])
}

function totalS({ threads }: Profile): number {
  return threads.flatMap(({ tree }) => tree.self).reduce((sum, seconds) => sum + seconds, 0)
}

/** Whether py-spy would leave out a process of the member, other than a shell, or fall behind the requested rate. */
export function fallsShort(pids: readonly number[], frequencyHz = 0): boolean {
  const isLeftOut = (pid: number): boolean =>
    runtimeOf(pid) !== 'python' && !SHELL.test(executableOf(pid) ?? 'sh')
  return frequencyHz > RELIABLE_HZ_MAX || pids.some(isLeftOut)
}

function membersOf(target: Target): number[][] {
  return target.memberPids().map((pids) => pids.filter((pid) => runtimeOf(pid) === 'python'))
}

async function attach(
  pid: number,
  capturePath: string,
  { frequencyHz, signal, isGilOnly }: ProfilerOptions & { readonly isGilOnly: boolean },
): Promise<Attachment> {
  const command = {
    file: 'py-spy',
    args: [
      ...RECORD_ARGS,
      ...(isGilOnly ? ['--gil'] : []),
      '--rate',
      String(frequencyHz),
      '--pid',
      String(pid),
      '--output',
      capturePath,
    ],
    install: INSTALL,
    isWatching: handlesInterrupt,
    suggestion: (await remedyIfLacking('attachOthers')) ?? 'Use --backend perf.',
  }
  return await attachCommand(command, { pids: [pid], capturePath, signal })
}

/** py-spy begins to handle Ctrl-C once it has attached. A shell that starts it, such as pyenv's, does so from the start. */
export function handlesInterrupt(pid: number): boolean {
  const status = readText(`/proc/${pid}/status`)
  const [, lastDigit = '0'] = /^SigCgt:\s*\w*(\w)$/m.exec(status) ?? []
  const hasThreads = !/^Threads:\s*1$/m.test(status)
  return hasThreads && (Number.parseInt(lastDigit, 16) & SIGINT_BIT) !== 0
}
