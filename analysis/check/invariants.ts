/** The invariants that must hold throughout every case. */

import { formatCount } from '../formatting/format.ts'
import { isListed, runningAt, transitionsOf } from '../metrics/detection/member-lists.ts'
import type { Life } from '../records/timeline.ts'
import { UNKNOWN_MEMBER } from '../records/traffic.ts'
import type { JudgedExpectation } from './expectations.ts'
import type { Limits } from './limits.ts'
import { type History, MARKS } from './verdict.ts'

/** Shorter bursts are normal, for example when held packets are released. */
const FLOOD_S = 3
/** Success, and what shells and runtimes return after SIGINT, SIGKILL or SIGTERM. */
const ORDERLY_CODES = [0, 130, 137, 143]
const CRASH_SIGNALS = ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE']

export function brokenInvariant(history: History, limits: Limits): JudgedExpectation | undefined {
  return flood(history, limits) ?? unexpectedExit(history, limits) ?? bystanderRemoved(history)
}

function unexpectedExit(
  { lives }: History,
  { leavesBySignal }: Limits,
): JudgedExpectation | undefined {
  const isCrash = ({ outcome, code, signal }: NonNullable<Life['exit']>) =>
    outcome === 'died' ||
    CRASH_SIGNALS.includes(signal ?? '') ||
    (outcome === 'stopped' && !leavesBySignal && !ORDERLY_CODES.includes(code ?? 0))
  const [firstCrash] = lives
    .flatMap(({ member, exit }) => (exit !== null && isCrash(exit) ? { member, ...exit } : []))
    .sort((one, other) => one.atS - other.atS)
  if (firstCrash === undefined) return undefined
  const { member, signal, code, atS } = firstCrash
  return exited(
    `${member} exited with ${signal === null ? `code ${code}` : `signal ${signal}`}`,
    atS,
  )
}

export const NO_EXITS = 'no member crashes, or exits unless it is stopped'

export function exited(observed: string, atS: number): JudgedExpectation {
  return { state: 'violated', reason: 'exited', expected: NO_EXITS, observed, atS }
}

/** Checks for a member that hung at startup. Used when the scenario gave up waiting for a member to start. */
export function hungAtStart({ lives, endS }: History): JudgedExpectation | undefined {
  const life = lives.find(({ readyAtS }) => readyAtS === null)
  if (life === undefined) return undefined
  return {
    state: 'violated',
    reason: 'unresponsive',
    expected: 'a member that starts in a running cluster becomes ready',
    observed: `${life.member} never became ready`,
    atS: endS,
  }
}

/**
 * Finds a removal between two members that no fault affected. By default, start-up is ignored, because members compete
 * for the CPU then.
 */
export function bystanderRemoved(history: History, fromS = 0): JudgedExpectation | undefined {
  const affectedMarks = history.marks.filter(({ name }) => name === MARKS.affected)
  const isBystander = (member: string, atS: number) =>
    runningAt(history, atS).includes(member) &&
    !affectedMarks.some((mark) => mark.atS <= atS && mark.members.includes(member))
  const removal = transitionsOf(history, history.endS).find(
    ({ atS, agent, member, before, after }) =>
      atS >= fromS &&
      isListed(before) &&
      !isListed(after) &&
      isBystander(agent, atS) &&
      isBystander(member, atS),
  )
  if (removal === undefined) return undefined
  return {
    state: 'violated',
    reason: 'false-positive',
    expected: 'members that no fault affects keep listing each other',
    observed: `${removal.agent} reported ${removal.member} as ${removal.after}: a false positive, unless that member hung`,
    atS: removal.atS,
    pairs: [removal],
  }
}

export function flood(
  { traffic, lives }: History,
  { floodPacketsPerS }: Limits,
): JudgedExpectation | undefined {
  const floodedS = new Map<string, number>()
  for (const { member, fromS, toS, udp, tcp } of traffic ?? []) {
    // Of what unknown members sent, one of them has sent at least an equal share.
    const senders = member === UNKNOWN_MEMBER ? lives.length : 1
    const rate = (udp.packets + tcp.packets) / (toS - fromS) / senders
    const durationS = rate > floodPacketsPerS ? (floodedS.get(member) ?? 0) + toS - fromS : 0
    floodedS.set(member, durationS)
    if (durationS < FLOOD_S) continue
    return {
      state: 'violated',
      reason: 'flood',
      expected: `no member sends more than ${formatCount(floodPacketsPerS)} packets/s for ${FLOOD_S} s`,
      observed: `${member === UNKNOWN_MEMBER ? 'a member' : member} sent ${formatCount(rate)} packets/s`,
      atS: toS,
    }
  }
  return undefined
}
