/**
 * Implements the scenario API (`Stage`) for a cluster on any backend. Every injected fault is logged, and that log is
 * the ground truth for detection times and false positives.
 */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { sample } from '../../../agent/protocol/random-choice.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { faultText } from '../../../analysis/formatting/fault-text.ts'
import type { UntimedFault } from '../../../analysis/records/fault.ts'
import type { FaultKind } from '../../../analysis/records/fault-kinds.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Cluster } from '../../cluster/members/cluster.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { type Conditions, conditionsProblems } from '../../network/conditions/conditions.ts'
import type { Disturbance } from '../../network/virtual-network.ts'
import type { Traits } from '../../subjects/adapter.ts'
import type { EndFault, FaultLog } from '../record/fault-log.ts'
import { packetFaults } from '../record/packet-faults.ts'
import type { TimelineLog } from '../record/timeline-log.ts'
import type { Act } from './execute-scenario.ts'
import {
  checkMisconfiguration,
  misconfigurationFaults,
  restartMisconfigured,
} from './misconfiguration.ts'
import { amongPeers } from './peer-stage.ts'
import type { DrivenStage, End, Member, Misconfiguration, Stage } from './scenario.ts'
import { checkMembers, MemberStarter } from './starting.ts'
import { waitUntil } from './wait-until.ts'

export type StageParts = {
  readonly cluster: Cluster
  readonly faults: FaultLog
  readonly timeline: TimelineLog
  readonly protocol: ProtocolConfig
  readonly program: Traits
  /** Uniform in [0, 1), from the run's seed. */
  readonly random: () => number
  /** The planned end of the measurement, by the cluster's clock; infinite if the scenario decides when it ends. */
  readonly endsAtNs: number
  readonly signal: AbortSignal
  readonly warn: (warning: Finding) => void
  /** Prints a progress message. */
  readonly note: (text: string) => void
}

/** Added to every deadline, to allow for a busy machine. */
const SLACK_MS = 10_000
const FLUSH_MS = 500

type Context = StageParts & { readonly act: Act; readonly starter: MemberStarter }

/** The operations are closures, because scenarios may destructure the stage. */
export function stageOn(parts: StageParts, act: Act): DrivenStage {
  const { cluster, faults, timeline, protocol, random, endsAtNs, signal, note } = parts
  const context = { ...parts, act, starter: new MemberStarter(cluster, faults) }
  const readyOf = (member: Member) =>
    signal.aborted ? undefined : timeline.activeLifeOf(member)?.ready
  const stage: DrivenStage = {
    get members() {
      return cluster.running
    },
    probeIntervalMs: protocol.probeIntervalMs,
    wait: (durationMs) => act(() => cluster.wait(durationMs, signal)),
    nowMs: () => timeline.nowS() * 1000,
    leftMs: () => (endsAtNs - cluster.nowNs()) / 1e6,
    plannedMs: () => timeline.secondsAt(endsAtNs) * 1000,
    random,
    pick: (from, count) => sample(from, count, random),
    crash: (member) => act(() => stopMember(context, 'crash', member)),
    leave: (member) => act(() => stopMember(context, 'leave', member)),
    pause: (member) => act(async () => pauseMember(context, member)),
    misconfigure: (member, settings) => act(() => misconfigure(context, member, settings)),
    disturb: (conditions) => act(() => disturb(context, conditions)),
    ...startOperations(context),
    ...waitOperations(context),
    publish: (member, payload) =>
      readyOf(member)?.updates !== undefined &&
      cluster.running.includes(member) &&
      cluster.publish?.(member, payload) === true,
    exercise: (member, seed) =>
      readyOf(member)?.exercise === true && cluster.exercise?.(member, seed) === true,
    sampleLevels: () => act(() => timeline.sampleLevels(cluster, signal)),
    view: (member) => cluster.viewOf(member),
    timeline() {
      if (timeline.isDetailed) return { ...timeline.snapshot(), nowS: timeline.nowS() }
      throw new UserError('no timeline is being recorded', {
        suggestion: "Add needs: ['timeline'] to the scenario.",
      })
    },
    mark(name, members = []) {
      checkMembers(cluster, 'mark', members)
      if (!signal.aborted) timeline.mark(String(name), members)
    },
    note,
  }
  return cluster.peers === undefined ? stage : amongPeers(stage, cluster.peers, context)
}

