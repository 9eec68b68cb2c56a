/**
 * Measures the baseline RTT: this machine's round trip with the system calls of the fast transport and no protocol. It
 * uses two processes of its own, which have exited when it returns.
 */
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { z } from 'zod'
import {
  type MemberProcess,
  type StartProgram,
  startHere,
} from '../../cluster/members/member-process.ts'
import { type Exit, endWithin } from '../../machine/command.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { linuxAdvice } from '../../machine/platform.ts'
import { onAbort } from '../../machine/wait.ts'

/** Where one of the two processes runs, and its address there. */
export type BareRttEnd = { readonly host: string; readonly run: StartProgram }

export type BareRttPlan = {
  /** The pause between two round trips. */
  readonly gapMs: number
  readonly count: number
  /** Runs both processes with SCHED_FIFO. */
  readonly realtime?: boolean | undefined
  /** The prober and the echo process. By default both use this machine's loopback interface. */
  readonly ends?: readonly [BareRttEnd, BareRttEnd] | undefined
  readonly signal: AbortSignal
}

const ON_LOOPBACK: BareRttEnd = { host: '127.0.0.1', run: startHere }
const EXIT_MS_MAX = 1000

export type MeasuredBareRtt = {
  readonly rttS: Float64Array
  /** Round trips that were not answered within a second. */
  readonly lost: number
}

const portLine = z.object({ port: z.number() })
const resultLine = z.object({ rttNs: z.array(z.number()), lost: z.number().int() })
const refusalLine = z.object({ reason: z.string() })

/** Rejects with a `UserError` if the baseline RTT cannot be measured, or if `signal` is aborted. */
export async function measureBareRtt({
  gapMs,
  count,
  realtime,
  ends: [proberEnd, echoEnd] = [ON_LOOPBACK, ON_LOOPBACK],
  signal,
}: BareRttPlan): Promise<MeasuredBareRtt> {
  const priority = realtime === true ? 'realtime' : 'ordinary'
  await using stack = new AsyncDisposableStack()
  const start = async ({ host, run }: BareRttEnd, role: string, ...args: readonly string[]) => {
    const child = await run(
      { file: process.execPath, args: [entryPath(), role, priority, host, ...args] },
      {},
    )
    stack.defer(async () => {
      child.signal('SIGTERM')
      await endWithin(child, EXIT_MS_MAX)
    })
    return child
  }
  try {
    signal.throwIfAborted()
    const echo = await start(echoEnd, 'echo')
    const { port } = await readResult(echo, 'echo', portLine, signal)
    const echoDied = echo.exited.then((exit) => Promise.reject(exitError(echo, 'echo', exit)))
    // The echo process also exits when it is stopped at the end, and by then nothing awaits this promise.
    echoDied.catch(() => {})
    const target = `${echoEnd.host}:${port}`
    const prober = await start(proberEnd, 'probe', target, String(gapMs), String(count))
    const probed = readResult(prober, 'prober', resultLine, signal)
    const { rttNs, lost } = await Promise.race([probed, echoDied])
    return { rttS: Float64Array.from(rttNs, (ns) => ns / 1e9), lost }
  } catch (error) {
    if (!signal.aborted) throw error
    throw interrupted('interrupted before the baseline RTT was measured', error)
  }
}

/** The entry point is in this folder and has this file's extension: `.ts` in the source, `.js` when built. */
function entryPath(): string {
  return fileURLToPath(new URL(`./bare-rtt-process${extname(import.meta.url)}`, import.meta.url))
}

/** Reads the single line that one of the two processes prints. */
async function readResult<T>(
  child: MemberProcess,
  name: string,
  schema: z.ZodType<T>,
  signal: AbortSignal,
): Promise<T> {
  using _abort = onAbort(signal, () => child.signal('SIGKILL'))
  for await (const { text } of child.lines()) return parseAnswer(text, schema)
  throw exitError(child, name, await child.exited)
}

function exitError(child: MemberProcess, name: string, { code, signal }: Exit): UserError {
  const how = signal === undefined ? `exit code ${code}` : `killed by ${signal}`
  const [lastLine = ''] = child.stderrTail.trim().split('\n').slice(-1)
  const output = lastLine === '' ? '' : `: ${lastLine}`
  return new UserError(`the baseline RTT ${name} process exited unexpectedly (${how}${output})`)
}

function parseAnswer<T>(line: string, schema: z.ZodType<T>): T {
  const output: unknown = JSON.parse(line)
  const refusal = refusalLine.safeParse(output)
  if (!refusal.success) return schema.parse(output)
  const wayOut = process.platform === 'linux' ? '' : ` ${linuxAdvice(process.platform)}`
  throw new UserError(`the baseline RTT cannot be measured here: ${refusal.data.reason}`, {
    suggestion: `It requires Linux 5.11 or later on x64 or arm64, and the koffi package with its native binary.${wayOut}`,
  })
}
