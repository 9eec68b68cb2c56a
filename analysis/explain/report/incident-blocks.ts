/** The blocks that only the HTML page shows: a timeline lane per member, and reachability matrices. */

import { shortNames } from '../../charts/short-names.ts'
import {
  asideOf,
  type Block,
  type Cell,
  chartsOf,
  part,
  presentOf,
  tableOf,
} from '../../documents/document.ts'
import { formatCount, plural } from '../../formatting/format.ts'
import { withoutRandomSuffix } from '../../readers/member-labels.ts'
import type { Diagnosis } from '../diagnose.ts'
import { hasPurpose, MISSED_PINGS } from '../history/events.ts'
import type { Event } from '../model/event.ts'
import { usesUdp } from '../products/profile.ts'
import { type Lane, memberLanesChart } from './member-lanes.ts'
import { timeText } from './time-text.ts'

const LANES_MAX = 24
const GROUP_LANES_MAX = 6
const MATRIX_MAX = 12
const OBSERVERS_MIN = 4
/** Longer names do not fit beside a lane. */
const NAME_LENGTH_MAX = 22
const NATURAL_ORDER = new Intl.Collator('en', { numeric: true })

/** Whether an event shows that a protocol worked or failed; undefined if it shows neither. */
type OutcomeOf = (event: Event) => boolean | undefined

const probeOutcome: OutcomeOf = ({ signal, traits }) => {
  if (signal === 'probe:acked') return true
  return MISSED_PINGS.includes(signal) || (traits.kind === 'suspicion' && traits.isLogged)
    ? false
    : undefined
}
const connectionOutcome: OutcomeOf = ({ signal, traits }) => {
  if (signal === 'probe:tcp-only' || signal === 'stream:ok') return true
  return traits.kind === 'stream' ? false : undefined
}

export function incidentBlocks(diagnosis: Diagnosis): Block[] {
  const { history, incidents, members, clock } = diagnosis
  const inOrder = (names: readonly string[]): string[] => names.toSorted(NATURAL_ORDER.compare)
  const membersWithLane = new Set<string>()
  // A member has one lane, under its most important incident.
  const byIncident = incidents.map(({ scope, members: incidentMembers }) =>
    scope.kind === 'cluster'
      ? []
      : inOrder(incidentMembers).filter(
          (one) => !membersWithLane.has(one) && membersWithLane.add(one),
        ),
  )
  const affected = new Set([
    ...byIncident.flatMap((incidentMembers) => incidentMembers.slice(0, 2)),
    ...membersWithLane,
  ])
  const unaffected = inOrder(members.filter((member) => !affected.has(member)))
  const shortName = distinctNames([...affected, ...unaffected])
  const lanesOf = (names: readonly string[], max: number, overflowNoun: string): Lane[] =>
    names.length <= max
      ? names.map((member) => ({ label: shortName(member), members: [member] }))
      : [
          ...lanesOf(names.slice(0, max - 1), max, overflowNoun),
          { label: plural(names.length - max + 1, overflowNoun), members: names.slice(max - 1) },
        ]
  const incidentLanes = byIncident.flatMap((incidentMembers) =>
    lanesOf(incidentMembers, GROUP_LANES_MAX, 'similar member'),
  )
  const overflow = incidentLanes.splice(LANES_MAX).flatMap((lane) => lane.members)
  const healthyMax = members.length <= MATRIX_MAX ? MATRIX_MAX : 1
  const allLanes = [
    ...incidentLanes,
    ...lanesOf(overflow, 1, 'more affected member'),
    ...lanesOf(unaffected, healthyMax, affected.size > 0 ? 'other member' : 'member'),
  ]
  const lanesChart =
    clock === 'none' || allLanes.length === 0
      ? undefined
      : memberLanesChart(diagnosis, allLanes, (atS) => timeText(atS, diagnosis))
  // Prefer members whose log or traffic is in the input, because the matrix rows of the others would be empty.
  const observers = unaffected.toSorted(
    (a, b) =>
      Number(history.writers.has(b)) - Number(history.writers.has(a)) ||
      history.of(b).length - history.of(a).length,
  )
  const sample = [
    ...[...affected].slice(0, MATRIX_MAX - Math.min(unaffected.length, OBSERVERS_MIN)),
  ]
  sample.push(...inOrder(observers.slice(0, MATRIX_MAX - sample.length)))
  const matrices = presentOf([
    matrix(usesUdp(history.profile) ? 'UDP' : 'Probes', probeOutcome, sample, shortName, diagnosis),
    matrix('TCP', connectionOutcome, sample, shortName, diagnosis),
  ])
  const omitted =
    members.length > sample.length
      ? `Showing ${sample.length} of ${members.length} members, affected ones first. `
      : ''
  const legend = `${omitted}Rows are senders, columns are targets. ✓ counts successes and ✗ reports of failure, highlighted if a finding rests on them; · means no evidence. Logs omit most successes.`
  return presentOf([
    lanesChart && part('detail', 'lanes', 'Timeline', [chartsOf([lanesChart])]),
    part(
      'detail',
      'reachability',
      'Reachability',
      matrices.length === 0 ? [] : [asideOf(legend), ...matrices],
    ),
  ])
}

