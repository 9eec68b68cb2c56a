/** Starts the peers of an inspected agent, so that a capture shows the protocol at work. */
import { availableParallelism } from 'node:os'
import { OwnAgent, type StartAgent } from './own-agent.ts'

/** Agents that start at the same time compete for CPU and could miss their start-up deadline. */
const BATCH_SIZE = Math.min(8, 2 * availableParallelism())

/** Resolves when all peers have joined the first one. Disposing of the result stops them. */
export async function startPeers(
  addresses: readonly string[],
  options: Omit<StartAgent, 'join'>,
): Promise<AsyncDisposable> {
  const peers: OwnAgent[] = []
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(async () => {
    await Promise.all(peers.map((peer) => peer.stop()))
  })
  for (let from = 0; from < addresses.length; from += BATCH_SIZE) {
    const starts = addresses.slice(from, from + BATCH_SIZE).map(async (address) => {
      const join = address === addresses[0] ? [] : addresses.slice(0, 1)
      peers.push(await OwnAgent.start(address, { ...options, join }))
    })
    for (const result of await Promise.allSettled(starts)) {
      if (result.status === 'rejected') throw result.reason
    }
  }
  return cleanup.move()
}
