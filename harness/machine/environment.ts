/**
 * Describes the environment of a run: machine, kernel, Node and tools. An unknown value is null, and every lookup has a
 * short timeout.
 */

import * as os from 'node:os'
import { implementation } from '../../agent/runtime/implementation.ts'
import type { Environment } from '../../analysis/records/environment.ts'
import { runCommand } from './command.ts'
import { readText } from './process-info.ts'

const TIMEOUT_MS = 15_000

/** The tools whose versions are stored in records. */
const TOOLS = ['strace', 'perf', 'bpftrace']

/** By PATH. Asking the programs again for each of many runs would cost as much as starting a member. */
const programAnswers = new Map<string, Promise<[Environment['tools'], string | null]>>()

export async function readEnvironment(): Promise<Environment> {
  const path = process.env['PATH'] ?? ''
  const answers =
    programAnswers.get(path) ??
    Promise.all([readToolVersions(), outputOf('systemd-detect-virt', [])])
  programAnswers.set(path, answers)
  const [tools, virtualization] = await answers
  return {
    ...readMachine(),
    memoryBytes: os.totalmem(),
    governor: readLine('/sys/devices/system/cpu/cpu0/cpufreq/scaling_governor'),
    clockSource: readLine('/sys/devices/system/clocksource/clocksource0/current_clocksource'),
    virtualization,
    loadAverage1m: os.loadavg()[0] ?? 0,
    v8: process.versions.v8,
    swimbench: implementation().version,
    tools: { ...tools },
  }
}

/** The part of the environment that identifies a machine. It starts no process. */
export function readMachine(): Pick<
  Environment,
  'host' | 'platform' | 'kernel' | 'arch' | 'cpuModel' | 'cores' | 'node'
> {
  return {
    host: os.hostname(),
    platform: os.platform(),
    kernel: os.release(),
    arch: os.arch(),
    cpuModel: os.cpus()[0]?.model.trim() ?? 'unknown',
    cores: os.availableParallelism(),
    node: process.versions.node,
  }
}

async function readToolVersions(): Promise<Record<string, string | null>> {
  const entries = TOOLS.map(async (tool) => {
    const output = await outputOf(tool, ['--version'])
    return [tool, output?.match(/\d+(\.\d+)+/)?.[0] ?? null] as const
  })
  return Object.fromEntries(await Promise.all(entries))
}

/** Runs a program and returns its output, or null if it is not installed, prints nothing or takes too long. */
async function outputOf(file: string, args: readonly string[]): Promise<string | null> {
  const result = await runCommand(file, args, { timeoutMs: TIMEOUT_MS }).catch(() => undefined)
  return result === undefined || result.cutShort ? null : result.stdout.trim() || null
}

function readLine(path: string): string | null {
  return readText(path).trim() || null
}
