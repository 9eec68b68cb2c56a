/** Finds the damage that may have caused a crash. */
import { type Failure, isCrashKind } from '../../../analysis/judgement/failures/failure.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Mutation } from '../../network/damage/damage-log.ts'

/** A crash is noticed a little late, and more datagrams arrive meanwhile. A member that has crashed accepts no stream. */
const CANDIDATES = { udp: 8, tcp: 2 }
const WINDOW_S = 2

/** The mutations of the last packets that the first crashed member received. Empty if there were none. */
export function lastDamageOf(
  { network, faults, crashes = [], durationS }: RunRecord,
  failures: readonly Failure[],
): Mutation[] {
  const member = failures.find(({ kind }) => isCrashKind(kind))?.member
  if (!member) return []
  const crashedAtS = Math.min(
    durationS,
    ...faults.flatMap(({ kind, to, startedAtS }) =>
      kind === 'died' && to?.includes(member) ? startedAtS : [],
    ),
    ...crashes.flatMap(({ members, atS }) => (members.includes(member) ? atS : [])),
  )
  const received = (network?.mutations ?? []).filter(
    ({ to, atS }) =>
      member.startsWith(`${to}:`) && crashedAtS - WINDOW_S < atS && atS <= crashedAtS,
  )
  return (['tcp', 'udp'] as const).flatMap((protocol) => {
    const seeds = received.filter((one) => one.protocol === protocol).map(({ seed }) => seed)
    return [...new Set(seeds.slice(-CANDIDATES[protocol]))].map((seed) => ({ protocol, seed }))
  })
}
