/**
 * What a scenario finds on a cluster of any kind. Whatever it does is noted as a fault: that is the truth that
 * members' verdicts are judged by.
 */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { sample } from '../../../agent/protocol/random-choice.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { faultText } from '../../../analysis/formatting/fault-text.ts'
import type { FaultKind, UntimedFault } from '../../../analysis/records/fault.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { Cluster } from '../../cluster/members/cluster.ts'
import { UserError } from '../../machine/errors.ts'
import { conditionsProblems } from '../../network/conditions/conditions.ts'
import type { Disturbance } from '../../network/virtual-network.ts'
import type { Traits } from '../../subjects/adapter.ts'
import type { EndFault, FaultLog } from '../recording/fault-log.ts'
import { packetFaults } from '../recording/packet-faults.ts'
import type { TimelineLog } from '../recording/timeline-log.ts'
import {
  checkMisconfiguration,
  misconfigurationFaults,
  restartMisconfigured,
} from './misconfiguration.ts'
import type { Act } from './perform.ts'
import type { End, Member, Misconfiguration, Stage } from './scenario.ts'
import { checkMembers, MemberStarter } from './starting.ts'
import { waitUntil } from './wait-until.ts'

export type StageParts = {
  readonly cluster: Cluster
  readonly faults: FaultLog
  readonly timeline: TimelineLog
  readonly protocol: ProtocolConfig
  readonly program?: Traits | undefined
  /** Uniform in [0, 1), from the run's seed. */
  readonly random: () => number
  /** When the measured part is meant to end, by the cluster's clock; infinite where the scenario decides. */
  readonly endsAtNs: number
  readonly signal: AbortSignal
  readonly warn: (warning: Warning) => void
  /** Tells the person who watches. */
  readonly note: (text: string) => void
}

/** What a crowded machine may add to any deadline. */
const SLACK_MS = 10_000
const FLUSH_MS = 500

