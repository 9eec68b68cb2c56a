/**
 * The stage of a cluster with scripted peers. Its members are the peers, so every fault hits them and the measured
 * members survive it. A rollout has thousands of such faults, so they are counted instead of logged.
 */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import { FAULTS } from '../../../analysis/records/fault-kinds.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Cluster } from '../../cluster/members/cluster.ts'
import type { Peers } from '../../cluster/members/peers.ts'
import { refuse } from '../../machine/option.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'
import { packetFaults } from '../record/packet-faults.ts'
import type { Act } from './execute-scenario.ts'
import type { DrivenStage, End, Member } from './scenario.ts'

type Context = {
  readonly cluster: Pick<Cluster, 'until'>
  readonly protocol: ProtocolConfig
  readonly signal: AbortSignal
  readonly warn: (warning: Finding) => void
  readonly act: Act
}

/** Allowed for gossip and for a busy machine. */
const SPREAD = { probeIntervals: 10, slackMs: 10_000 }

export function amongPeers(stage: DrivenStage, peers: Peers, context: Context): DrivenStage {
  const { cluster, protocol, signal, act } = context
  const restart =
    (peer: Member): End =>
    () =>
      act(async () => void peers.join(peer))
  const silence = (silenced: readonly Member[]): End => {
    const resumes = silenced.map((peer) => peers.pause(peer))
    return () =>
      act(async () => {
        for (const resume of resumes) resume()
      })
  }
  const unsupported = (operation: string) => () => act(async () => refuseForPeers(operation))
  return {
    ...stage,
    get members() {
      return peers.running
    },
    crash: (peer) =>
      act(async () => {
        peers.stop('crash', peer)
        return restart(peer)
      }),
    leave: (peer) =>
      act(async () => {
        peers.stop('leave', peer)
        // Like a real leave, it lasts until it has been gossiped.
        await cluster.until(() => peers.isGone(peer), spreadMs(protocol), signal)
        return restart(peer)
      }),
    pause: (peer) => act(async () => silence([peer])),
    join: () => act(async () => peers.join()),
    move: unsupported('move'),
    replace: unsupported('replace'),
    misconfigure: unsupported('misconfigure'),
    disturb(conditions) {
      const lacking = packetFaults(conditions).find(
        ({ kind, amount }) => amount !== 0 && !FAULTS[kind].backends.includes('peers'),
      )
      if (lacking !== undefined) return unsupported(lacking.kind)()
      const isForAll = conditions.from === undefined && conditions.to === undefined
      return isForAll ? stage.disturb(conditions) : act(async () => silence(cutOffBy(conditions)))
    },
    agreed: (timeoutMs) => act(() => awaitAllKnown(peers, context, timeoutMs)),
    declaredDead: (peer) => act(() => awaitGone(peers, context, peer)),
    view: (member) => peers.viewOf(member),
    mark: (name) => stage.mark(name),
  }
}

/** The peers that a network fault takes out of the cluster. The real members stay on the larger side of a partition. */
function cutOffBy({
  from,
  to,
  cut,
  interfaceDown,
  protocol,
  largerThanBytes,
}: Conditions): Member[] {
  if (!(cut || interfaceDown) || protocol !== undefined || largerThanBytes !== undefined) {
    refuseForPeers('a network fault on single members, other than a complete cut,')
  }
  const sides = [from, to].flatMap((side) => (side === undefined ? [] : [[side].flat().sort()]))
  // Of two equal sides, both directions of a partition must choose the same.
  const [smaller = []] = sides.sort(
    (a, b) => a.length - b.length || String(a[0]).localeCompare(String(b[0])),
  )
  return smaller
}

export function refuseForPeers(what: string): never {
  return refuse(
    `${what} cannot be used with --peers: scripted peers only join, leave, crash, pause or are cut off`,
    'Use --nodes for a cluster of real members.',
  )
}

/** Gossip carries a limited number of changes a second, so the wait goes on for as long as the members make progress. */
async function awaitAllKnown(
  peers: Peers,
  context: Context,
  timeoutMs = Infinity,
): Promise<boolean> {
  const { cluster, protocol, signal, warn } = context
  let leftMs = timeoutMs
  for (let before = Infinity; peers.missing < before; leftMs -= spreadMs(protocol)) {
    before = peers.missing
    if (
      await cluster.until(() => peers.missing === 0, Math.min(leftMs, spreadMs(protocol)), signal)
    )
      return true
    if (signal.aborted || leftMs <= spreadMs(protocol)) return false
  }
  warn({
    code: 'peers-unknown',
    message: `a member never listed ${plural(peers.missing, 'running peer')} as alive`,
    advice:
      'It dropped or refused updates, so its costs are too low. Look in its output for a limit or an error.',
  })
  return false
}

async function awaitGone(peers: Peers, context: Context, peer: Member): Promise<boolean> {
  const { cluster, protocol, signal, warn } = context
  const waitMs = suspicionTimeoutMs(protocol, peers.count, 0) + spreadMs(protocol)
  if (await cluster.until(() => peers.isGone(peer), waitMs, signal)) return true
  const message = `a member still listed the peer ${peer} after ${Math.round(waitMs / 1000)} s`
  if (!signal.aborted)
    warn({ code: 'peers-unknown', message, advice: 'Check that it reports dead members.' })
  return false
}

function spreadMs({ probeIntervalMs }: ProtocolConfig): number {
  return SPREAD.probeIntervals * probeIntervalMs + SPREAD.slackMs
}
