/**
 * The life cycle of the protocol thread: finds a working transport, warms up, and runs the agents until the last one
 * has stopped.
 */
import type { MessagePort } from 'node:worker_threads'
import { BindError } from '../transport/transport.ts'
import { AgentGroup } from './agent-group.ts'
import { type ChosenDriver, chooseDriver } from './choose-driver.ts'
import { measureOffsetMs, monotonicClock } from './clock.ts'
import { collectBetweenProbes, ownHeap } from './collector.ts'
import { type GcPause, observeGarbageCollection } from './pauses.ts'
import { StallReports } from './stall-reports.ts'
import type { FromProtocolThread, ThreadOptions, ToProtocolThread } from './thread-messages.ts'
import { suspendCompiling } from './tiering.ts'
import { warmUp } from './warm-up.ts'

/**
 * Runs in the calling thread and talks to the telemetry thread through `port`. `mainThread` is the id of that
 * thread, whose priority is lowered; undefined when both are the same.
 */
export async function runProtocol(
  options: ThreadOptions,
  port: MessagePort,
  mainThread: number | undefined,
): Promise<void> {
  const post = (message: FromProtocolThread): void => port.postMessage(message)
  const chosen = await chooseDriver(
    options.transport,
    monotonicClock(),
    options.config.datagramBytesMax,
    { backgroundThread: mainThread, isRealtime: options.isRealtime },
  )
  if (!chosen.ok) {
    post({ kind: 'failed', ...failureOf(options, chosen) })
    return
  }
  const { driver, transport, fallback } = chosen
  let stopCollecting: (() => void) | undefined
  let resumeCompiling: (() => void) | undefined
  try {
    const taken = new Int32Array(options.taken)
    const pauses: GcPause[] = []
    const stalls = chosen.stalls && new StallReports(chosen.stalls)
    const offsetMs = measureOffsetMs()
    let warmSinceMs = Number.POSITIVE_INFINITY
    // Before the warm-up: the first entry changes a hidden class that messages share, and V8 then discards their code.
    observeGarbageCollection((pause, startTimeMs, wasRequested) => {
      pauses.push(pause)
      stalls?.collected(startTimeMs + offsetMs, pause[1])
      // Only a busy agent allocates faster than `collectBetweenProbes` checks.
      if (!wasRequested && startTimeMs + offsetMs > warmSinceMs) resumeCompiling?.()
    })
    const heap = ownHeap()
    // Loading the code has made a full collection due. It takes several milliseconds, and discards compiled code.
    heap.collect('major')
    const warmsUp = transport === 'ffi' && !options.isCold
    if (warmsUp) await warmUp(options, driver)
    if (warmsUp && options.compiler === 'in-thread') resumeCompiling = suspendCompiling(driver)
    stopCollecting = collectBetweenProbes(heap, driver, Math.random)
    warmSinceMs = driver.clock.nowMs()
    const group = await AgentGroup.open(options, {
      driver,
      taken: () => Atomics.load(taken, 0),
      gc: () => pauses.splice(0),
      stalls: (isStopping) => stalls?.take(isStopping),
      post,
    })
    pauses.length = 0
    stalls?.clear()
    const { addresses } = group
    post({ kind: 'ready', atMs: driver.clock.nowMs(), transport, fallback, addresses })
    port.on('message', (command: ToProtocolThread) => group.execute(command))
    group.start()
    await group.ended
    port.close()
  } catch (error) {
    if (!(error instanceof BindError)) throw error
    post({ kind: 'failed', code: error.code, message: error.message })
  } finally {
    stopCollecting?.()
    resumeCompiling?.()
  }
}

function failureOf(
  { isRealtime }: ThreadOptions,
  { reason, isRefused = false }: ChosenDriver & { ok: false },
): { readonly code: string; readonly message: string } {
  if (isRefused) return { code: 'realtime-refused', message: `no real-time priority (${reason})` }
  const advice = isRealtime
    ? '--realtime requires the fast transport'
    : 'with --transport auto the agent uses node:dgram instead'
  const message = `the fast transport does not work here (${reason}); ${advice}`
  return { code: 'transport-unavailable', message }
}
