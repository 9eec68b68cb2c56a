/**
 * Floods an agent with pings from one peer. Measures its answer rate against an echo server in C, and checks that no
 * member is suspected or lost during the flood.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import { encodeMessage } from '../../../agent/wire/codec.ts'
import { formatCount } from '../../../analysis/formatting/format.ts'
import { ProcessCluster } from '../../../harness/cluster/processes/process-cluster.ts'
import { Receiver } from '../../../harness/cluster/telemetry/receiver.ts'
import { takePorts } from '../../../harness/machine/ports.ts'
import { ownAgent } from '../../../harness/subjects/own-agent.ts'
import { floodFromC, startCEcho } from './c-program.ts'
import { ratioOfRounds, shuffled } from './spread.ts'
import { atMost, printTable, printTargets, ratioTarget } from './targets.ts'

export type FloodPlan = {
  readonly program: string
  readonly rounds: number
  readonly durationS: number
  readonly seed: number
}

const MEMBERS = 3
const CLUSTER_NAME = 'flooded'
/** Enough pings in flight to keep the socket busy, but too few to overflow its buffer. */
const WINDOW = 64
const MEETING_MS = 15_000
/** A sequence number that no agent reaches during the benchmark. */
const SEQUENCE = 0xfeed_beef

export async function flood({ program, rounds, durationS, seed }: FloodPlan): Promise<void> {
  const random = seededRandom(seed, 0)
  const [from = 0] = await takePorts('127.0.0.1', 0, 1)
  const datagram = ping(from)
  const doubts: AgentEvent[] = []
  const { signal } = new AbortController()
  await using receiver = await Receiver.start({ traces: async () => {}, metrics: async () => {} })
  await using cluster = await ProcessCluster.start(
    {
      program: ownAgent(),
      name: CLUSTER_NAME,
      nodes: MEMBERS,
      agentsPerProcess: 1,
      basePort: 0,
      protocol: configFrom('default'),
      seed,
      spans: true,
      transport: 'auto',
      environment: receiver.environment(),
      signal,
    },
    {
      line() {},
      event(_process, event) {
        if (event.event === 'suspicion' || (event.event === 'member' && event.state !== 'alive')) {
          doubts.push(event)
        }
      },
      ended() {},
    },
  )
  const haveMet = () => cluster.views.agreedSinceNs !== undefined
  if (!(await cluster.until(haveMet, MEETING_MS, signal))) throw new Error('the cluster never met')
  const { echo, port: echoPort } = await startCEcho(program)
  await using _ = echo
  const agentPort = Number(cluster.addresses[0]?.split(':').at(-1))
  const ports = { 'C, recvfrom and sendto': echoPort, 'our agent': agentPort }
  const perSecond: Record<keyof typeof ports, number[]> = {
    'C, recvfrom and sendto': [],
    'our agent': [],
  }
  for (let round = 1; round <= rounds; round++) {
    for (const who of shuffled(Object.keys(ports) as (keyof typeof ports)[], random)) {
      console.error(`round ${round} of ${rounds}: ${who}`)
      const target = { port: ports[who], from, datagram }
      const { answeredPerSecond } = await floodFromC(program, target, { window: WINDOW, durationS })
      perSecond[who].push(answeredPerSecond)
    }
  }
  const rows = Object.entries(perSecond).map(([who, rates]) => [who, ...rates.map(formatCount)])
  const columns = [
    { header: 'answered a second, by round', align: 'left' } as const,
    ...Array.from({ length: rounds }, () => ({ header: '', align: 'right' }) as const),
  ]
  printTable(columns, rows)
  const ratio = ratioOfRounds(perSecond['our agent'], perSecond['C, recvfrom and sendto'])
  printTargets([
    ratioTarget('answered, our agent / C', ratio, { least: 0.6 }),
    atMost('members suspected or lost meanwhile', doubts.length, 0),
    atMost('members that not all see alive at the end', MEMBERS - cluster.views.membersAlive, 0),
  ])
}

/** Encodes a plain ping for the flooded cluster, sent from port `from`. */
function ping(from: number): Uint8Array {
  const buffer = new Uint8Array(64)
  const message = { kind: 'ping', sequence: SEQUENCE, updates: [] } as const
  const { datagrams } = clusterKeys(CLUSTER_NAME)
  return buffer.slice(0, encodeMessage(message, datagrams, buffer, `127.0.0.1:${from}`))
}
