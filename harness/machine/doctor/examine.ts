/** Examines this machine for `swimbench doctor`: runs every check once. */

import { closeSync, openSync, readFileSync, readSync } from 'node:fs'
import { availableParallelism, freemem, loadavg, totalmem } from 'node:os'
import { runCommand } from '../command.ts'
import { ToolUnavailableError } from '../errors.ts'
import { findPackage } from '../npm-package.ts'
import { linuxAdvice } from '../platform.ts'
import { unlessGone } from '../process-info.ts'
import { examineAllowance } from '../rights/allowance.ts'
import { isInContainer } from '../rights/restrictions.ts'
import { isPrivileged } from '../sudo/sudo-user.ts'
import { type DoctorCheck, doctorCheck, type Machine } from './doctor-check.ts'
import { HOST_CHECKS, PORTABLE_HOST_CHECKS } from './host.ts'
import { KERNEL_CHECKS } from './kernel.ts'
import { kernelPermissions, permissionsCheck } from './permissions.ts'
import { PORTABLE_TOOL_CHECKS, TOOL_CHECKS } from './tools.ts'

const KERNEL_SETTING = /^(?:sudo cpupower|Boot with) /
const RUN_TIMEOUT_MS = 10_000
const READ_BYTES_MAX = 64 * 1024

const PORTABLE_CHECKS = [...PORTABLE_HOST_CHECKS, ...PORTABLE_TOOL_CHECKS, notLinux]
const LINUX_CHECKS = [...HOST_CHECKS, ...TOOL_CHECKS, ...KERNEL_CHECKS]

export async function examine(machine: Machine = thisMachine()): Promise<DoctorCheck[]> {
  const isLinux = machine.platform === 'linux'
  const [allowance, ...results] = await Promise.all([
    examineAllowance(machine),
    ...(isLinux ? LINUX_CHECKS : PORTABLE_CHECKS).map((check) => check(machine)),
  ])
  if (isLinux) results.push(...kernelPermissions(machine, allowance), permissionsCheck(allowance))
  // A container shares its host's kernel, and cannot change its settings.
  const isForHost = (advice: string | null): boolean =>
    isInContainer(machine) && KERNEL_SETTING.test(advice ?? '')
  return results.map((one) => {
    if (isForHost(one.advice)) return { ...one, advice: `On the container's host: ${one.advice}` }
    // A limit without advice of its own is a missing permission.
    const lacksAdvice = one.status !== 'ok' && one.advice === null
    return lacksAdvice ? { ...one, advice: allowance.missingToAttach?.remedy ?? null } : one
  })
}

function notLinux({ platform }: Machine): DoctorCheck {
  return doctorCheck(
    'platform',
    'warn',
    `${platform}: members share this machine's loopback, and only Node.js members can be profiled`,
    `Network faults, RTTs from packets, tracing, perf and --cost need Linux. ${linuxAdvice(platform)}`,
  )
}

/** Whether every required check has passed, so that a run is possible. */
export function canRun(results: readonly DoctorCheck[]): boolean {
  return results.every((one) => !one.required || one.status !== 'missing')
}

/** The machine that this process runs on. */
export function thisMachine(): Machine {
  const available = /^MemAvailable:\s+(\d+) kB/m.exec(read('/proc/meminfo') ?? '')?.[1]
  return {
    platform: process.platform,
    nodeVersion: process.version,
    cores: availableParallelism(),
    memoryBytes: totalmem(),
    memoryAvailableBytes: available === undefined ? freemem() : Number(available) * 1024,
    loadAverage1m: loadavg()[0] ?? 0,
    isRoot: isPrivileged(),
    read,
    mayOpen,
    packageVersion: (name) => findPackage(name)?.version,
    async run(program, args, cwd = '.') {
      try {
        const { exit, stdout, stderr } = await runCommand(program, args, {
          cwd,
          timeoutMs: RUN_TIMEOUT_MS,
        })
        return { code: exit.code ?? 1, text: stdout + stderr }
      } catch (error) {
        if (error instanceof ToolUnavailableError) return undefined
        throw error
      }
    },
  }
}

async function mayOpen(what: Parameters<Machine['mayOpen']>[0]): Promise<boolean | undefined> {
  // Without koffi's native binary, the module does not load.
  const trials = await import('../rights/trials.ts').catch(() => undefined)
  if (what === 'packetSocket') return trials?.opensPacketSocket()
  return trials?.opensPerfEvent(what === 'kernelEvents')
}

/**
 * Reads the beginning of a file. Some files in /sys are megabytes long, and those in /proc have no size.
 */
function read(path: string): string | undefined {
  return unlessGone(undefined, () => {
    if (path.startsWith('/proc')) return readFileSync(path, 'utf8').trimEnd()
    const descriptor = openSync(path, 'r')
    try {
      const buffer = Buffer.alloc(READ_BYTES_MAX)
      return buffer.toString('utf8', 0, readSync(descriptor, buffer)).trimEnd()
    } finally {
      closeSync(descriptor)
    }
  })
}