async function stopMember(context: Context, kind: 'crash' | 'leave', member: Member): Promise<End> {
  const { cluster, signal, note } = context
  // The member's unreported probe cycles would otherwise be lost when it stops.
  await cluster.report(FLUSH_MS, signal, [member])
  const atNs = await (kind === 'crash' ? cluster.kill(member) : cluster.leave(member))
  note(kind === 'crash' ? `killed ${member}` : `${member} has left`)
  return logOutage(context, kind, member, atNs, () => cluster.restart(member))
}

function pauseMember(context: Context, member: Member): End {
  const { cluster, note } = context
  cluster.pause(member)
  note(`${member} is paused`)
  return logOutage(context, 'pause', member, cluster.nowNs(), () => cluster.resume(member))
}

/** Logs an outage that has just begun. The returned function ends it by calling `undo`. */
function logOutage(
  context: Context,
  kind: FaultKind,
  member: Member,
  startedAtNs: number,
  undo: () => Promise<void> | void,
): End {
  const { cluster, faults, starter, act } = context
  const endFault = faults.add({ kind, from: null, to: [member], amount: null, startedAtNs })
  return () =>
    act(async () => {
      if (kind !== 'pause') starter.checkRestartable('restart', member)
      endFault(cluster.nowNs())
      try {
        await undo()
      } catch (error) {
        endFault(undefined)
        throw error
      }
      logIfConverged(context)
    })
}

async function misconfigure(
  context: Context,
  member: Member,
  settings: Misconfiguration,
): Promise<End> {
  const { cluster, faults, signal, act } = context
  checkMisconfiguration(cluster, settings)
  if (!cluster.running.includes(member)) {
    refuse(`cannot misconfigure ${member}: it is not a running member`)
  }
  await cluster.report(FLUSH_MS, signal, [member])
  const endFaults = logFaults(
    context,
    misconfigurationFaults(member, settings),
    await cluster.leave(member),
  )
  await restartMisconfigured(cluster, member, settings)
  return () =>
    act(async () => {
      // Kill the member: a graceful leave under a duplicate name would announce the departure of the name's real owner.
      await cluster.kill(member)
      const atNs = cluster.nowNs()
      endFaults(atNs)
      faults.restarted(member, atNs)
      await cluster.restart(member)
      logIfConverged(context)
    })
}

async function disturb(context: Context, conditions: Conditions): Promise<End> {
  const { cluster, act } = context
  if (cluster.disturb === undefined) {
    throw new UserError('network faults need the virtual network', {
      suggestion: "Add needs: ['network'] to the scenario.",
    })
  }
  const [problem] = conditionsProblems(conditions)
  if (problem !== undefined) throw new UserError(problem)
  const disturbance = await cluster.disturb(conditions)
  const endFaults = logFaults(context, packetFaults(conditions), disturbance.atNs, disturbance)
  return () =>
    act(async () => {
      endFaults(await disturbance.end())
      logIfConverged(context)
    })
}

/** Announces and logs faults that start and end together. */
function logFaults(
  { faults, note }: Context,
  injected: readonly UntimedFault[],
  startedAtNs: number,
  disturbance?: Disturbance,
): EndFault {
  const ends = injected.map((fault) => {
    note(faultText(fault))
    return faults.add({ ...fault, startedAtNs }, disturbance)
  })
  return (atNs) => {
    for (const end of ends) end(atNs)
  }
}

/** Records convergence at once if no member noticed the fault that just ended, because no event will report it then. */
function logIfConverged({ cluster, faults }: Context): void {
  if (cluster.views.agreedSinceNs !== undefined) faults.agreed(cluster.nowNs())
}

