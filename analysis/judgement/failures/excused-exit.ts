/** Decides whether a member's exit was a correct response to what happened to it. A crash never is. */

import { isCrash } from '../../readers/crash-report.ts'
import type { Conduct } from '../../records/conduct.ts'
import type { Fault } from '../../records/fault.ts'
import { FAULTS, type FaultKind } from '../../records/fault-kinds.ts'
import type { MemberExit } from '../../records/member-exit.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { Life, Timeline } from '../../records/timeline.ts'

type Circumstances = Pick<Conduct, 'hosts' | 'timeline'> & Pick<RunRecord, 'faults'>

export function isExcused(
  exit: MemberExit,
  run: Circumstances,
  stopsItself: RegExp | undefined,
): boolean {
  const { members, memory, lastLines } = exit
  // A member that was killed for lack of memory is at fault only if its own growth caused that.
  if (memory !== undefined) return !memory.isCulprit
  if (isCrash(exit)) return false
  if (stopsItself && lastLines.some((line) => line.search(stopsItself) >= 0)) return true
  return members.every((member) => {
    const deaths = (run.timeline?.lives ?? []).filter(
      (life) => life.member === member && life.exit?.outcome === 'died',
    )
    if (wasOnLostHost(member, run)) return true
    if (deaths.length === 0) return isMisconfigured(member, run.faults)
    // An exit does not say which life it ended, so all of the member's deaths need an excuse.
    return deaths.every((life) => {
      const faults = run.faults.filter((fault) => overlaps(fault, life))
      const gaveUp = exit.signal === null && couldNotJoin(life, faults, run.timeline as Timeline)
      return gaveUp || isMisconfigured(member, faults)
    })
  })
}

function wasOnLostHost(member: string, { hosts }: Circumstances): boolean {
  return (hosts ?? []).some(({ lostAtS, members }) => lostAtS !== null && members.includes(member))
}

function isMisconfigured(member: string, faults: readonly Fault[]): boolean {
  return faults.some(({ kind, to }) => FAULTS[kind].setting !== undefined && to?.includes(member))
}

function overlaps({ startedAtS, endedAtS }: Fault, life: Life): boolean {
  const diedAtS = life.exit?.atS ?? life.startedAtS
  return startedAtS <= diedAtS && (endedAtS === null || endedAtS > life.startedAtS)
}

/** It started during the run and never reached a peer, while a fault affected either it or every one of its seeds. */
function couldNotJoin(life: Life, faults: readonly Fault[], { lives, reports }: Timeline): boolean {
  const { member, startedAtS } = life
  const diedAtS = life.exit?.atS ?? startedAtS
  const hasReachedPeer = reports.some(
    ({ agent, atS }) => agent === member && atS >= startedAtS && atS <= diedAtS,
  )
  if (startedAtS <= 0 || hasReachedPeer) return false
  const isCutOff = faults.some((fault) => hindersPackets(fault) && concerns(fault, member))
  const isOutOfReach = (seed: string): boolean =>
    faults.some(({ kind, to }) => takesAway(kind) && to?.includes(seed))
  // Records of earlier releases do not name the seeds.
  const seeds =
    life.seeds ??
    lives
      .filter((other) => other.member !== member && other.startedAtS < startedAtS)
      .map((other) => other.member)
  return isCutOff || (seeds.length > 0 && seeds.every(isOutOfReach))
}

/** A pause or a long delay loses nothing, but can outlast the time that a member allows for joining. */
function hindersPackets({ kind }: Fault): boolean {
  const { target, losesNothing, amount } = FAULTS[kind]
  if (target === 'process') return kind === 'pause'
  return kind !== 'replay' && (!losesNothing || amount?.unit === 'milliseconds')
}

function takesAway(kind: FaultKind): boolean {
  return FAULTS[kind].outage !== undefined || FAULTS[kind].target === 'host'
}

/** For a fault of packets, null stands for all members. */
function concerns({ kind, from, to }: Fault, member: string): boolean {
  const ends = FAULTS[kind].target === 'link' ? [from, to] : [to]
  return ends.some((members) => members === null || members.includes(member))
}
