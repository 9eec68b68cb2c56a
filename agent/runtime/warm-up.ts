/**
 * Runs the code of a round trip some thousand times before the agents start: agents of a private cluster probe
 * each other over loopback, so that the first real probe finds compiled code. None of it reaches the network,
 * a counter or a report.
 *
 * It takes several rounds with fresh agents. V8 throws the code away that it compiled for the first objects
 * of a kind when it sees the next ones, and an agent that probes once a second would not get it to compile
 * again.
 * To check: put `return` first in `warmUp`, then `swimbench compare HEAD --probe-interval 1s`.
 */

import { randomUUID } from 'node:crypto'
import type { ProtocolConfig } from '../protocol/config.ts'
import { loadLibc } from '../transport/linux/libc.ts'
import { BindError } from '../transport/transport.ts'
import { AgentGroup, type GroupOptions } from './agent-group.ts'
import type { Driver } from './driver.ts'
import type { AgentPlace } from './thread-messages.ts'

type Round = {
  readonly knobs: Partial<ProtocolConfig>
  /** How often to look whether there were enough round trips. */
  readonly lookMs: number
  /** A round ends after this long, with however many round trips there were. */
  readonly durationMsMax: number
}

/** Per round. */
const ROUND_TRIPS = 1000
const PLACE: AgentPlace = { host: '127.0.0.1', port: 0, advertise: undefined }
/** Slow enough that the thread sleeps between probes, as it will later: that takes code of its own. */
const SLOW: Round = {
  knobs: {
    probeIntervalMs: 20,
    probeTimeoutMs: 10,
    gossipIntervalMs: 0,
    antiEntropyMs: 0,
    leaveMs: 0,
  },
  lookMs: 100,
  durationMsMax: 100,
}
/** Quick, and with gossip and exchanges. */
const QUICK: Round = {
  knobs: {
    probeIntervalMs: 0.2,
    probeTimeoutMs: 0.15,
    gossipIntervalMs: 2,
    antiEntropyMs: 20,
    leaveMs: 0,
  },
  lookMs: 5,
  durationMsMax: 150,
}
const ROUNDS = [SLOW, QUICK, QUICK, QUICK, QUICK]

export async function warmUp(options: GroupOptions, driver: Driver): Promise<void> {
  try {
    for (const round of ROUNDS) await probeForAWhile(options, driver, round)
  } catch (error) {
    // This machine has no 127.0.0.1, or no free port there: the agents start without a warm-up.
    if (!(error instanceof BindError)) throw error
  }
  // glibc would keep the compiler's working memory for the life of the process.
  const loaded = loadLibc()
  if (loaded.ok) loaded.libc.mallocTrim?.(0)
}

async function probeForAWhile(
  options: GroupOptions,
  driver: Driver,
  { knobs, lookMs, durationMsMax }: Round,
): Promise<void> {
  let roundTrips = 0
  let taken = 0
  const group = await AgentGroup.open(
    {
      ...options,
      agents: [PLACE, PLACE, PLACE],
      seeds: [],
      cluster: `warm-up ${randomUUID()}`,
      // At these intervals many probes time out, and each would open a connection.
      config: { ...options.config, ...knobs, ...(options.config.tcpPing && { tcpPing: false }) },
    },
    {
      driver,
      taken: () => taken,
      gc: () => [],
      post: (message) => {
        if (message.kind !== 'batch') return
        taken = (taken + message.reports.length) | 0
        roundTrips = (message.totals ?? []).reduce(
          (sum, [, { counters }]) => sum + counters.probesAcked,
          0,
        )
      },
    },
  )
  const endMs = driver.clock.nowMs() + durationMsMax
  const alarm = driver.alarm(() => {
    group.obey({ kind: 'report' })
    group.obey({ kind: 'set-metadata', agent: 0, metadata: `${roundTrips}` })
    const nowMs = driver.clock.nowMs()
    if (roundTrips < ROUND_TRIPS && nowMs < endMs) alarm.set(nowMs + lookMs)
    else void group.close()
  })
  alarm.set(driver.clock.nowMs() + lookMs)
  group.start()
  await group.ended
}
