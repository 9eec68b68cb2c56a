/**
 * Measures the baseline RTT: this machine's round trip with the system calls of the fast transport and no protocol. It
 * uses two processes of its own.
 */
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { z } from 'zod'
import {
  type MemberProcess,
  type OutputLine,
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
const readyLine = z.object({ isReady: z.literal(true) })
const resultLine = z.object({ rttNs: z.array(z.number()), lost: z.number().int() })
const refusalLine = z.object({ reason: z.string() })

/** The two processes, warmed up and waiting. They have exited when it has been disposed of. */
export type BareRttPair = AsyncDisposable & { measure(): Promise<MeasuredBareRtt> }

/** Rejects with a `UserError` if the baseline RTT cannot be measured, or if `signal` is aborted. */
export async function measureBareRtt(plan: BareRttPlan): Promise<MeasuredBareRtt> {
  await using pair = await startBareRtt(plan)
  return await pair.measure()
}

/** Rejects like `measureBareRtt`, and so does `measure`. */
export async function startBareRtt({
  gapMs,
  count,
  realtime,
  ends: [proberEnd, echoEnd] = [ON_LOOPBACK, ON_LOOPBACK],
  signal,
}: BareRttPlan): Promise<BareRttPair> {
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
    return { child, lines: child.lines()[Symbol.asyncIterator]() }
  }
  const rethrow = (error: unknown): never => {
    throw signal.aborted
      ? interrupted('interrupted before the baseline RTT was measured', error)
      : error
  }
  try {
    signal.throwIfAborted()
    const echo = await start(echoEnd, 'echo')
    const { port } = await readResult(echo, 'echo', portLine, signal)
    const echoDied = echo.child.exited.then((exit) =>
      Promise.reject(exitError(echo.child, 'echo', exit)),
    )
    // The echo process also exits when it is stopped at the end, and by then nothing awaits this promise.
    echoDied.catch(() => {})
    const target = `${echoEnd.host}:${port}`
    const prober = await start(proberEnd, 'probe', target, String(gapMs), String(count))
    const answer = <T>(schema: z.ZodType<T>) =>
      Promise.race([readResult(prober, 'prober', schema, signal), echoDied])
    await answer(readyLine)
    const processes = stack.move()
    return {
      async measure() {
        prober.child.write('\n')
        const { rttNs, lost } = await answer(resultLine).catch(rethrow)
        return { rttS: Float64Array.from(rttNs, (ns) => ns / 1e9), lost }
      },
      [Symbol.asyncDispose]: () => processes.disposeAsync(),
    }
  } catch (error) {
    return rethrow(error)
  }
}

/** The entry point is in this folder and has this file's extension: `.ts` in the source, `.js` when built. */
function entryPath(): string {
  return fileURLToPath(new URL(`./bare-rtt-process${extname(import.meta.url)}`, import.meta.url))
}

/** Reads the next line that one of the two processes prints. */
async function readResult<T>(
  { child, lines }: { child: MemberProcess; lines: AsyncIterator<OutputLine> },
  name: string,
  schema: z.ZodType<T>,
  signal: AbortSignal,
): Promise<T> {
  using _abort = onAbort(signal, () => child.signal('SIGKILL'))
  const line = await lines.next()
  if (line.done) throw exitError(child, name, await child.exited)
  const output: unknown = JSON.parse(line.value.text)
  const refusal = refusalLine.safeParse(output)
  if (!refusal.success) return schema.parse(output)
  const wayOut = process.platform === 'linux' ? '' : ` ${linuxAdvice(process.platform)}`
  throw new UserError(`the baseline RTT cannot be measured here: ${refusal.data.reason}`, {
    suggestion: `It requires Linux 5.11 or later on x64 or arm64, and the koffi package with its native binary.${wayOut}`,
  })
}

function exitError(child: MemberProcess, name: string, { code, signal }: Exit): UserError {
  const how = signal === undefined ? `exit code ${code}` : `killed by ${signal}`
  const [lastLine = ''] = child.stderrTail.trim().split('\n').slice(-1)
  const output = lastLine === '' ? '' : `: ${lastLine}`
  return new UserError(`the baseline RTT ${name} process exited unexpectedly (${how}${output})`)
}
