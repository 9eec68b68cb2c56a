/**
 * Finds the network in which a program's members reach each other, from their sockets and packets. It comes before any
 * attempt to understand their output, because members that never meet have nothing to log.
 */
import { isLoopback } from '../../analysis/readers/member-labels.ts'
import { hostOf } from '../../analysis/readers/packets/address.ts'
import { diagnoseCluster, readNetworkEvidence } from '../cluster/formation.ts'
import {
  diagnoseNetwork,
  doAllSend,
  isUnreachable,
  type NetworkProblem,
} from '../cluster/members/network-diagnosis.ts'
import { FORKED_ADVICE } from '../cluster/processes/startup-advice.ts'
import { UserError } from '../machine/errors.ts'
import { canSeeSockets } from '../machine/port-owner.ts'
import { DEFAULT_BASE_PORT } from '../machine/ports.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { type Runtime, runtimeOf } from '../profiles/process-runtime.ts'
import { speaksContract } from '../subjects/from-adapter.ts'
import { isContractEvent, LoggedCluster, type Trial, type TrialObserver } from './logged-cluster.ts'

export type MemberFacts = {
  /** The trial in which the members reached each other, or in which that could not be seen. */
  readonly trial: Trial
  /** Why the members need a loopback, as a sentence without its full stop. Undefined if they run where they were tried. */
  readonly loopbackCause?: string | undefined
  /** How long the members took from listening to sending their first packets. Undefined if that could not be seen. */
  readonly contactMs?: number | undefined
  /** Undefined if the member's processes could not be seen. */
  readonly runtime: Runtime | undefined
  readonly hasOwnHosts: boolean
  readonly hasFirstExited?: boolean
}

type Observation = Omit<MemberFacts, 'loopbackCause'> & {
  /** Set if the members did not reach each other. */
  readonly failure?: { readonly advice: string; readonly problem: NetworkProblem | undefined }
  /** Whether the members' events or adapter show their views, so that a later trial can judge them whatever they send. */
  readonly reportsViews: boolean
}

/** The first is for the usual probe intervals. */
const PATIENCES_MS = [6500, 20_000]
/**
 * When the first trial says what it has seen so far: this long after it began, so that the user knows within ten seconds.
 * The members get the minimum even if they were slow to start.
 */
const FIRST_REPORT = { afterMs: 5500, waitMsMin: 1000 }
/** Members get less time on the loopback, so that a program that is merely slow never seems to need one. */
const LOOPBACK_PATIENCE_SHARE = 0.9
const JOINERS = 2
const PEER_EVENT = /"event"\s*:\s*"members?"/
const POLL_MS = 250

/** Throws if the members fork into the background, or print plain logs and reach each other in no network. */
export async function observeMembers(trial: Trial, observer: TrialObserver): Promise<MemberFacts> {
  // An adapter is drafted from the command as it was typed.
  trial.program.observed?.seeds.ignoreRecalled()
  let advice = ''
  for (const patienceMs of PATIENCES_MS) {
    const { failure, reportsViews, ...asGiven } = await observe(trial, patienceMs, observer)
    if (failure === undefined) return asGiven
    const { problem } = failure
    advice = failure.advice
    if (problem?.kind === 'other-port') {
      const { program } = trial
      const { port = 0 } = problem
      // Only a quoted command with {index} leaves the first port to a guess.
      const isGuess = program.typedCommand !== undefined && program.ports?.(0) === DEFAULT_BASE_PORT
      if (!isGuess && reportsViews) return asGiven
      if (!isGuess) break
      observer.note(`${problem.cause}. Trying ports from ${port} on.`)
      const ports = (index: number): number => port + index
      return observeMembers({ ...trial, program: { ...program, ports } }, observer)
    }
    const isLast = patienceMs === PATIENCES_MS.at(-1)
    // Members with one fixed port cannot share a loopback.
    if (problem === undefined || !asGiven.hasOwnHosts || trial.program.port !== undefined) {
      if (reportsViews) {
        observer.note(advice)
        return asGiven
      }
      if (!isLast) observer.note(`${advice} Waiting longer, in case they are slow.`)
      continue
    }
    const onLoopback = { ...trial, isVirtual: false }
    if (problem.kind === 'binds-localhost') {
      observer.note(`${problem.cause}, so they will share a loopback, with a port each.`)
      return { ...(await observeMembers(onLoopback, observer)), loopbackCause: problem.cause }
    }
    observer.note(`${problem.cause}. Trying them on one loopback, with a port each.`)
    const shared = await observe(onLoopback, LOOPBACK_PATIENCE_SHARE * patienceMs, observer)
    if (shared.contactMs !== undefined) {
      const byPort = 'The members send only if their ports differ'
      return { ...shared, loopbackCause: problem.kind === 'silent' ? byPort : problem.cause }
    }
    if (reportsViews) return asGiven
    advice = shared.failure?.advice ?? advice
    if (!isLast) observer.note('That did not help. Waiting longer, in case they are slow.')
  }
  throw new UserError('the members do not reach each other', { suggestion: advice })
}

