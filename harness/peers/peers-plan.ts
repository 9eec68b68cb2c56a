/** What `startCluster` needs to start a cluster among scripted peers. */

import { portOf } from '../../analysis/readers/packets/address.ts'
import { DEFAULT_CLUSTER_NAME } from '../cluster/processes/cluster-options.ts'
import type { ClusterSpec, PeersPlan, RealMembers } from '../cluster/start-cluster.ts'
import { DepartedHosts } from './departed-hosts.ts'
import { joinPeers } from './join-peers.ts'
import { candidateKeys } from './member-keys.ts'
import { peerFormatOf, refusePeersWith } from './peer-options.ts'
import { PeersProcess } from './peers-process.ts'
import { ScriptedPeers } from './scripted-peers.ts'

/** Undefined without a `count`. Paced peers act only in response to the member's packets. */
export function peersPlan(count: number | undefined, isPaced?: boolean): PeersPlan | undefined {
  if (count === undefined) return undefined
  return {
    refuseImpossible: refuseImpossiblePeers,
    async start(spec, members, resources) {
      const peers = await startPeers({ count, isPaced }, spec, members, resources)
      return { peers, join: (cluster, forming) => joinPeers(cluster, peers, forming) }
    },
  }
}

function refuseImpossiblePeers({ hosts, lastAddress, program }: ClusterSpec): void {
  if (hosts !== undefined) refusePeersWith('--hosts')
  if (lastAddress !== undefined) refusePeersWith('a fixed address')
  peerFormatOf(program)
}

/** Starts the scripted peers, with the port and the key of the members. */
async function startPeers(
  { count, isPaced }: { readonly count: number; readonly isPaced: boolean | undefined },
  spec: ClusterSpec,
  members: RealMembers,
  resources: AsyncDisposableStack,
): Promise<ScriptedPeers> {
  const { program, protocol, seed, name: clusterName = DEFAULT_CLUSTER_NAME } = spec
  const { network, addresses, keyFile } = members
  const shared = { clusterName, protocol, seed }
  const keys = await candidateKeys(program, {
    ...shared,
    addresses,
    keyFile,
    features: spec.features,
    join: [],
    spans: false,
    transport: 'auto',
  })
  const setup = {
    ...shared,
    format: peerFormatOf(program),
    count,
    port: portOf(addresses[0] ?? ''),
    keys,
    isPaced,
  }
  return new ScriptedPeers(
    resources.use(await PeersProcess.start(await network.addPeersHost(), setup)),
    setup,
    new DepartedHosts(network),
    program.adapted?.adapter.poll?.intervalMs,
  )
}
