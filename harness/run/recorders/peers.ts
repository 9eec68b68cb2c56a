/** Records what the members spend among scripted peers, from rest to rest. */
import { peerWarnings, withoutScriptedTimings } from '../../../analysis/metrics/capacity/peers.ts'
import { ProbeTableBuilder } from '../../../analysis/records/probe-table-builder.ts'
import type { StartedCluster } from '../../cluster/start-cluster.ts'
import { publishFromPeers } from '../../peers/peer-updates.ts'
import { PeerLog } from '../record/peer-log.ts'
import { awaitRest, settle } from '../rest-to-rest.ts'
import type { Run } from '../run-state.ts'
import type { NetworkRecorder } from './network.ts'
import type { Recorder } from './recorder.ts'

export function peersRecorder(run: Run, network: NetworkRecorder): Recorder {
  const { warmupMs, untilRest, updates: load, seed } = run.plan.options
  let log: PeerLog | undefined
  return {
    attach(members) {
      const { peers } = members.cluster
      log = peers && run.resources.use(new PeerLog(members as StartedCluster, peers))
      if (members.formation?.kind === 'broken') return
      run.dependOn(peers?.failed, 'peers-failed')
      run.resources.defer(() => void run.warnings.push(...(peers?.misconduct() ?? [])))
    },
    async warmUp({ cluster, cluster: { peers } }) {
      if (!peers || !log || warmupMs === 0) return
      await settle({ cluster, peers, log, phases: run.phases, signal: run.stop })
    },
    async begin({ cluster: { peers } }) {
      await log?.begin()
      if (peers && load) void publishFromPeers(peers, load, seed, run.scenarioEnded.signal)
    },
    async extend({ cluster, cluster: { peers } }, signal) {
      if (peers && log && untilRest)
        await awaitRest({ cluster, peers, log, phases: run.phases, signal })
    },
    end: () => log?.end(),
    soFar: () => (log ? { peers: { ...log.recorded(false), samples: [] } } : {}),
    part() {
      const peers = log?.recorded(!network.usage()?.uncounted)
      return peers ? { peers: { ...peers, ...(load && { load }) } } : {}
    },
    revise: withoutScriptedTimings,
    findings: peerWarnings,
    tables: () => ({ probes: new ProbeTableBuilder().build() }),
  }
}