/** Starts a cluster and watches its sockets and packets. An exit is no failure here, because later trials explain it better. */
async function observe(
  trial: Trial,
  patienceMs: number,
  observer: TrialObserver,
): Promise<Observation> {
  const reportAtMs = performance.now() + FIRST_REPORT.afterMs
  await using members = await LoggedCluster.start(trial, { environment: {} }, observer)
  const { cluster, network } = members.started
  const forming = { program: trial.program, network }
  const evidence = () => readNetworkEvidence(cluster, forming)
  const isListening = await members.untilListening(members.seed)
  const runtimes = canSeeSockets() ? cluster.pids.flatMap(pidsOfTree).map(runtimeOf) : []
  const { sockets, contacts } = await evidence()
  const seen = {
    trial,
    // A wrapper script's shell is native too.
    runtime: runtimes.find((one) => one !== 'native') ?? runtimes[0],
    hasOwnHosts: !isLoopback(hostOf(members.seed)),
    reportsViews: false,
  }
  const canSeePackets =
    isListening && doAllSend({ sockets, contacts, isCalledLocally: false }) !== undefined
  if (canSeePackets && !sockets.every(isUnreachable)) {
    for (let count = 0; count < JOINERS; count++) await cluster.join({ seeds: [members.seed] })
    await members.untilListening(cluster.addresses.at(-1) ?? '')
    const listeningAtMs = performance.now()
    const haveMet = async () =>
      doAllSend(await evidence()) || members.lines.some(({ text }) => PEER_EVENT.test(text))
    const isFirst = patienceMs === PATIENCES_MS[0]
    const earlyMs = Math.max(FIRST_REPORT.waitMsMin, reportAtMs - performance.now())
    if (isFirst && !(await members.until(haveMet, earlyMs, POLL_MS)) && !members.isOver) {
      const cause = diagnoseNetwork(await evidence())?.cause
      if (cause !== undefined) observer.note(`${cause}. Waiting longer, in case they are slow.`)
    }
    if (await members.until(haveMet, patienceMs - (isFirst ? earlyMs : 0), POLL_MS))
      return { ...seen, contactMs: performance.now() - listeningAtMs }
  }
  trial.signal.throwIfAborted()
  if (cluster.processes.some(({ exit }) => exit?.hasForked))
    throw new UserError(cluster.brokenBy ?? 'the command exited', { suggestion: FORKED_ADVICE })
  if (!canSeePackets || members.isOver)
    return { ...seen, hasFirstExited: cluster.processes[0]?.condition === 'died' }
  const problem = diagnoseNetwork(await evidence())
  const advice = await diagnoseCluster(cluster, forming)
  const adapter = trial.program.adapted?.adapter
  const reportsViews =
    (adapter !== undefined && !speaksContract(adapter)) ||
    members.lines.some(({ text }) => isContractEvent(text))
  return advice === undefined ? seen : { ...seen, reportsViews, failure: { advice, problem } }
}
