/**
 * Tries a program in a small cluster, where one member leaves and one is killed, and lists what its output or its
 * adapter lacks.
 */

import type { AgentEvent } from '../../agent/contract.ts'
import { PRESETS } from '../../agent/protocol/presets.ts'
import {
  failuresOfConduct,
  whyVoid,
  wrongViewIn,
} from '../../analysis/judgement/failures/conduct.ts'
import type { Conduct } from '../../analysis/records/conduct.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { describeViews } from '../cluster/members/describe-views.ts'
import type { ProcessCluster } from '../cluster/processes/process-cluster.ts'
import { chooseNetwork, completeRecipe, fallbackNote } from '../cluster/recipe/choose-network.ts'
import { SEED_WORDS } from '../cluster/recipe/failure-text.ts'
import { type StartedCluster, startCluster } from '../cluster/start-cluster.ts'
import {
  type DoctorCheck,
  doctorCheck,
  requiredCheck,
  warnUnless,
} from '../machine/doctor/doctor-check.ts'
import { interrupted, messageOf, UserError } from '../machine/errors.ts'
import { nowNs } from '../machine/now-ns.ts'
import { refuse } from '../machine/option.ts'
import type { Adapter } from '../subjects/adapter.ts'
import { defaultSize } from '../subjects/cluster-size.ts'
import { withoutShell } from '../subjects/command-line.ts'
import { defaultProtocol, speaksContract } from '../subjects/from-adapter.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { openSubject, type SubjectRequest } from '../subjects/subject.ts'
import { mapCommands } from '../subjects/typed-commands.ts'
import { restartChecks, takesSeedList, withAllPeers } from './command-forms.ts'
import { SHOWN_CHARS_MAX } from './death-check.ts'
import { buildForTrial, draftCheck, refuseExistingAdapter, SAVE_EXAMPLE } from './draft-adapter.ts'
import { examineLeaveAndCrash, howToReport, restartVictim } from './examine-membership.ts'
import { learnPatterns, learnWithAllPeers } from './learn-patterns.ts'
import { ALL_PEERS, loopbackCheck, plainLogChecks } from './log-checks.ts'
import { FIX_EXIT } from './log-trial.ts'
import { observeMembers } from './observe-members.ts'
import { type Setup, setupOf } from './starting-adapter.ts'

/** Two members will leave or be killed. The other two then show whether they keep listing each other. */
const MEMBERS = 4
/** Two members will leave or be killed, and a server may still need a majority to declare a failure. */
const SERVERS = 5
/** The time that memberlist's slowest preset needs to detect a crash in a cluster this small. */
const DETECTION_TIMEOUT_MS = 30_000

const LINK_LOCAL = /\bfe80:[\da-f]*:/i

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

type Examination = {
  /** An adapter for a quoted command is written to the working directory. */
  readonly saves?: boolean | undefined
  readonly nodes?: number | undefined
  readonly basePort?: number | undefined
}

export async function examineImplementation(
  subjectSpec: string,
  signal: AbortSignal,
  note: (text: string) => void = () => {},
  { saves = false, folder, ...size }: Examination & Pick<SubjectRequest, 'folder'> = {},
): Promise<DoctorCheck[]> {
  if (saves) refuseExistingAdapter()
  const { program } = await openSubject(subjectSpec, { note, folder })
  if (!saves) return examineProgram(program, signal, note, size)
  if (program.typedCommand === undefined)
    refuse(`--save needs a quoted command, not ${subjectSpec}`, SAVE_EXAMPLE)
  const built = await openSubject(await buildForTrial(program.typedCommand, note))
  return examineProgram(built.program, signal, note, { ...size, saves })
}

