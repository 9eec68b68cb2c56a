/** The memory of `watch` while members are replaced at new addresses: `node test/benchmarks/watch-memory.ts`. */
import { ObservationStore } from '../../analysis/explain/observation-store.ts'
import { formatBytes } from '../../analysis/formatting/format.ts'
import { collectGarbage } from '../../harness/machine/collect-garbage.ts'
import { OBSERVATIONS_MAX, openCapture } from '../../harness/watch/watch-packets.ts'
import { WatchedSource } from '../../harness/watch/watched-source.ts'
import type { Watcher } from '../../harness/watch/watcher.ts'
import { pcap } from '../support/captures.ts'
import { alive, failure, probe, udp } from '../support/gossip-traffic.ts'

const [ADDRESSES, REPORT_EVERY] = [400_000, 40_000]

const store = new ObservationStore({ capacity: OBSERVATIONS_MAX })
const watchers: Watcher[] = [{ onObservation: (observation) => store.add(observation) }]
const capture = openCapture(7946, [], watchers)
watchers.push(new WatchedSource(capture, 7946, store))
const header = pcap([])
capture.push(header)
for (let member = 3; member <= ADDRESSES; member++) {
  const life = [
    udp(member, member, 1, alive(member, 1)),
    ...probe(member + 0.1, member, 1, 1),
    ...probe(member + 0.2, 1, member, member),
    udp(member + 0.3, 1, 2, failure('dead', member, 1, 1)),
  ]
  capture.push(pcap(life).subarray(header.length))
  if (member % REPORT_EVERY !== 0) continue
  collectGarbage()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  console.log(`${member} addresses: ${formatBytes(heapUsed + arrayBuffers)} in use`)
}
