/**
 * Tries a program in a small cluster, where one member leaves and one is killed, and lists what its output or its
 * adapter lacks.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { describeViews } from '../../cluster/members/describe-views.ts'
import { virtualHosts } from '../../cluster/members/place.ts'
import { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import { PlainLogError } from '../../cluster/processes/startup-advice.ts'
import { type Finding, finding } from '../../machine/doctor/finding.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { VirtualNetwork } from '../../network/virtual-network.ts'
import type { Adapter } from '../../subjects/adapter.ts'
import { defaultProtocol, speaksContract } from '../../subjects/from-adapter.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { startingAdapter } from '../../subjects/starting-adapter.ts'
import { openSubject } from '../../subjects/subject.ts'
import { learnPatterns } from './learn-patterns.ts'

const MEMBERS = 3
/** A server may need a majority to declare a failure, and two members will be gone. */
const SERVERS = 5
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

export async function examineImplementation(
  asked: string,
  signal: AbortSignal,
  note: (text: string) => void = () => {},
): Promise<Finding[]> {
  return examineProgram((await openSubject(asked, { note })).program, signal, note)
}

async function examineProgram(
  program: MemberProgram,
  signal: AbortSignal,
  note: (text: string) => void = () => {},
): Promise<Finding[]> {
  const adapter = program.adapted?.adapter
  const server = adapter && !speaksContract(adapter) ? adapter : undefined
  const protocol = adapter ? defaultProtocol(adapter) : PRESETS.lan
  const nodes = server ? SERVERS : MEMBERS
  const patienceMs = PATIENCE_MS + (program.predictDetection?.(protocol, nodes, 0).maxMs ?? 0)
  const texts: string[] = []
  let isOtherClock = false
  await using network = await VirtualNetwork.open({ seed: 1 })
  const options = {
    nodes,
    agentsPerProcess: 1,
    basePort: undefined,
    place: virtualHosts(network),
    protocol,
    seed: 1,
    spans: false,
    transport: 'auto',
    environment: {},
    signal,
    program,
  } as const
  const observer = {
    note,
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
    if (error instanceof PlainLogError && adapter && program.typedCommand !== undefined) {
      note('Crashing one of three members, to see how the program logs it.')
      const draft = startingAdapter(program.typedCommand, await learnPatterns(adapter, signal))
      const advice = `Save this adapter as mine.ts, and check it with: swimbench doctor ./mine.ts\n\n${draft}`
      return [{ ...needed('ready', false, '', advice), detail: error.message }]
    }
    const advice = error instanceof UserError ? error.suggestion : undefined
    const fallback = server ? 'See docs/your-implementation.md.' : '{"event": "ready"}'
    return [needed('ready', false, messageOf(error), advice ?? fallback)]
  }
  await using _ = cluster
  const findings = [needed('ready', true, 'members report that they are listening', '')]
  findings.push(...(await examineVerdicts(cluster, server, patienceMs, signal)))
  if (server !== undefined) return findings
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
async function examineVerdicts(
  cluster: ProcessCluster,
  server: Adapter | undefined,
  patienceMs: number,
  signal: AbortSignal,
): Promise<Finding[]> {
  const member = (state: string) => cluster.brokenBy ?? howToReport(state, server)
  const until = async (condition: () => boolean) => {
    await cluster.until(() => condition() || cluster.brokenBy !== undefined, patienceMs, signal)
    return condition()
  }
  const { views, addresses } = cluster
  const [first = '', crashing = '', leaving = ''] = addresses
  const isSeen = (peer: string, ...states: string[]) =>
    states.includes(views.of(first, peer)?.state ?? '')
  const agreed = await until(() => cluster.convergedAtNs !== undefined)
  const alive = needed('alive', agreed, 'every member sees every other', member('alive'))
  if (!agreed) {
    const { description, advice = alive.advice } = describeViews(views, addresses)
    const isBroken = cluster.brokenBy !== undefined
    return [isBroken ? alive : { ...alive, detail: `check failed: ${description}`, advice }]
  }
  await cluster.leave(leaving)
  const exit = cluster.slots.find(({ address }) => address === leaving)?.process.exit
  const hasObeyed = server ? exit?.signal !== 'SIGKILL' : exit?.code === 0
  const isGone = await until(() => isSeen(leaving, 'left', 'dead'))
  await cluster.kill(crashing)
  const isDead = await until(() => isSeen(crashing, 'dead'))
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
          server
            ? "Set the adapter's leave to the signal that makes the program exit."
            : 'Read stdin: on {"command": "leave"} or end of input, leave gracefully and exit.',
        ),
  ]
}

function howToReport(state: string, server: Adapter | undefined): string {
  if (server === undefined)
    return `{"event": "member", "peer": "10.77.0.2:9000", "state": "${state}"}`
  return server.poll
    ? `If the program lists such peers, return them from poll.members with state '${state}'.`
    : `If the program logs this, make patterns.${state} match the line. swimbench run saves the output in events.jsonl.`
}

function needed(name: string, isThere: boolean, detail: string, line: string): Finding {
  return isThere
    ? { ...finding(name, 'ok', detail), required: true }
    : { ...finding(name, 'missing', `check failed: ${detail}`, line), required: true }
}
