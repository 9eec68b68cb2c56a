/** Describes how the cluster failed to recover after a fault or by the end of the run. */

import { plural } from '../../formatting/format.ts'
import { outagesOf } from '../../metrics/detection/outages.ts'
import { omitsJoins } from '../../metrics/detection/reported-states.ts'
import { hasNotConverged } from '../../metrics/record-warnings.ts'
import type { RunRecord } from '../../records/run-record.ts'

/**
 * `failure`: the scenario waited for recovery and timed out. `concern`: the run may just have ended too soon.
 */
type Recovery = { readonly failure?: string; readonly concern?: string | undefined }

/** `hasWaited`: the scenario gave up waiting for the members to agree. */
export function recoveryOf(record: RunRecord, hasWaited: boolean): Recovery {
  if (omitsJoins(record)) {
    const isUnexplained = hasWaited && record.detection.every(({ allDeadS }) => allDeadS !== null)
    const concern =
      'a later crash was not reported by every survivor, so a restarted member may not have rejoined'
    return isUnexplained ? { concern } : {}
  }
  const unhealed = unhealedText(record)
  if (unhealed !== undefined)
    return hasWaited ? { failure: unhealed } : { concern: `${unhealed} by the end of the run` }
  // A scenario ends as soon as the cluster converges, so the last entry of `sizes` predates that convergence.
  const hasJustAgreed = record.faults.some(
    ({ agreedAtS }) => agreedAtS !== null && agreedAtS >= 0.995 * record.durationS,
  )
  if (hasNotConverged(record) || (hasJustAgreed && !hasWaited)) return {}
  const isSlow = hasWaited && record.detection.every(({ allDeadS }) => allDeadS !== null)
  const concern =
    missingMembersText(record) ?? (isSlow ? 'the cluster did not converge in time' : undefined)
  return { concern }
}

/** Describes a restarted member that did not rejoin, or a fault after which the cluster did not reconverge. */
function unhealedText({
  detection,
  faults,
  measuredUnder,
  durationS,
}: RunRecord): string | undefined {
  // No rejoin time is recorded if all survivors restarted too. Reconvergence then shows that the member rejoined.
  const hasAgreedAfter = (atS: number): boolean =>
    faults.some(({ agreedAtS }) => agreedAtS !== null && atS <= agreedAtS && agreedAtS <= durationS)
  const notRejoined = detection.filter(
    ({ backAtS, rejoinedAtS }) =>
      backAtS !== null && rejoinedAtS === null && !hasAgreedAfter(backAtS),
  )
  if (notRejoined.length > 0) {
    const members = new Set(notRejoined.map(({ member }) => member)).size
    return `${plural(members, 'restarted member')} did not rejoin for every survivor`
  }
  // Records of format 1 have no time of reconvergence.
  if (measuredUnder.methodVersion === 1) return undefined
  const nonCrashFaults = faults.filter(({ kind }) => kind !== 'crash' && kind !== 'died')
  const isUnhealed = nonCrashFaults.some(
    ({ endedAtS, agreedAtS }) => endedAtS !== null && agreedAtS === null,
  )
  return isUnhealed ? 'the cluster did not reconverge' : undefined
}

/** Reports if, at the end of the run, some member saw fewer members alive than were running. */
function missingMembersText({ sizes, faults, config, outcome }: RunRecord): string | undefined {
  const smallestView = sizes?.at(-1)?.least
  if (smallestView === undefined || outcome !== 'complete') return undefined
  const outages = outagesOf(faults)
  const joined = new Set(faults.flatMap(({ kind, to }) => (kind === 'join' ? (to ?? []) : [])))
  const gone = new Set(outages.flatMap(({ member, toS }) => (Number.isFinite(toS) ? [] : member)))
  const running = config.nodes + joined.size - gone.size
  if (smallestView >= running) return undefined
  return `at the end, a member saw only ${smallestView} of the ${running} running members alive`
}