async function examineProgram(
  program: MemberProgram,
  signal: AbortSignal,
  note: (text: string) => void,
  examination: Examination,
): Promise<DoctorCheck[]> {
  const { saves = false, basePort } = examination
  const startedAtMs = performance.now()
  const typedCommand =
    program.typedCommand && mapCommands(program.typedCommand, (one) => withoutShell(one))
  let linkLocalLine: string | undefined
  const onLine = (text: string): void => {
    if (LINK_LOCAL.test(text)) linkLocalLine ??= text
  }
  const adapter = program.adapted?.adapter
  const serverAdapter = adapter && !speaksContract(adapter) ? adapter : undefined
  const protocol = adapter ? defaultProtocol(adapter) : PRESETS.lan
  const nodes =
    examination.nodes ?? defaultSize(program, serverAdapter ? SERVERS : MEMBERS, examination)
  const timeoutMs =
    DETECTION_TIMEOUT_MS + (program.predictDetection?.(protocol, nodes, 0).maxMs ?? 0)
  const eventTexts: string[] = []
  let isOtherClock = false
  const event = (_: unknown, event: AgentEvent): void => {
    eventTexts.push(JSON.stringify(event))
    isOtherClock ||= Math.abs(event.timeNs - nowNs()) > READ_DELAY_NS_MAX
  }
  const asGiven = { program, protocol, nodes, basePort, seed: 1, signal }
  const observer = { note, line: onLine }
  const ofStart: DoctorCheck[] = []
  let setup: Setup
  let started: StartedCluster
  try {
    const fallback = fallbackNote(await chooseNetwork(asGiven))
    if (fallback !== undefined) note(fallback)
    const isUsers = !program.isOurs && !program.isBuiltIn
    const facts = isUsers ? await observeMembers(asGiven, observer) : undefined
    const spec = { ...asGiven, ...facts?.trial }
    setup = setupOf(program, facts?.recipe, basePort)
    if (facts?.needsLoopback) {
      setup = { ...setup, network: 'loopback' }
      ofStart.push(networkCheck(typedCommand !== undefined))
    }
    if (facts?.recipe.firstSeed !== undefined) {
      const detail = `the first member starts only ${SEED_WORDS[facts.recipe.firstSeed]}, so the adapter has a command for it`
      ofStart.push(doctorCheck('seed', 'ok', detail))
    }
    const asTyped =
      isUsers && !serverAdapter && (await learnPatterns(spec, observer, facts, startedAtMs))
    const log = asTyped && ((await learnWithAllPeers(asTyped, spec, observer, facts)) ?? asTyped)
    signal.throwIfAborted()
    if (log)
      return [
        ...ofStart,
        ...(await plainLogChecks(log, typedCommand, saves, setup)),
        ...(log.unseen.length > 0 ? linkLocalChecks(linkLocalLine) : []),
      ]
    started = await startCluster(
      { ...spec, recipe: await completeRecipe(spec) },
      { note, event, line: (_, text) => onLine(text) },
    )
  } catch (error) {
    if (signal.aborted) throw interrupted('interrupted before the members were ready')
    return [...ofStart, notReady(error, serverAdapter), ...linkLocalChecks(linkLocalLine)]
  }
  await using _ = started
  const { cluster, formation, warnings } = started
  if (cluster.startError !== undefined) {
    const hasExited = cluster.processes.some(({ condition }) => condition === 'died')
    return [...ofStart, notReady(cluster.startError, serverAdapter, hasExited)]
  }
  const { problem } = formation
  const isStar =
    formation.kind === 'partial' && describeViews(cluster.views, cluster.running).isStar
  if (isStar && saves && typedCommand !== undefined && takesSeedList(typedCommand)) {
    note('The members form a star around their seed. Trying {peers} instead of {seeds}.')
    await cluster.stop()
    const retry = await openSubject(withAllPeers(typedCommand))
    return [ALL_PEERS, ...(await examineProgram(retry.program, signal, note, examination))]
  }
  const ofMembership =
    problem === undefined
      ? await examineLeaveAndCrash(cluster, program, serverAdapter, timeoutMs, signal)
      : [notConverged(problem, serverAdapter), ...linkLocalChecks(linkLocalLine)]
  // An exit at a restart is no misconduct if the adapter avoids it, and otherwise has a check of its own.
  const beforeRestart = started.conduct()
  const restart =
    saves && problem === undefined ? await restartVictim(cluster, typedCommand, signal) : undefined
  const hasRetried = restart !== undefined && restart.kind !== 'works'
  setup = { ...setup, takesOneSeed: restart?.kind === 'one-seed' }
  await cluster.stop()
  return [
    ...ofStart,
    requiredCheck('ready', true, 'members report that they are listening', ''),
    ...ofMembership,
    ...(problem === undefined ? conductChecks(hasRetried ? beforeRestart : started.conduct()) : []),
    ...(restart ? restartChecks(restart) : []),
    ...warnings
      .filter((one) => one !== problem && one.code !== 'seed-changed')
      .map(({ message, advice }) => doctorCheck('process', 'warn', message, advice ?? undefined)),
    ...(serverAdapter === undefined
      ? examineOutput(cluster, eventTexts.join('\n'), isOtherClock)
      : []),
    ...(saves && typedCommand ? [await draftCheck(typedCommand, undefined, true, setup)] : []),
  ]
}

