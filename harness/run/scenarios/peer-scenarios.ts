/** What becomes of the built-in scenarios in a cluster with scripted peers. */
import { refuseForPeers } from './peer-stage.ts'
import { SCENARIOS } from './registry.ts'
import { churn } from './restarts.ts'
import type { DrivenStage, Scenario } from './scenario.ts'

/** Their faults make a member misbehave, which the script does not model. */
const UNSUPPORTED = [
  'starve',
  'crash-and-starve',
  'udp-blocked',
  'tcp-blocked',
  'mtu',
  'wrong-key',
  'duplicate-name',
  'wrong-address',
]
/** By default, a rollout would replace every peer in this time. A small cluster keeps the pace of ordinary churn. */
const ROLLOUT_MS = 200_000

/** The time between two departures of a single rollout, unless the user gives one. */
export function defaultEveryMs(peers: number): number {
  return Math.min(churn.options?.every.default ?? Infinity, ROLLOUT_MS / peers)
}

/** Returns the scenario to run among this many peers, or refuses it. */
export function forPeers(scenario: Scenario, peers: number): Scenario {
  const unsupported = UNSUPPORTED.find((name) => SCENARIOS[name] === scenario)
  if (unsupported !== undefined) refuseForPeers(`scenario ${unsupported}`)
  if (scenario !== churn || churn.options === undefined) return scenario
  const { every, awayFor } = churn.options
  const options = {
    awayFor,
    every: { ...every, default: defaultEveryMs(peers) },
  }
  return { ...churn, options, run: rollOut }
}

/**
 * The oldest peers leave and crash in turn, and a peer at a new address replaces each. The pace is even, so that all runs
 * of one length do the same work.
 */
const rollOut: Scenario<'every' | 'awayFor'>['run'] = async (stage, { every, awayFor }) => {
  const startMs = stage.nowMs()
  const departures = Math.max(1, Math.round((stage as DrivenStage).plannedMs() / every))
  const oldestFirst = [...stage.members]
  let lastJoin: Promise<unknown> | undefined
  for (let count = 0; count < departures; count++) {
    const earlyMs = startMs + count * every - stage.nowMs()
    if (earlyMs > 0) await stage.wait(earlyMs)
    // One peer must keep running, or nobody would gossip.
    const peer = oldestFirst.length > 1 ? oldestFirst.shift() : undefined
    if (peer === undefined) continue
    void (count % 2 === 0 ? stage.leave(peer) : stage.crash(peer))
    lastJoin = stage.wait(awayFor).then(async () => oldestFirst.push(await stage.join()))
  }
  await lastJoin
  await stage.agreed()
}