function startOperations(context: Context): Pick<Stage, 'join' | 'move' | 'replace'> {
  const { starter, act, note } = context
  const start = <T>(begin: () => Promise<T>, describe: (result: T) => string) =>
    act(async () => {
      const result = await begin()
      note(describe(result))
      logIfConverged(context)
      return result
    })
  return {
    join: (options = {}) =>
      start(
        () => starter.join(options),
        (address) => `started a new member at ${address}`,
      ),
    move: (member, options = {}) =>
      start(
        () => starter.move(member, options),
        (address) => `moved ${member} to ${address}`,
      ),
    replace: (member, options = {}) =>
      start(
        () => starter.replace(member, options),
        () => `replaced ${member} with a new member`,
      ),
  }
}

/** The time that a restarted member gets to rejoin, if its peers would not report it. */
const UNSEEN_REJOIN = { intervals: 5, minMs: 5000 }

function waitOperations(context: Context): Pick<Stage, 'agreed' | 'declaredDead' | 'until'> {
  const { cluster, signal, act, warn } = context
  /** Waits for a state of the members' views, and warns if it is not reached. A shortened wait gets a milder warning. */
  const waitOrWarn = (
    isReached: () => boolean,
    problemText: string,
    advice: string,
    timeoutMs = Infinity,
    sufficesInTheEnd = (): boolean => false,
  ) =>
    act(async () => {
      const fullWaitMs = longestDetectionMs(context, cluster.addresses.length)
      const waitMs = Math.min(timeoutMs, fullWaitMs)
      if ((await cluster.until(isReached, waitMs, signal)) || sufficesInTheEnd()) return true
      const message = `${problemText} after ${Math.round(waitMs / 1000)} s`
      const warning: Finding =
        waitMs < fullWaitMs
          ? {
              code: 'stopped-waiting',
              message: `${message}, when the scenario stopped waiting`,
              advice: 'A member that joins a large cluster can need longer to learn of all peers.',
            }
          : { code: 'not-agreed', message, advice }
      if (!signal.aborted) warn(warning)
      return false
    })
  const allowRejoin = async (): Promise<boolean> => {
    const { intervals, minMs } = UNSEEN_REJOIN
    await cluster.wait(Math.max(minMs, intervals * context.protocol.probeIntervalMs), signal)
    return false
  }
  return {
    agreed: (timeoutMs) =>
      cluster.omitsJoins
        ? act(allowRejoin)
        : waitOrWarn(
            () => cluster.views.agreedSinceNs !== undefined,
            'not all members saw each other alive',
            'Later measurements come from a cluster that had not converged.',
            timeoutMs,
          ),
    declaredDead: (member) =>
      waitOrWarn(
        () =>
          cluster.hasPartialViews
            ? haveAllDeclaredDead(cluster, member)
            : cluster.views.isGoneForAll(member),
        `not all members had declared ${member} dead`,
        'The views over time in the report show which members detected the failure, and when.',
        Infinity,
        // The members that stayed silent may really not have known it.
        () => !cluster.omitsJoins && cluster.views.isGoneForAll(member),
      ),
    until: (condition, timeoutMs) => act(() => waitUntil(cluster, condition, timeoutMs, signal)),
  }
}

/** Includes the survivors that never reported the member's join, and ignores the deaths of its earlier lives. */
function haveAllDeclaredDead({ running, views, lives }: Cluster, member: string): boolean {
  const startedAtNs = lives.findLast((life) => life.member === member)?.startedAtNs ?? 0
  return running.every((agent) => {
    const { state, sinceNs = 0 } = views.of(agent, member) ?? {}
    return agent === member || ((state === 'dead' || state === 'reaped') && sinceNs >= startedAtNs)
  })
}

/**
 * An upper bound for SWIM (two probe rounds, the worst local health, an unconfirmed suspicion and dissemination), or
 * twice the implementation's own prediction for a member that has just started, whichever is longer.
 */
function longestDetectionMs({ protocol, program }: StageParts, members: number): number {
  const suspicionMs = suspicionTimeoutMs(protocol, members, 0)
  const probingMs = protocol.probeIntervalMs * (2 * members + protocol.localHealthMax + 10)
  const predictedMs = program.predictDetection?.(protocol, members, 0).maxMs ?? 0
  return Math.max(probingMs + suspicionMs, 2 * predictedMs) + SLACK_MS
}
