/**
 * Measures the bare round trip: the round trip of this machine with the system calls of the fast transport and
 * no protocol, between two processes of their own, which are gone when it returns.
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

/** Where one of the two processes runs, and its address there. */
export type BareRttEnd = { readonly host: string; readonly run: StartProgram }

export type BareRttPlan = {
  /** Between one round trip and the next. */
  readonly gapMs: number
  readonly count: number
  /** Both ends with SCHED_FIFO. */
  readonly realtime?: boolean | undefined
  /** Who asks and who answers; both on this machine's loopback when left out. */
  readonly ends?: readonly [BareRttEnd, BareRttEnd] | undefined
  readonly signal: AbortSignal
}

const ON_LOOPBACK: BareRttEnd = { host: '127.0.0.1', run: startHere }
const END_MS = 1000

export type MeasuredBareRtt = {
  readonly rttS: Float64Array
  /** Round trips that were not answered within a second. */
  readonly lost: number
}

const listening = z.object({ port: z.number() })
const measured = z.object({ rttNs: z.array(z.number()), lost: z.number().int() })
const unmeasurable = z.object({ reason: z.string() })

/** Rejects with a `UserError` where the bare round trip cannot be measured, and when `signal` is aborted. */
export async function measureBareRtt({
  gapMs,
  count,
  realtime,
  ends: [asking, answering] = [ON_LOOPBACK, ON_LOOPBACK],
  signal,
}: BareRttPlan): Promise<MeasuredBareRtt> {
  const priority = realtime === true ? 'realtime' : 'ordinary'
  await using stack = new AsyncDisposableStack()
  const start = async ({ host, run }: BareRttEnd, role: string, ...rest: readonly string[]) => {
    const end = await run(
      { file: process.execPath, args: [entry(), role, priority, host, ...rest] },
      {},
    )
    stack.defer(async () => {
      end.signal('SIGTERM')
      await endWithin(end, END_MS)
    })
    return end
  }
  try {
    signal.throwIfAborted()
    const echo = await start(answering, 'echo')
    const { port } = await lineOf(echo, 'echo', listening, signal)
    const echoDied = echo.exited.then((exit) => Promise.reject(deathOf(echo, 'echo', exit)))
    // It also ends when it is told to, and then nobody listens any more.
    echoDied.catch(() => {})
    const target = `${answering.host}:${port}`
    const prober = await start(asking, 'probe', target, String(gapMs), String(count))
    const probed = lineOf(prober, 'prober', measured, signal)
    const { rttNs, lost } = await Promise.race([probed, echoDied])
    return { rttS: Float64Array.from(rttNs, (ns) => ns / 1e9), lost }
  } catch (error) {
    if (!signal.aborted) throw error
    throw interrupted('interrupted before the baseline RTT was measured', error)
  }
}

/** It stands beside this file, in whichever form this file is running. */
function entry(): string {
  return fileURLToPath(new URL(`./bare-rtt-process${extname(import.meta.url)}`, import.meta.url))
}

/** The one line that an end of the bare round trip says. */
async function lineOf<T>(
  end: MemberProcess,
  name: string,
  schema: z.ZodType<T>,
  signal: AbortSignal,
): Promise<T> {
  const kill = () => void end.signal('SIGKILL')
  signal.addEventListener('abort', kill)
  if (signal.aborted) kill()
  try {
    for await (const { text } of end.lines()) return answerIn(text, schema)
  } finally {
    signal.removeEventListener('abort', kill)
  }
  throw deathOf(end, name, await end.exited)
}

function deathOf(end: MemberProcess, name: string, { code, signal }: Exit): UserError {
  const how = signal === undefined ? `exit code ${code}` : `killed by ${signal}`
  const [words = ''] = end.stderrTail.trim().split('\n').slice(-1)
  const said = words === '' ? '' : `: ${words}`
  return new UserError(`the baseline RTT ${name} process exited unexpectedly (${how}${said})`)
}

function answerIn<T>(line: string, schema: z.ZodType<T>): T {
  const said: unknown = JSON.parse(line)
  const refusal = unmeasurable.safeParse(said)
  if (!refusal.success) return schema.parse(said)
  throw new UserError(`the baseline RTT cannot be measured here: ${refusal.data.reason}`, {
    suggestion:
      'It requires Linux 5.11 or later on x64 or arm64, and the koffi package with its native binary.',
  })
}
