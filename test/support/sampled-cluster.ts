/** Records a V8 CPU profile of real agent code: a cluster on virtual time, and the codec on its messages. */
import { Session } from 'node:inspector/promises'
import { clusterKeys } from '../../agent/wire/cluster-keys.ts'
import { decodeMessage, encodeMessage } from '../../agent/wire/codec.ts'
import { VirtualCluster } from './virtual-cluster.ts'

export async function sampledCluster(): Promise<string> {
  const session = new Session()
  session.connect()
  try {
    await session.post('Profiler.enable')
    await session.post('Profiler.setSamplingInterval', { interval: 100 })
    await session.post('Profiler.start')
    work()
    const { profile } = await session.post('Profiler.stop')
    return JSON.stringify(profile)
  } finally {
    session.disconnect()
  }
}

function work(): void {
  const cluster = new VirtualCluster({ seed: 1 })
  cluster.startMany(30)
  cluster.run(200_000)
  const into = new Uint8Array(65_536)
  const key = clusterKeys('sampled').datagrams
  for (let round = 0; round < 2; round += 1) {
    for (const { from, message } of cluster.sent) {
      decodeMessage(into.subarray(0, encodeMessage(message, key, into, from)), from, key)
    }
  }
}
