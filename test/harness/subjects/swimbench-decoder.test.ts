import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { AgentEvent } from '../../../agent/contract.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { virtualHosts } from '../../../harness/cluster/members/place.ts'
import { RunObserver } from '../../../harness/cluster/packets/run-observer.ts'
import { ProcessCluster } from '../../../harness/cluster/processes/process-cluster.ts'
import { PacketReader } from '../../../harness/network/packet-reader.ts'
import { VirtualNetwork } from '../../../harness/network/virtual-network.ts'
import { ownAgent } from '../../../harness/subjects/own-agent.ts'
import { swimbenchDecoder } from '../../../harness/subjects/swimbench-decoder.ts'
import { networkMissing } from '../../support/network-missing.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

/** Long enough that a busy machine rarely delays an ack beyond its cycle. */
const PROBES_MS = 250
/** The tolerated difference between the clocks of two processes. */
const CLOCK_NS = 100e3
/** The usual scheduling delay of a thread on a busy machine. */
const WAKING_NS = 20e6

/** A probe cycle. `who` names the prober and the target. */
type Cycle = {
  readonly agent: string
  readonly who: string
  readonly outcome: string
  readonly sentNs: number
  readonly rttNs: number
}

test("the probe cycles decoded from our agents' packets match their own reports", {
  skip: await networkMissing(),
}, async () => {
  const packetObserver = new RunObserver(swimbenchDecoder)
  const seen: AgentEvent[] = []
  const said: AgentEvent[] = []
  await using folder = await temporaryFolder()
  const packetsPath = join(folder.path, 'packets.pcapng')
  await using network = await VirtualNetwork.open({
    seed: 1,
    packetsPath,
    onPacket: (packet) => seen.push(...packetObserver.take(packet)),
  })
  {
    await using cluster = await ProcessCluster.start(
      {
        program: ownAgent(),
        nodes: 3,
        agentsPerProcess: 1,
        basePort: undefined,
        seed: 1,
        spans: false,
        reportMs: 500,
        transport: 'auto',
        environment: {},
        place: virtualHosts(network),
        protocol: configFrom('default', {
          probeIntervalMs: PROBES_MS,
          probeTimeoutMs: 240,
          suspicionMs: 60_000,
        }),
        signal: new AbortController().signal,
      },
      { line() {}, event: (_, event) => said.push(event), ended() {} },
    )
    while (cyclesOf(said).filter(isAcked).length < 60) await sleep(50)
    await cluster.stop()
  }
  await network[Symbol.asyncDispose]()
  assert.deepEqual(toldOf(readFileSync(packetsPath)), seen, 'the same follows from the file')
  const own = cyclesOf(said)
  const captured = cyclesOf([...seen, ...packetObserver.report(Number(process.hrtime.bigint()))])
  const wire = [...Map.groupBy(captured, ({ agent }) => agent)].flatMap(([agent, cycles]) => {
    const reported = own.filter((cycle) => cycle.agent === agent).length
    // An agent that stops before it reads its last ack does not report that cycle.
    return cycles.length === reported + 1 ? cycles.slice(0, -1) : cycles
  })
  assert.deepEqual(packetObserver.statistics.unread, {})
  assert.ok(own.length >= 30, `${own.length} cycles`)
  const names = (cycles: readonly Cycle[]) => cycles.map(({ who }) => who)
  assert.deepEqual(names(wire), names(own))
  const pairs = own.map((one, index) => [one, wire[index] as Cycle] as const)
  // An agent that is short of CPU can miss an ack that did arrive.
  const acked = pairs.filter(([one]) => isAcked(one))
  const agreed = acked.filter(([, other]) => isAcked(other))
  assert.ok(agreed.length > 0.8 * acked.length, `${agreed.length} of ${acked.length}`)
  const laterNs = agreed.map(([one, other]) => other.sentNs - one.sentNs)
  const longerNs = agreed.map(([one, other]) => one.rttNs - other.rttNs)
  // An agent reads the clock before it sends a ping, and after the ack has woken it.
  for (const differences of [laterNs, longerNs]) {
    differences.sort((one, other) => one - other)
    assert.ok((differences[0] ?? 0) > -CLOCK_NS, `${differences[0]} ns`)
    assert.ok((differences[differences.length >> 1] ?? 0) < WAKING_NS)
  }
})

function isAcked({ outcome }: Cycle): boolean {
  return outcome === 'acked'
}

function toldOf(file: Buffer): AgentEvent[] {
  const packetObserver = new RunObserver(swimbenchDecoder)
  const told: AgentEvent[] = []
  new PacketReader().take(file, {
    packet: (packet) => void told.push(...packetObserver.take(packet)),
  })
  return told
}

/** In the order in which each agent probed. */
function cyclesOf(events: readonly AgentEvent[]): Cycle[] {
  return events
    .filter((event) => event.event === 'probes')
    .flatMap(({ agent, targets, rows }) =>
      rows.map(([, target, , sentNs, ackNs, outcome]) => ({
        who: `${agent} ${targets[target]}`,
        outcome,
        sentNs,
        rttNs: (ackNs ?? sentNs) - sentNs,
        agent,
      })),
    )
    .sort((a, b) => (a.agent < b.agent ? -1 : a.agent > b.agent ? 1 : a.sentNs - b.sentNs))
}
