/**
 * What a program still lacks to be measured, and what it would gain by telling more: three of its members are started,
 * one is told to leave and one is killed, and what they say of it is held to the contract.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { type Finding, finding } from '../../machine/doctor/finding.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { VirtualNetwork } from '../../network/virtual-network.ts'
import { virtualHosts } from '../place.ts'
import { ProcessCluster } from '../process-cluster.ts'
import type { MemberProgram } from './implementation.ts'

const MEMBERS = 3
/** As long as the slowest of memberlist's presets takes for a crash among so few. */
const PATIENCE_MS = 30_000

/** A line is heard sooner, on the slowest machine. */
const HEARD_NS_MAX = 60e9

/** What can be told besides, what a run has without it, and a line that tells it. */
const BONUSES = [
  ['suspect', 'when a crash was first suspected', '"state": "suspect", "by": "10.77.0.2:9000"'],
  ['incarnation', 'incarnation numbers', '"incarnation": 1'],
  ['probes', 'round trips', '{"event": "probes", …}'],
  ['stats', 'messages and counters', '{"event": "stats", …}'],
] as const

export async function examineProgram(
  program: MemberProgram,
  signal: AbortSignal,
): Promise<Finding[]> {
  const texts: string[] = []
  let isOtherClock = false
  await using network = await VirtualNetwork.open({ seed: 1 })
  const options = {
    nodes: MEMBERS,
    agentsPerProcess: 1,
    basePort: undefined,
    place: virtualHosts(network),
    protocol: PRESETS.lan,
    seed: 1,
    spans: false,
    transport: 'auto',
    environment: {},
    signal,
    program,
  } as const
  const observer = {
    line() {},
    event(_: unknown, event: AgentEvent) {
      texts.push(JSON.stringify(event))
      isOtherClock ||= Math.abs(event.timeNs - nowNs()) > HEARD_NS_MAX
    },
    ended() {},
  }
  let cluster: ProcessCluster
  try {
    cluster = await ProcessCluster.start(options, observer)
  } catch (error) {
    const advice = error instanceof UserError ? error.suggestion : undefined
    return [needed('ready', false, messageOf(error), advice ?? '{"event": "ready"}')]
  }
  await using _ = cluster
  const findings = [needed('ready', true, 'members report that they are listening', '')]
  findings.push(...(await examineVerdicts(cluster, signal)))
  const [unread] = cluster.processes.flatMap(({ problems }) => problems)
  if (unread !== undefined) {
    const advice = 'Write one JSON object per line to stdout, and everything else to stderr.'
    findings.push(finding('other lines', 'warn', `not an event: ${unread}`, advice))
  }
  if (isOtherClock) {
    const advice = 'CLOCK_MONOTONIC, in nanoseconds; or leave timeNs out.'
    findings.push(finding('timeNs', 'warn', 'timestamps come from a different clock', advice))
  }
  const told = texts.join('\n')
  for (const [word, what, line] of BONUSES) {
    const isTold = told.includes(`"${word}"`)
    findings.push(
      isTold ? finding(word, 'ok', what) : finding(word, 'warn', `not reported: ${what}`, line),
    )
  }
  return findings
}

/** Whether members notice who comes, who leaves and who crashes, and whether they do as they are told. */
async function examineVerdicts(cluster: ProcessCluster, signal: AbortSignal): Promise<Finding[]> {
  const member = (state: string) =>
    `{"event": "member", "peer": "10.77.0.2:9000", "state": "${state}"}`
  const { views, addresses } = cluster
  const [first = '', crashing = '', leaving = ''] = addresses
  const isSeen = (peer: string, ...states: string[]) =>
    states.includes(views.of(first, peer)?.state ?? '')
  const agreed = await cluster.until(() => cluster.convergedAtNs !== undefined, PATIENCE_MS, signal)
  const alive = needed('alive', agreed, 'every member sees every other', member('alive'))
  if (!agreed) return [alive]
  await cluster.leave(leaving)
  const hasObeyed =
    cluster.slots.find(({ address }) => address === leaving)?.process.exit?.code === 0
  const isGone = await cluster.until(() => isSeen(leaving, 'left', 'dead'), PATIENCE_MS, signal)
  await cluster.kill(crashing)
  const isDead = await cluster.until(() => isSeen(crashing, 'dead'), PATIENCE_MS, signal)
  return [
    alive,
    needed('dead', isDead, 'a member that is killed is declared dead', member('dead')),
    isGone && isSeen(leaving, 'left')
      ? finding('left', 'ok', 'a graceful leave is reported as left')
      : finding('left', 'warn', 'a graceful leave is not reported as left', member('left')),
    hasObeyed
      ? finding('commands', 'ok', 'a member leaves when it is told to')
      : finding(
          'commands',
          'warn',
          'a member does not leave when it is told to, and is killed',
          'Read stdin: on {"command": "leave"} or end of input, leave gracefully and exit.',
        ),
  ]
}

function needed(name: string, isThere: boolean, detail: string, line: string): Finding {
  return isThere
    ? { ...finding(name, 'ok', detail), required: true }
    : { ...finding(name, 'missing', `check failed: ${detail}`, line), required: true }
}
