/**
 * Tries a program in a small cluster, where one member leaves and one is killed, and lists what its output or its
 * adapter lacks.
 */

import type { AgentEvent } from '../../../agent/contract.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import {
  droppedIn,
  failuresOfConduct,
  whyVoid,
} from '../../../analysis/judgement/failures/conduct.ts'
import { NOT_FORMED } from '../../../analysis/metrics/record-warnings.ts'
import type { Conduct } from '../../../analysis/records/conduct.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import { describeViews } from '../../cluster/members/describe-views.ts'
import type { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import { type StartedCluster, startCluster } from '../../cluster/start-cluster.ts'
import { type DoctorFinding, finding, warnUnless } from '../../machine/doctor/finding.ts'
import { interrupted, messageOf, UserError } from '../../machine/errors.ts'
import { nowNs } from '../../machine/now-ns.ts'
import { refuse } from '../../machine/option.ts'
import type { Adapter } from '../../subjects/adapter.ts'
import { defaultProtocol, leaveSignalOf, speaksContract } from '../../subjects/from-adapter.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { environmentLines, patternLines } from '../../subjects/starting-adapter.ts'
import { openSubject } from '../../subjects/subject.ts'
import {
  buildForTrial,
  draftFinding,
  refuseExistingAdapter,
  SAVE_EXAMPLE,
} from './draft-adapter.ts'
import { assignments, learnPatterns } from './learn-patterns.ts'
import { FIX_EXIT, type PlainLog } from './log-trial.ts'

/** Two members will leave or be killed. The other two then show whether they keep listing each other. */
const MEMBERS = 4
/** Two members will leave or be killed, and a server may still need a majority to declare a failure. */
const SERVERS = 5
/** The time that memberlist's slowest preset needs to detect a crash in a cluster this small. */
const DETECTION_TIMEOUT_MS = 30_000

const SHOWN_CHARS_MAX = 200
const LINK_LOCAL = /\bfe80:[\da-f]*:/i

const NO_LEAVE = finding(
  'left',
  'warn',
  'the adapter has no graceful leave, so check does not require one',
  "If the program leaves on a signal, name it, as in leave: 'SIGINT', and report the peer's state as left.",
)

const ALL_PEERS = finding(
  'peers',
  'ok',
  'members learn only the peers that they are given or that contact them, so the adapter gives each member all others ({peers} instead of {seeds})',
)
const STAR = finding(
  'peers',
  'warn',
  'members that join through the same seed do not log each other, so a cluster would form a star',
  'If the program gossips its member list, make it log the peers that it learns that way. Otherwise give each member all others, in the form that the program accepts: member.peers in the adapter.',
)

/** Even a slow machine reads a line within this time, so a timestamp that differs by more is from another clock. */
const READ_DELAY_NS_MAX = 60e9

/**
 * The optional parts of the agent contract. Each entry has a keyword that shows the part is implemented, what the part
 * adds to a run's results, and an example.
 */
const OPTIONAL_PARTS = [
  ['suspect', 'when a crash was first suspected', '"state": "suspect", "by": "10.77.0.2:9000"'],
  ['incarnation', 'incarnation numbers', '"incarnation": 1'],
  ['probes', 'round trips', '{"event": "probes", …}'],
  ['stats', 'messages and counters', '{"event": "stats", …}'],
] as const

/** With `saves`, an adapter for a quoted command is written to the working directory. */
export async function examineImplementation(
  subjectSpec: string,
  signal: AbortSignal,
  note: (text: string) => void = () => {},
  saves = false,
): Promise<DoctorFinding[]> {
  if (saves) refuseExistingAdapter()
  const { program } = await openSubject(subjectSpec, { note })
  if (!saves) return examineProgram(program, signal, note, false)
  if (program.typedCommand === undefined)
    refuse(`--save needs a quoted command, not ${subjectSpec}`, SAVE_EXAMPLE)
  const built = await openSubject(await buildForTrial(program.typedCommand, note))
  return examineProgram(built.program, signal, note, true)
}

async function examineProgram(
  program: MemberProgram,
  signal: AbortSignal,
  note: (text: string) => void,
  saves: boolean,
): Promise<DoctorFinding[]> {
  const { typedCommand } = program
  let linkLocalLine: string | undefined
  const onLine = (text: string): void => {
    if (LINK_LOCAL.test(text)) linkLocalLine ??= text
  }
  const adapter = program.adapted?.adapter
  const serverAdapter = adapter && !speaksContract(adapter) ? adapter : undefined
  const protocol = adapter ? defaultProtocol(adapter) : PRESETS.lan
  const nodes = serverAdapter ? SERVERS : MEMBERS
  const timeoutMs =
    DETECTION_TIMEOUT_MS + (program.predictDetection?.(protocol, nodes, 0).maxMs ?? 0)
  const eventTexts: string[] = []
  let isOtherClock = false
  const event = (_: unknown, event: AgentEvent): void => {
    eventTexts.push(JSON.stringify(event))
    isOtherClock ||= Math.abs(event.timeNs - nowNs()) > READ_DELAY_NS_MAX
  }
  const spec = { program, protocol, nodes, seed: 1, isVirtual: true, signal }
  let started: StartedCluster
  try {
    const mayPrintLogs = !serverAdapter && !program.isOurs && !program.isBuiltIn
    const log = mayPrintLogs && (await learnPatterns(spec, { note, line: onLine }))
    signal.throwIfAborted()
    if (log)
      return [
        ...(await plainLogFindings(log, typedCommand, saves)),
        ...linkLocalFindings(linkLocalLine),
      ]
    started = await startCluster(spec, { note, event, line: (_, text) => onLine(text) })
  } catch (error) {
    if (signal.aborted) throw interrupted('interrupted before the members were ready')
    return [notReady(error, serverAdapter)]
  }
  await using _ = started
  const { cluster, formation, warnings } = started
  if (cluster.startError !== undefined) {
    const hasExited = cluster.processes.some(({ condition }) => condition === 'died')
    return [notReady(cluster.startError, serverAdapter, hasExited)]
  }
  const { problem } = formation
  const isStar =
    formation.kind === 'partial' && describeViews(cluster.views, cluster.running).isStar
  if (isStar && saves && typedCommand?.includes('{seeds}')) {
    note('The members form a star around their seed. Trying {peers} instead of {seeds}.')
    await cluster.stop()
    const retry = await openSubject(withAllPeers(typedCommand))
    return [ALL_PEERS, ...(await examineProgram(retry.program, signal, note, true))]
  }
  const ofMembership =
    problem === undefined
      ? await examineLeaveAndCrash(cluster, serverAdapter, timeoutMs, signal)
      : [notConverged(problem, serverAdapter), ...linkLocalFindings(linkLocalLine)]
  await cluster.stop()
  return [
    requiredCheck('ready', true, 'members report that they are listening', ''),
    ...ofMembership,
    ...(problem === undefined ? conductFindings(started.conduct()) : []),
    ...warnings
      .filter((one) => one !== problem)
      .map(({ message, advice }) => finding('process', 'warn', message, advice ?? undefined)),
    ...(serverAdapter === undefined
      ? examineOutput(cluster, eventTexts.join('\n'), isOtherClock)
      : []),
    ...(saves && typedCommand ? [await draftFinding(typedCommand, undefined, true)] : []),
  ]
}

/** Any failure here would fail every later run too. */
function conductFindings(conduct: Conduct): DoctorFinding[] {
  const advice = 'Fix this first: it counts against the program in every run.'
  const findings = failuresOfConduct(conduct).map(({ signature, evidence }) =>
    requiredCheck('conduct', false, [signature, ...evidence.quote].join('\n'), advice),
  )
  const dropped = droppedIn(conduct)
  if (dropped !== undefined)
    findings.push(finding('conduct', 'warn', dropped.message, dropped.advice ?? undefined))
  // Without a network, for example, a killed member is declared dead like all the others.
  const breakdown = whyVoid(conduct)
  if (breakdown === undefined) return findings
  const remedy = 'The other findings may be wrong. Run doctor again.'
  return [...findings, requiredCheck('cluster', false, breakdown, remedy)]
}

async function plainLogFindings(
  log: PlainLog,
  typedCommand: string | undefined,
  saves: boolean,
): Promise<DoctorFinding[]> {
  const { address, lines, examples, environment, starRemedy } = log
  const command =
    typedCommand && starRemedy === 'all-peers' ? withAllPeers(typedCommand) : typedCommand
  const draft =
    command === undefined ? undefined : await draftFinding(command, examples, saves, environment)
  const remedies = remedyFindings(log, draft !== undefined)
  if (draft !== undefined && saves) return [...remedies, draft]
  const shown = lines.map((line) => line.slice(0, SHOWN_CHARS_MAX))
  const detail = [`${address} prints plain logs, and no ready event:`, ...shown].join('\n')
  const fields = [...environmentLines(environment), ...patternLines(examples)]
  const advice =
    draft?.advice ?? ['Add ready and patterns to the adapter:', '', ...fields].join('\n')
  return [...remedies, { ...requiredCheck('ready', false, '', advice), detail }]
}

/** What the trials found out about the program, and what the adapter does about it. */
function remedyFindings(
  { environment, starRemedy, examples }: PlainLog,
  isDrafted: boolean,
): DoctorFinding[] {
  const findings: DoctorFinding[] = []
  const level = assignments(environment)
  if (level !== '' && examples.alive !== undefined)
    findings.push(
      finding('log level', 'ok', `members log their peers with ${level}, so the adapter sets it`),
    )
  if (starRemedy !== undefined)
    findings.push(starRemedy === 'all-peers' && isDrafted ? ALL_PEERS : STAR)
  if (examples.rtt !== undefined)
    findings.push(
      finding(
        'RTT',
        'ok',
        'members log their RTT, so a run shows it beside the RTT of their packets',
      ),
    )
  return findings
}

function withAllPeers(command: string): string {
  return command.replaceAll('{seeds}', '{peers}')
}

function linkLocalFindings(line: string | undefined): DoctorFinding[] {
  if (line === undefined) return []
  const detail = `a member may advertise its IPv6 link-local address, which its peers cannot use: ${line.slice(0, SHOWN_CHARS_MAX)}`
  const advice =
    'Pass its IPv4 address to advertise: {advertise} or {host} in a command, member.advertise in an adapter.'
  return [finding('advertise', 'warn', detail, advice)]
}

function notReady(
  error: unknown,
  serverAdapter: Adapter | undefined,
  hasExited = false,
): DoctorFinding {
  const howToBeReady = serverAdapter ? 'See docs/reference/adapters.md.' : '{"event": "ready"}'
  const fallback = hasExited ? FIX_EXIT : howToBeReady
  const advice = error instanceof UserError ? error.suggestion : undefined
  return requiredCheck('ready', false, messageOf(error), advice ?? fallback)
}

function notConverged(
  { code, message, advice }: Warning,
  serverAdapter: Adapter | undefined,
): DoctorFinding {
  const fallback = code === NOT_FORMED ? FIX_EXIT : howToReport('alive', serverAdapter)
  return requiredCheck('alive', false, message, advice ?? fallback)
}

/** Checks the output of a program that implements the agent contract. `events` holds all its events as JSON. */
function examineOutput(
  cluster: ProcessCluster,
  events: string,
  isOtherClock: boolean,
): DoctorFinding[] {
  const findings: DoctorFinding[] = []
  const [unreadableLine] = cluster.processes.flatMap(({ problems }) => problems)
  if (unreadableLine !== undefined) {
    const advice = 'Write one JSON object per line to stdout, and everything else to stderr.'
    findings.push(finding('other lines', 'warn', `not an event: ${unreadableLine}`, advice))
  }
  if (isOtherClock) {
    const advice = 'CLOCK_MONOTONIC, in nanoseconds; or leave timeNs out.'
    findings.push(finding('timeNs', 'warn', 'timestamps come from a different clock', advice))
  }
  for (const [word, benefit, line] of OPTIONAL_PARTS) {
    const isReported = events.includes(`"${word}"`)
    const detail = isReported ? benefit : `not reported: ${benefit}`
    findings.push(warnUnless(isReported, word, detail, line))
  }
  return findings
}

/** Checks that the members of a converged cluster obey a leave command, and report a leave and a crash. */
async function examineLeaveAndCrash(
  cluster: ProcessCluster,
  serverAdapter: Adapter | undefined,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<DoctorFinding[]> {
  const adviceFor = (state: string) => cluster.brokenBy ?? howToReport(state, serverAdapter)
  const waitUntil = async (condition: () => boolean) => {
    await cluster.until(() => condition() || cluster.brokenBy !== undefined, timeoutMs, signal)
    return condition()
  }
  const { views, addresses } = cluster
  const [observer = '', crashing = '', leaving = ''] = addresses
  const isInState = (peer: string, ...states: string[]) =>
    states.includes(views.of(observer, peer)?.state ?? '')
  await cluster.leave(leaving)
  const exit = cluster.slots.find(({ address }) => address === leaving)?.process.exit
  const hasLeftOnRequest = serverAdapter ? exit?.signal !== 'SIGKILL' : exit?.code === 0
  const isGone = await waitUntil(() => isInState(leaving, 'left', 'dead'))
  await cluster.kill(crashing)
  const isDead = await waitUntil(() => isInState(crashing, 'dead'))
  const left =
    isGone && isInState(leaving, 'left')
      ? finding('left', 'ok', 'a graceful leave is reported as left')
      : finding('left', 'warn', 'a graceful leave is not reported as left', adviceFor('left'))
  const hasNoLeave = serverAdapter !== undefined && leaveSignalOf(serverAdapter) === 'none'
  const obeyed = hasNoLeave ? 'a member exits on SIGTERM' : 'a member leaves when it is told to'
  return [
    requiredCheck('alive', true, 'every member sees every other', ''),
    requiredCheck('dead', isDead, 'a member that is killed is declared dead', adviceFor('dead')),
    hasNoLeave ? NO_LEAVE : left,
    warnUnless(
      hasLeftOnRequest,
      'commands',
      hasLeftOnRequest ? obeyed : 'a member does not leave when it is told to, and is killed',
      serverAdapter
        ? "Set the adapter's leave to the signal that makes the program exit."
        : 'Read stdin: on {"command": "leave"} or end of input, leave gracefully and exit.',
    ),
  ]
}

function howToReport(state: string, serverAdapter: Adapter | undefined): string {
  if (serverAdapter === undefined)
    return `{"event": "member", "peer": "10.77.0.2:9000", "state": "${state}"}`
  return serverAdapter.poll
    ? `If the program lists such peers, return them from poll.members with state '${state}'.`
    : `If the program logs this, make patterns.${state} match the line. swimbench run saves the output in events.jsonl.`
}

function requiredCheck(
  name: string,
  hasPassed: boolean,
  detail: string,
  line: string,
): DoctorFinding {
  return hasPassed
    ? { ...finding(name, 'ok', detail), required: true }
    : { ...finding(name, 'missing', `check failed: ${detail}`, line), required: true }
}
