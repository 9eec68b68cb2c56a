/**
 * Runs a few hundred round trips before the agents start, in a private cluster on loopback, so that the first real
 * probe finds compiled code. None of it reaches the network, a counter or a report.
 *
 * V8 discards compiled code that meets a path or a type for the first time. So it first observes the rare paths, and only
 * then compiles those of a healthy cluster. Each round has fresh agents, because V8 also specializes code for the first
 * objects of a kind.
 * To check: put `return` first in `warmUp`, then `swimbench compare HEAD --probe-interval 1s`.
 */

import { randomUUID } from 'node:crypto'
import type { ProtocolConfig } from '../protocol/config.ts'
import { loadLibc } from '../transport/linux/libc.ts'
import { BindError } from '../transport/transport.ts'
import { AgentGroup, type GroupOptions } from './agent-group.ts'
import type { Driver } from './driver.ts'
import type { AgentBinding } from './thread-messages.ts'
import { setTiering } from './tiering.ts'

type Round = {
  readonly agents: number
  readonly settings: Partial<ProtocolConfig>
  /** How often the agents report their counters, and the round checks them. */
  readonly reportMs: number
  /** Counts instead of a duration end a round, so that a busy machine does not cut it short. */
  isOver(progress: { readonly cycles: number; readonly checks: number }): boolean
}

/** Ends a round whose agents hardly get to probe. */
const ROUND_MS_MAX = 800
const LOOPBACK: AgentBinding = { host: '127.0.0.1', port: 0, advertise: undefined }
/** Exercises joins, timeouts, gossip and state syncs. */
const MIXED: Round = {
  agents: 3,
  settings: { probeIntervalMs: 1, probeTimeoutMs: 0.15, gossipIntervalMs: 2, antiEntropyMs: 40 },
  reportMs: 5,
  isOver: ({ cycles }) => cycles >= 30,
}
/** The thread sleeps long enough to need a timer, as it will between probes. That is a separate code path. */
const ASLEEP: Round = {
  agents: 1,
  settings: { probeIntervalMs: 1000 },
  reportMs: 8,
  isOver: ({ checks }) => checks >= 3,
}
/**
 * The path of a healthy cluster. No probe may time out: that would slow the agents down and exercise other code. State
 * syncs are only scheduled, so that their timers wait behind those of the probes, as they will later.
 */
const STEADY: Round = {
  agents: 3,
  settings: {
    probeIntervalMs: 0.1,
    probeTimeoutMs: 1000,
    gossipIntervalMs: 0,
    antiEntropyMs: 3_600_000,
  },
  reportMs: 0.5,
  isOver: ({ cycles }) => cycles >= 250,
}
/** By this cycle of a steady round, the joins are over, whose code is not worth compiling. */
const COMPILE_FROM_CYCLE = 30
/** The second steady round compiles again what V8 discards when it meets fresh agents. */
const ROUNDS = [MIXED, ASLEEP, STEADY, STEADY]

export async function warmUp(options: GroupOptions, driver: Driver): Promise<void> {
  try {
    for (const round of ROUNDS) await runRound(options, driver, round)
  } catch (error) {
    // This machine has no 127.0.0.1, or no free port there: the agents start without a warm-up.
    if (!(error instanceof BindError)) throw error
  } finally {
    setTiering('usual')
  }
  // glibc would keep the compiler's working memory for the life of the process.
  const loaded = loadLibc()
  if (loaded.ok) loaded.libc.mallocTrim?.(0)
}

async function runRound(options: GroupOptions, driver: Driver, round: Round): Promise<void> {
  const { agents, settings, reportMs } = round
  const progress = { cycles: 0, checks: 0 }
  let isWaitingToCompile = round === STEADY
  let taken = 0
  setTiering('observing')
  const group = await AgentGroup.open(
    {
      ...options,
      agents: Array.from({ length: agents }, () => LOOPBACK),
      seeds: [],
      reportMs,
      cluster: `warm-up ${randomUUID()}`,
      config: {
        ...options.config,
        ...settings,
        leaveMs: 0,
        // At these intervals many probes time out, and each would open a connection.
        ...(options.config.tcpPing && { tcpPing: false }),
      },
    },
    {
      driver,
      taken: () => taken,
      gc: () => [],
      stalls: () => undefined,
      post: (message) => {
        if (message.kind !== 'batch') return
        taken = (taken + message.reports.length) | 0
        progress.cycles =
          message.totals?.reduce((sum, [, { counters }]) => sum + counters.probesSent, 0) ??
          progress.cycles
      },
    },
  )
  const endMs = driver.clock.nowMs() + ROUND_MS_MAX
  const alarm = driver.alarm(() => {
    progress.checks++
    if (round === MIXED)
      group.execute({ kind: 'set-metadata', agent: 0, metadata: `${progress.checks}` })
    if (isWaitingToCompile && progress.cycles >= COMPILE_FROM_CYCLE) {
      isWaitingToCompile = false
      setTiering('early')
    }
    const nowMs = driver.clock.nowMs()
    if (round.isOver(progress) || nowMs >= endMs) void group.close()
    else alarm.set(nowMs + reportMs)
  })
  alarm.set(driver.clock.nowMs() + reportMs)
  group.start()
  await group.ended
}