/**
 * Returns a function that shortens long names. It drops the ReplicaSet hash and the start of a name, and keeps the
 * suffix that distinguishes pods.
 */
export function distinctNames(members: readonly string[]): (member: string) => string {
  const wordsOf = (name: string): string[] => withoutRandomSuffix(name).split('-')
  const abbreviated = (name: string): string => {
    const words = wordsOf(name)
    if (name.length <= NAME_LENGTH_MAX || words.length < 3) return words.join('-')
    const hasHash = /^(?=.*\d)[a-z\d]{8,10}$/.test(words.at(-2) ?? '')
    const head = words.slice(0, hasHash ? -2 : -1).join('-')
    const maxHeadChars = NAME_LENGTH_MAX - (words.at(-1) ?? '').length
    return `${head.length > maxHeadChars ? `…${head.slice(-Math.max(1, maxHeadChars))}` : head}-${words.at(-1)}`
  }
  const byAbbreviation = Map.groupBy(members, abbreviated)
  const shortAddress = shortNames(members)
  return (member) =>
    byAbbreviation.get(abbreviated(member))?.length === 1
      ? shortAddress(abbreviated(member))
      : shortAddress(member)
}

function matrix(
  protocol: string,
  outcomeOf: OutcomeOf,
  members: readonly string[],
  shortName: (member: string) => string,
  { history, findings: problems }: Diagnosis,
): Block | undefined {
  const symptoms = new Set(problems.flatMap((problem) => problem.symptoms))
  const cellOf = (events: readonly Event[] = []): Cell => {
    const failures = events.filter((event) => outcomeOf(event) === false)
    const successes = events
      .filter(outcomeOf)
      .reduce(
        (sum, { signal }) => sum + (signal === 'probe:tcp-only' ? 1 : history.successWeight),
        0,
      )
    if (failures.length + successes === 0) return '·'
    const text = [
      successes > 0 && `✓ ${formatCount(successes)}`,
      failures.length > 0 && `✗ ${formatCount(failures.length)}`,
    ]
      .filter(Boolean)
      .join(' ')
    return { text, tone: failures.some((event) => symptoms.has(event)) ? 'bad' : undefined }
  }
  const rows = members.map((sender): Cell[] => {
    const byTarget = Map.groupBy(history.of(sender), (event) =>
      hasPurpose(event, 'inbound') ? event.observer : event.subject,
    )
    return [
      shortName(sender),
      ...members.map((target) => (target === sender ? '·' : cellOf(byTarget.get(target)))),
    ]
  })
  if (rows.every((row) => row.slice(1).every((cell) => cell === '·'))) return undefined
  return tableOf(`Reachability: ${protocol}`, {
    columns: [protocol, ...members.map(shortName)],
    rows,
  })
}
