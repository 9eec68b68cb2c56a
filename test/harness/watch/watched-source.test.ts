import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ObservationStore } from '../../../analysis/explain/observation-store.ts'
import { openCapture } from '../../../harness/watch/watch-packets.ts'
import { WatchedSource } from '../../../harness/watch/watched-source.ts'
import type { Watcher } from '../../../harness/watch/watcher.ts'
import { pcap } from '../../support/captures.ts'
import { addressOf, failure, probe, udp } from '../../support/gossip-traffic.ts'

test("a member's view covers only the peers that it probes or gossips about", () => {
  const watchers: Watcher[] = []
  const capture = openCapture(7946, [], watchers)
  const source = new WatchedSource(capture, 7946, new ObservationStore())
  watchers.push(source)
  capture.push(
    pcap([...probe(0, 1, 2, 1), ...probe(1, 1, 3, 2), udp(2, 2, 3, failure('suspect', 3, 2, 1))]),
  )
  capture.pipeline.flush()
  const { members, views, story } = source.look()
  assert.deepEqual(
    members.map(({ address }) => address),
    [1, 2, 3].map((member) => addressOf(member)),
  )
  assert.deepEqual(views, [
    [null, 'alive', 'alive'],
    [null, null, 'suspect'],
    [null, null, null],
  ])
  assert.equal(story.probes?.length, 2)
})
