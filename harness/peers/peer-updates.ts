/** `--updates` among scripted peers: they publish, at seeded Poisson times. Latencies would measure their script. */
import { seededRandom } from '../../agent/runtime/random.ts'
import type { Peers } from '../cluster/members/peers.ts'
import { Payloads } from '../cluster/workload/payloads.ts'
import type { UpdateLoad } from '../cluster/workload/update-options.ts'
import { waitFor } from '../machine/wait.ts'

/** Keeps these random numbers apart from those of the scenario and the members. */
const RANDOM_STREAM = 2 ** 30

/** Publishes until the signal is aborted. */
export async function publishFromPeers(
  peers: Peers,
  { rate, bytes }: UpdateLoad,
  seed: number,
  signal: AbortSignal,
): Promise<void> {
  const random = seededRandom(seed, RANDOM_STREAM)
  const payloads = new Payloads(bytes, seededRandom(seed, RANDOM_STREAM + 1))
  let dueMs = performance.now()
  for (let id = 0; ; id++) {
    dueMs -= (1000 * Math.log(1 - random())) / rate
    if (dueMs > performance.now()) await waitFor(dueMs - performance.now(), signal)
    if (signal.aborted) return
    peers.publish(payloads.make(id))
  }
}
