/**
 * perf as a profiler: the JavaScript, the native code and the kernel of any process in one stack, on the
 * CPU and off it. JavaScript functions only have names if the process was started to write them down, as
 * our own agents are.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Warning } from '../../../../analysis/records/run-record.ts'
import { thisMachine } from '../../../machine/doctor/examine.ts'
import { UserError } from '../../../machine/errors.ts'
import {
  attachPerfRecord,
  perfAvailability,
  perfSeesKernel,
  perfSeesSwitches,
  perfTracingMissing,
} from '../../../machine/tools/perf.ts'
import { type Attachment, requireAvailable } from '../../../machine/tools/tool.ts'
import type { Target } from '../../target/target.ts'
import type { Backend, Profiled, ProfilerOptions, RawData } from '../backend.ts'
import { isNode } from '../node-executable.ts'
import { sourceLocator } from '../source-maps.ts'
import { cutStacksWarning } from './cut-stacks.ts'
import { readPerfData } from './read-samples.ts'

const CAPTURE = 'perf.data'
/** V8 writes down where each function lies in memory, also those that it interprets. */
const NAMES_OPTIONS = ['--perf-basic-prof', '--interpreted-frames-native-stack'] as const

export const perf: Backend = {
  name: 'perf',
  attaches: true,
  seesOffCpu: true,
  launch: (folder) => ({
    // Without these two V8 writes a log for every thread into the current folder.
    nodeOptions: [...NAMES_OPTIONS, '--no-logfile-per-isolate', `--logfile=${logIn(folder)}`],
    leftovers: (pid) => [mapOf(pid), logIn(folder)],
  }),
  availability: perfAvailability,

  async watch(target, options) {
    const { frequencyHz, isOffCpu, signal, folder } = options
    const missing = isOffCpu ? await perfTracingMissing(thisMachine()) : undefined
    if (missing !== undefined) requireAvailable(missing)
    if (isOffCpu && !perfSeesSwitches(thisMachine())) {
      throw new UserError('perf cannot access the context switch tracepoint', {
        suggestion:
          'Run as root. If tracefs is not mounted: mount -t tracefs tracefs /sys/kernel/tracing',
      })
    }
    const capturePath = `${folder}/${CAPTURE}`
    const attachment = await attachPerfRecord({
      pids: [target.pid],
      capturePath,
      frequencyHz,
      isOffCpu,
      signal,
    })
    let profiled: Promise<Profiled> | undefined
    return {
      get ended() {
        return attachment.ended
      },
      stop() {
        profiled ??= stop(attachment, target, capturePath, options)
        return profiled
      },
      async [Symbol.asyncDispose]() {
        await attachment.stop()
      },
    }
  },
}

function logIn(folder: string): string {
  return join(folder, 'v8.log')
}

async function stop(
  attachment: Attachment,
  target: Target,
  capturePath: string,
  { frequencyHz }: ProfilerOptions,
): Promise<Profiled> {
  const problems = await attachment.stop()
  const warnings: Warning[] = problems.map((message) => ({ code: 'perf', message, advice: null }))
  const map = readMap(target.pid)
  const profiles = existsSync(capturePath)
    ? await readPerfData(capturePath, { title: '', frequencyHz, locate: sourceLocator() })
    : []
  const raw: RawData[] = map === undefined ? [] : [{ name: `perf-${target.pid}.map`, content: map }]
  if (map === undefined && isNode(target.pid)) {
    warnings.push({
      code: 'javascript-unnamed',
      message: 'JavaScript function names are missing because the process did not write a perf map',
      advice: `Start it with NODE_OPTIONS="${NAMES_OPTIONS.join(' ')}", or use --backend inspector.`,
    })
  }
  if (!perfSeesKernel(thisMachine())) {
    warnings.push({
      code: 'kernel-unseen',
      message: 'the profile excludes kernel code',
      advice: 'Run as root, or: sudo sysctl kernel.perf_event_paranoid=1',
    })
  }
  const cut = cutStacksWarning(profiles)
  if (cut !== undefined) warnings.push(cut)
  return { profiles, raw, warnings }
}

function mapOf(pid: number): string {
  return `/tmp/perf-${pid}.map`
}

function readMap(pid: number): string | undefined {
  try {
    return readFileSync(mapOf(pid), 'utf8')
  } catch {
    return undefined
  }
}