function networkCheck(isTyped: boolean): DoctorCheck {
  const cause = 'The members meet only on one host'
  if (isTyped) return loopbackCheck(cause)
  const detail = 'members meet only on one host, so they need one loopback'
  return requiredCheck('network', false, detail, "Add network: 'loopback' to the adapter.")
}

/** Any failure here would fail every later run too. */
function conductChecks(conduct: Conduct): DoctorCheck[] {
  const advice = 'Fix this first: it counts against the program in every run.'
  const checks = failuresOfConduct(conduct).map(({ signature, quote }) =>
    requiredCheck('conduct', false, [signature, ...quote].join('\n'), advice),
  )
  const dropped = wrongViewIn(conduct)
  if (dropped !== undefined)
    checks.push(doctorCheck('conduct', 'warn', dropped.message, dropped.advice ?? undefined))
  // Without a network, for example, a killed member is declared dead like all the others.
  const breakdown = whyVoid(conduct)
  if (breakdown === undefined) return checks
  const remedy = 'The other checks may be wrong. Run doctor again.'
  return [...checks, requiredCheck('cluster', false, breakdown, remedy)]
}

function linkLocalChecks(line: string | undefined): DoctorCheck[] {
  if (line === undefined) return []
  const detail = `a member may advertise its IPv6 link-local address, which its peers cannot use: ${line.slice(0, SHOWN_CHARS_MAX)}`
  const advice =
    'Pass its IPv4 address to advertise: {advertise} or {host} in a command, member.advertise in an adapter.'
  return [doctorCheck('advertise', 'warn', detail, advice)]
}

function notReady(
  error: unknown,
  serverAdapter: Adapter | undefined,
  hasExited = false,
): DoctorCheck {
  const howToBeReady = serverAdapter ? 'See docs/reference/adapters.md.' : '{"event": "ready"}'
  const fallback = hasExited ? FIX_EXIT : howToBeReady
  const advice = error instanceof UserError ? error.suggestion : undefined
  return requiredCheck('ready', false, messageOf(error), advice ?? fallback)
}

function notConverged(
  { code, message, advice }: Finding,
  serverAdapter: Adapter | undefined,
): DoctorCheck {
  const fallback = code === 'cluster-not-formed' ? FIX_EXIT : howToReport('alive', serverAdapter)
  return requiredCheck('alive', false, message, advice ?? fallback)
}

/** Checks the output of a program that implements the agent contract. `events` holds all its events as JSON. */
function examineOutput(
  cluster: ProcessCluster,
  events: string,
  isOtherClock: boolean,
): DoctorCheck[] {
  const checks: DoctorCheck[] = []
  const [unreadableLine] = cluster.processes.flatMap(({ problems }) => problems)
  if (unreadableLine !== undefined) {
    const advice = 'Write one JSON object per line to stdout, and everything else to stderr.'
    checks.push(doctorCheck('other lines', 'warn', `not an event: ${unreadableLine}`, advice))
  }
  if (isOtherClock) {
    const advice = 'CLOCK_MONOTONIC, in nanoseconds; or leave timeNs out.'
    checks.push(doctorCheck('timeNs', 'warn', 'timestamps come from a different clock', advice))
  }
  for (const [word, benefit, line] of OPTIONAL_PARTS) {
    const isReported = events.includes(`"${word}"`)
    const detail = isReported ? benefit : `not reported: ${benefit}`
    checks.push(warnUnless(isReported, word, detail, line))
  }
  return checks
}