export function stageOn(parts: StageParts, act: Act): Stage {
  const { cluster, faults, protocol, random, endsAtNs, signal, note } = parts
  const starter = new MemberStarter(cluster, faults)

  /** Nobody may have noticed what is over now. */
  const agreedStill = () => {
    if (cluster.convergedAtNs !== undefined) faults.agreed(cluster.nowNs())
  }

  /** What has just been done to a member; what it returns undoes it. */
  const begun = (
    kind: FaultKind,
    member: Member,
    startedAtNs: number,
    undo: () => Promise<void> | void,
  ): End => {
    const ended = faults.add({ kind, from: null, to: [member], amount: null, startedAtNs })
    return () =>
      act(async () => {
        if (kind !== 'pause') starter.checkRestartable('restart', member)
        ended(cluster.nowNs())
        try {
          await undo()
        } catch (error) {
          ended(undefined)
          throw error
        }
        agreedStill()
      })
  }

  const end = (kind: 'crash' | 'leave', member: Member) =>
    act(async () => {
      // What it has measured so far would otherwise end with it.
      await cluster.report(FLUSH_MS, signal, [member])
      const atNs = await (kind === 'crash' ? cluster.kill(member) : cluster.leave(member))
      note(kind === 'crash' ? `killed ${member}` : `${member} has left`)
      return begun(kind, member, atNs, () => cluster.restart(member))
    })

  /** Announces and records faults that start and end together. */
  const record = (
    injected: readonly UntimedFault[],
    startedAtNs: number,
    disturbance?: Disturbance,
  ): EndFault => {
    const ends = injected.map((fault) => {
      note(faultText(fault))
      return faults.add({ ...fault, startedAtNs }, disturbance)
    })
    return (atNs) => {
      for (const ended of ends) ended(atNs)
    }
  }

  const misconfigure = (member: Member, settings: Misconfiguration): Promise<End> =>
    act(async () => {
      checkMisconfiguration(cluster, settings)
      if (!cluster.running.includes(member)) {
        throw new UserError(`cannot misconfigure ${member}: it is not a running member`, {
          exitCode: 2,
        })
      }
      await cluster.report(FLUSH_MS, signal, [member])
      const ended = record(misconfigurationFaults(member, settings), await cluster.leave(member))
      await restartMisconfigured(cluster, member, settings)
      return () =>
        act(async () => {
          // A graceful leave under a duplicate name would announce the other member's departure.
          await cluster.kill(member)
          const atNs = cluster.nowNs()
          ended(atNs)
          faults.restarted(member, atNs)
          await cluster.restart(member)
          agreedStill()
        })
    })

  const start = <T>(begin: () => Promise<T>, describe: (result: T) => string) =>
    act(async () => {
      const result = await begin()
      note(describe(result))
      agreedStill()
      return result
    })

  /** Waits for what members should come to think, and warns when they do not. Only a full wait shows a failure. */
  const expect = (isSo: () => boolean, missing: string, advice: string, timeoutMs = Infinity) =>
    act(async () => {
      const patienceMs = longestDetectionMs(parts, cluster.addresses.length)
      const waitMs = Math.min(timeoutMs, patienceMs)
      if (await cluster.until(isSo, waitMs, signal)) return true
      const message = `${missing} after ${Math.round(waitMs / 1000)} s`
      const warning: Warning =
        waitMs < patienceMs
          ? {
              code: 'stopped-waiting',
              message: `${message}, when the scenario stopped waiting`,
              advice: 'A member that joins a large cluster can need longer to learn of all peers.',
            }
          : { code: 'not-agreed', message, advice }
      if (!signal.aborted) parts.warn(warning)
      return false
    })

  return {
    get members() {
      return cluster.running
    },
    probeIntervalMs: protocol.probeIntervalMs,
    wait: (durationMs) => act(() => cluster.wait(durationMs, signal)),
    nowMs: () => parts.timeline.nowS() * 1000,
    leftMs: () => (endsAtNs - cluster.nowNs()) / 1e6,
    random,
    pick: (from, count) => sample(from, count, random),
    crash: (member) => end('crash', member),
    leave: (member) => end('leave', member),
    pause: (member) =>
      act(async () => {
        cluster.pause(member)
        note(`${member} is paused`)
        return begun('pause', member, cluster.nowNs(), () => cluster.resume(member))
      }),
    misconfigure,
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
    disturb: (conditions) =>
      act(async () => {
        if (cluster.disturb === undefined) {
          throw new UserError('network faults need the virtual network', {
            suggestion: "Add needs: ['network'] to the scenario.",
          })
        }
        const [problem] = conditionsProblems(conditions)
        if (problem !== undefined) throw new UserError(problem)
        const disturbance = await cluster.disturb(conditions)
        const ended = record(packetFaults(conditions), disturbance.atNs, disturbance)
        return () =>
          act(async () => {
            ended(await disturbance.end())
            agreedStill()
          })
      }),
    agreed: (timeoutMs) =>
      expect(
        () => cluster.convergedAtNs !== undefined,
        'not all members saw each other alive',
        'Later measurements come from a cluster that had not converged.',
        timeoutMs,
      ),
    declaredDead: (member) =>
      expect(
        () => cluster.views.isGoneForAll(member),
        `not all members had declared ${member} dead`,
        'The views over time in the report show which members detected the failure, and when.',
      ),
    view: (member) => cluster.viewOf(member),
    until: (condition, timeoutMs) => act(() => waitUntil(cluster, condition, timeoutMs, signal)),
    timeline() {
      const { timeline } = parts
      if (timeline.isDetailed) return { ...timeline.snapshot(), nowS: timeline.nowS() }
      throw new UserError('no timeline is being recorded', {
        suggestion: "Add needs: ['timeline'] to the scenario.",
      })
    },
    mark(name, members = []) {
      checkMembers(cluster, 'mark', members)
      if (!signal.aborted) parts.timeline.mark(String(name), members)
    },
    note,
  }
}

/**
 * An upper bound for SWIM (two probe rounds, the worst local health, an unconfirmed suspicion and dissemination), or
 * twice the implementation's own prediction for a member that has just started, whichever is longer.
 */
function longestDetectionMs({ protocol, program }: StageParts, members: number): number {
  const suspicionMs = suspicionTimeoutMs(protocol, members, 0)
  const probingMs = protocol.probeIntervalMs * (2 * members + protocol.localHealthMax + 10)
  const predictedMs = program?.predictDetection?.(protocol, members, 0).maxMs ?? 0
  return Math.max(probingMs + suspicionMs, 2 * predictedMs) + SLACK_MS
}
