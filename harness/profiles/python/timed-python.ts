/** Records the stacks of Python processes inside `options.periods` with py-spy, as a wall-clock profile each. */
import { closeSync, existsSync, openSync, readSync } from 'node:fs'
import { join } from 'node:path'
import {
  profileOfChanges,
  readStackChanges,
  type StackChange,
  sampledIntervalS,
  traceOriginNs,
} from '../../../analysis/profiles/readers/py-spy-trace.ts'
import { onClockOf } from '../../../analysis/profiles/round-trips/clock-offset.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { monotonicEpochNs } from '../../machine/now-ns.ts'
import { readText } from '../../machine/process-info.ts'
import { remedyIfLacking } from '../../machine/rights/this-process.ts'
import { attachCommand } from '../../machine/tools/attached-command.ts'
import type { Attachment } from '../../machine/tools/tool.ts'
import { onlyOnce } from '../../machine/wait.ts'
import type { Backend, Profiled } from '../backend.ts'
import { handlesInterrupt, INSTALL, pySpy } from './py-spy.ts'

/**
 * A sample costs CPU time even if the process is idle, so all processes share this rate. One that answers replayed pings in 100 µs
 * needs all of it: at a third, its functions have too few samples to be ranked.
 */
const RATE_HZ = 3000
const RECORD = 'py-spy record --format chrometrace --threads --idle --full-filenames --nonblocking'
/** Where a `pthread_t` keeps the kernel's thread id: in glibc on x86-64 and arm64. */
const TID_OFFSET = process.arch === 'arm64' ? 0xd0 : 0x2d0

type Recording = { readonly pid: number; readonly trace: string; readonly log: string }

export const timedPython: Pick<Backend, 'watch'> = {
  async watch(target, options) {
    const pids = pySpy.members?.(target).flat() ?? []
    if (pids.length === 0) throw new UserError('No member is a Python process')
    await using resources = new AsyncDisposableStack()
    const folder = resources.use(await temporaryFolder()).path
    const recordings = pids.map((pid) => ({
      pid,
      trace: join(folder, `${pid}.json`),
      log: join(folder, `${pid}.log`),
    }))
    const rateHz = Math.ceil(RATE_HZ / pids.length)
    const attachments: Attachment[] = []
    // One at a time, because waiting for a CPU between the log line and the start of the clock would shift all samples.
    for (const recording of recordings) {
      attachments.push(resources.use(await attach(recording, rateHz, options.signal)))
      // An unsuitable version is refused before the recording, and not after it.
      originS(recording)
    }
    const cleanup = resources.move()
    return {
      stop: onlyOnce(async (): Promise<Profiled> => {
        const [problem] = (await Promise.all(attachments.map((one) => one.stop()))).flat()
        if (problem !== undefined) throw new UserError(`py-spy lost samples: ${problem}`)
        const periods = options.periods?.() ?? []
        const profiles = recordings.map((recording) => {
          const changes = changesOf(recording)
          const intervalS = sampledIntervalS(readText(recording.log), changes) ?? 1 / rateHz
          return profileOfChanges(onClockOf(periods, changes), periods, intervalS)
        })
        return { profiles, raw: [], warnings: [] }
      }),
      [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
    }
  },
}

async function attach(
  { pid, trace, log }: Recording,
  rateHz: number,
  signal: AbortSignal,
): Promise<Attachment> {
  // The log goes to a file, because the reader of a pipe would wake up and take py-spy's CPU.
  const script = `exec ${RECORD} --rate ${rateHz} --pid ${pid} --output "$1" >"$2" 2>&1`
  const suggestion =
    (await remedyIfLacking('attachOthers')) ?? 'Run `pip install --upgrade py-spy`.'
  const command = {
    file: 'sh',
    args: ['-c', script, 'sh', trace, log],
    environment: { RUST_LOG: 'py_spy::config=info', RUST_LOG_STYLE: 'never' },
    install: INSTALL,
    isWatching: handlesInterrupt,
    suggestion,
  }
  try {
    return await attachCommand(command, { pids: [pid], capturePath: trace, signal })
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    const reason = /^(?:Error|Permission|sh:).*/m.exec(readText(log))?.[0] ?? error.message
    throw new UserError(`py-spy could not attach: ${reason}`, { suggestion })
  }
}

/** On CLOCK_MONOTONIC. Throws if this version of py-spy does not log it. */
function originS({ log }: Recording): number {
  const originNs = traceOriginNs(readText(log))
  if (originNs !== undefined) return Number(originNs - monotonicEpochNs()) / 1e9
  throw new UserError('This version of py-spy does not say when it took its samples', {
    suggestion: 'Run `pip install --upgrade py-spy`.',
  })
}

function changesOf(recording: Recording): StackChange[] {
  const { pid, trace } = recording
  const changes = readStackChanges(readText(trace), originS(recording), (at) => tidAt(pid, at))
  if (changes?.length) return changes
  throw new UserError(`py-spy recorded no known thread of process ${pid}`)
}

/** Undefined if the thread has ended. This needs the same permission as py-spy. */
function tidAt(pid: number, address: number): number | undefined {
  const bytes = Buffer.alloc(4)
  try {
    using resources = new DisposableStack()
    const memory = resources.adopt(openSync(`/proc/${pid}/mem`, 'r'), closeSync)
    readSync(memory, bytes, { position: address + TID_OFFSET })
  } catch {
    return undefined
  }
  const tid = bytes.readInt32LE()
  return existsSync(`/proc/${pid}/task/${tid}`) ? tid : undefined
}
