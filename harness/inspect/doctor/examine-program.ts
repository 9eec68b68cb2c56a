/**
 * Tries a program in a small cluster, where one member leaves and one is killed, and lists what its output or its
 * adapter lacks.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { NOT_FORMED } from '../../../analysis/metrics/record-warnings.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import { PlainLogError } from '../../cluster/processes/startup-advice.ts'
import { type StartedCluster, startCluster } from '../../cluster/start-cluster.ts'
import { type Finding, finding } from '../../machine/doctor/finding.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import type { Adapter } from '../../subjects/adapter.ts'
import { defaultProtocol, speaksContract } from '../../subjects/from-adapter.ts'
import { startingAdapter } from '../../subjects/starting-adapter.ts'
import { openSubject } from '../../subjects/subject.ts'
import { learnPatterns } from './learn-patterns.ts'

const MEMBERS = 3
/** A server may need a majority to declare a failure, and two members will be gone. */
const SERVERS = 5
/** The time that memberlist's slowest preset needs to detect a crash in a cluster this small. */
const DETECTION_TIMEOUT_MS = 30_000

/** A line is read within this time even on a slow machine, so a larger difference means another clock. */
const READ_DELAY_NS_MAX = 60e9

/** The optional parts of the contract: a word that shows each, what it adds to a run, and an example. */
const OPTIONAL_PARTS = [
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
  const { program } = await openSubject(asked, { note })
  const adapter = program.adapted?.adapter
  const server = adapter && !speaksContract(adapter) ? adapter : undefined
  const protocol = adapter ? defaultProtocol(adapter) : PRESETS.lan
  const nodes = server ? SERVERS : MEMBERS
  const timeoutMs =
    DETECTION_TIMEOUT_MS + (program.predictDetection?.(protocol, nodes, 0).maxMs ?? 0)
  const texts: string[] = []
  let isOtherClock = false
  const event = (_: unknown, event: AgentEvent): void => {
    texts.push(JSON.stringify(event))
    isOtherClock ||= Math.abs(event.timeNs - nowNs()) > READ_DELAY_NS_MAX
  }
  const spec = { program, protocol, nodes, seed: 1, isVirtual: true, signal }
  let started: StartedCluster
  try {
    started = await startCluster(spec, { note, event })
  } catch (error) {
    return [notReady(error, server)]
  }
  await using _ = started
  const { cluster, formation, warnings } = started
  if (cluster.startError instanceof PlainLogError && adapter && program.typedCommand) {
    note('Crashing one of three members, to see how the program logs it.')
    const draft = startingAdapter(program.typedCommand, await learnPatterns(adapter, signal))
    const advice = `Save this adapter as mine.ts, and check it with: swimbench doctor ./mine.ts\n\n${draft}`
    return [{ ...requiredCheck('ready', false, '', advice), detail: cluster.startError.message }]
  }
  if (cluster.startError !== undefined) return [notReady(cluster.startError, server)]
  const { problem } = formation
  return [
    requiredCheck('ready', true, 'members report that they are listening', ''),
    ...(problem === undefined
      ? await examineLeaveAndCrash(cluster, server, timeoutMs, signal)
      : [notConverged(problem, server)]),
    ...warnings
      .filter((one) => one !== problem)
      .map(({ message, advice }) => finding('process', 'warn', message, advice ?? undefined)),
    ...(server === undefined ? examineOutput(cluster, texts.join('\n'), isOtherClock) : []),
  ]
}

function notReady(error: unknown, server: Adapter | undefined): Finding {
  const advice = error instanceof UserError ? error.suggestion : undefined
  const fallback = server ? 'See docs/your-implementation.md.' : '{"event": "ready"}'
  return requiredCheck('ready', false, messageOf(error), advice ?? fallback)
}

function notConverged({ code, message, advice }: Warning, server: Adapter | undefined): Finding {
  const fallback = code === NOT_FORMED ? 'Fix the cause of the exit.' : howToReport('alive', server)
  return requiredCheck('alive', false, message, advice ?? fallback)
}

/** Checks the lines of a program that speaks the contract. `events` has them all as JSON. */
function examineOutput(cluster: ProcessCluster, events: string, isOtherClock: boolean): Finding[] {
  const findings: Finding[] = []
  const [unread] = cluster.processes.flatMap(({ problems }) => problems)
  if (unread !== undefined) {
    const advice = 'Write one JSON object per line to stdout, and everything else to stderr.'
    findings.push(finding('other lines', 'warn', `not an event: ${unread}`, advice))
  }
  if (isOtherClock) {
    const advice = 'CLOCK_MONOTONIC, in nanoseconds; or leave timeNs out.'
    findings.push(finding('timeNs', 'warn', 'timestamps come from a different clock', advice))
  }
  for (const [word, what, line] of OPTIONAL_PARTS) {
    const isReported = events.includes(`"${word}"`)
    findings.push(
      isReported ? finding(word, 'ok', what) : finding(word, 'warn', `not reported: ${what}`, line),
    )
  }
  return findings
}

/** Checks that the members of a converged cluster obey a leave command, and report a leave and a crash. */
async function examineLeaveAndCrash(
  cluster: ProcessCluster,
  server: Adapter | undefined,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Finding[]> {
  const member = (state: string) => cluster.brokenBy ?? howToReport(state, server)
  const until = async (condition: () => boolean) => {
    await cluster.until(() => condition() || cluster.brokenBy !== undefined, timeoutMs, signal)
    return condition()
  }
  const { views, addresses } = cluster
  const [first = '', crashing = '', leaving = ''] = addresses
  const isSeen = (peer: string, ...states: string[]) =>
    states.includes(views.of(first, peer)?.state ?? '')
  await cluster.leave(leaving)
  const exit = cluster.slots.find(({ address }) => address === leaving)?.process.exit
  const hasObeyed = server ? exit?.signal !== 'SIGKILL' : exit?.code === 0
  const isGone = await until(() => isSeen(leaving, 'left', 'dead'))
  await cluster.kill(crashing)
  const isDead = await until(() => isSeen(crashing, 'dead'))
  return [
    requiredCheck('alive', true, 'every member sees every other', ''),
    requiredCheck('dead', isDead, 'a member that is killed is declared dead', member('dead')),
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

function requiredCheck(name: string, hasPassed: boolean, detail: string, line: string): Finding {
  return hasPassed
    ? { ...finding(name, 'ok', detail), required: true }
    : { ...finding(name, 'missing', `check failed: ${detail}`, line), required: true }
}
