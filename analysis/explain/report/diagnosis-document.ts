/** The report of `explain` and `watch`: incidents first, then suspicions and what the input covered. */

import {
  asideOf,
  type Block,
  type Document,
  part,
  presentOf,
  tableOf,
  textOf,
  type VerdictBlock,
  warningsOf,
} from '../../documents/document.ts'
import { formatCount, plural } from '../../formatting/format.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import { decide, headlineOf } from '../../judgement/decide.ts'
import type { Fault } from '../../records/fault.ts'
import type { Diagnosis } from '../diagnose.ts'
import type { Incident } from '../model/problem.ts'
import { diagnosisQuestion } from '../question.ts'
import { withoutEchoes } from '../unread.ts'
import { describeGaps, describeHarmless, describeWarnings, fatalText } from './describe-gaps.ts'
import { describeIncident } from './describe-incident.ts'
import { citationOf, locationText } from './evidence-text.ts'
import { peerTable, suspicionTable, timelineTable } from './member-tables.ts'
import { injectedFaultsPart, problemBlocks } from './problem-blocks.ts'
import { type ProbeDetails, stepsPart } from './suspicion-steps.ts'
import { spanText } from './time-text.ts'

export type DocumentOptions = {
  /** Describes the input, such as `3 logs`. */
  readonly label: string
  /** Report only on this member. */
  readonly member?: string | undefined
  /** Trace the suspicion nearest to this time. */
  readonly atS?: number | undefined
  /** The command line of this report, quoted for a shell. */
  readonly again?: string | undefined
  readonly details?: ProbeDetails | undefined
  readonly faults?: readonly Fault[] | undefined
  /** Placed after the incidents, such as the charts of a page. */
  readonly extras?: readonly Block[] | undefined
}

const WARNINGS_SHORT = 5
const UNREAD_SHORT = 3
const NO_RECORDED_FAILURE: VerdictBlock = {
  tone: 'attention',
  text: 'The injected faults caused no failure that the run recorded.',
}

export function diagnosisDocument(diagnosis: Diagnosis, options: DocumentOptions): Document {
  const { label, member, atS, again: commandLine, details = {}, faults = [], extras = [] } = options
  const { suspicions, members, status, history } = diagnosis
  const incidents = diagnosis.incidents.filter(
    ({ members, findings: problems }) =>
      member === undefined || members.includes(member) || problems[0]?.otherEnd === member,
  )
  const relevantSuspicions =
    member === undefined
      ? suspicions
      : suspicions.filter((one) => one.member === member || one.by === member)
  // A fatal error is the headline, unless a confirmed and ongoing incident may be its cause.
  const [first] = incidents
  const fatal = withoutEchoes(diagnosis.unread.groups).find(
    (group) => group.isFatal && (member === undefined || group.member === member),
  )
  const isFatalFirst =
    fatal !== undefined && first !== undefined && !(first.isCertain && first.isOngoing)
  const listed =
    first && diagnosis.coverage.flatMap((one) => one.warnings).find((one) => one.isHeadline)
  const { tone, text } = diagnosisVerdict(first, diagnosis, member)
  const incidentVerdict = { tone, text: listed ? `${text}. Also, ${listed.message}` : text }
  const warnings = describeWarnings(diagnosis).filter(
    ({ message }) =>
      message !== listed?.message && (!isFatalFirst || message !== fatalText(fatal, diagnosis)),
  )
  const reason = status === 'inconclusive' ? warnings.shift() : undefined
  const extraWarnings = warnings.splice(WARNINGS_SHORT)
  const culprit = first?.findings[0]?.member
  const suggestedMember =
    member === undefined && relevantSuspicions.length > 0 && !history.namesakeFile(culprit)
      ? culprit
      : undefined
  return {
    command: 'explain',
    title: `${plural(members.length, 'member')} and ${plural(suspicions.length, 'suspicion')} in ${label}`,
    verdict:
      status === 'healthy' && faults.length > 0
        ? NO_RECORDED_FAILURE
        : isFatalFirst
          ? { tone: 'bad', text: `First, ${fatalText(fatal, diagnosis)}` }
          : incidentVerdict,
    about: [],
    blocks: presentOf<Block>([
      reason?.advice ? { kind: 'text', text: reason.advice } : undefined,
      isFatalFirst ? textOf(incidentVerdict.text) : undefined,
      ...problemBlocks(incidents, diagnosis),
      injectedFaultsPart(faults),
      ...describeHarmless(diagnosis).map((text) => asideOf(`Harmless: ${text}.`)),
      warningsOf(warnings),
      extraWarnings.length > 0
        ? asideOf(`${plural(extraWarnings.length, 'more warning')} under "Coverage".`)
        : undefined,
      ...unreadParts(diagnosis, member),
      ...extras,
      member === undefined
        ? part('detail', 'members', 'Suspicions by member', [suspicionTable(diagnosis)])
        : part('answer', 'story', `Timeline of ${member}`, [
            timelineTable(relevantSuspicions, diagnosis) ??
              textOf('the input has no suspicion of or by this member'),
          ]),
      member === undefined && atS === undefined
        ? undefined
        : stepsPart(relevantSuspicions, diagnosis, details, atS),
      part('detail', 'peers', member === undefined ? 'Probes by target' : 'Its probes by target', [
        peerTable(diagnosis, member),
      ]),
      part('detail', 'coverage', 'Coverage', [coverageTable(diagnosis), warningsOf(extraWarnings)]),
      asideOf(coverageText(diagnosis)),
      suggestedMember === undefined || !commandLine
        ? undefined
        : timelineHint(commandLine, suggestedMember),
    ]),
  }
}

export function timelineHint(command: string, member: string): Block {
  const text = `${command} --member ${shellWord(member)}`
  return { kind: 'text', text: ['Timeline: ', { text, look: 'code' }] }
}

function diagnosisVerdict(
  first: Incident | undefined,
  diagnosis: Diagnosis,
  member: string | undefined,
): VerdictBlock {
  if (first !== undefined) {
    return {
      tone: first.isCertain && first.isOngoing ? 'bad' : 'attention',
      text: `${first.endedAtS === undefined ? '' : 'Resolved: '}${describeIncident(first, diagnosis).text}`,
    }
  }
  if (diagnosis.status === 'healthy') {
    const { count } = diagnosis.unread
    const citation = citationOf(diagnosis.contact, diagnosis)
    const text = diagnosis.isSingle
      ? 'A single member, with no peers and no gossip warnings. That is not a problem, unless it was meant to join others.'
      : `${count === 0 ? 'Healthy' : 'Gossip is healthy'} as far as this input shows: members reached each other${citation}${count === 0 ? ', with no sign of a fault' : ''}.`
    const caveat = ` The logs have ${plural(count, 'other warning or error', 'other warnings and errors')} that no rule covers.`
    return headlineOf(decide(diagnosisQuestion(diagnosis), count === 0 ? text : text + caveat))
  }
  const text =
    diagnosis.status === 'problems'
      ? `No incident involves ${member}; the cluster has ${plural(diagnosis.incidents.length, 'incident')}.`
      : `Inconclusive: ${describeGaps(diagnosis)[0]?.message}`
  return { tone: 'attention', text }
}

/** Quotes the unread warnings of other components. Fatal errors and those of the gossip layer are gaps. */
function unreadParts({ unread }: Diagnosis, member: string | undefined): (Block | undefined)[] {
  const items = withoutEchoes(unread.groups)
    .filter((group) => !group.isGossip && !group.isFatal)
    .filter((group) => member === undefined || group.member === member)
    .map(({ count, example }) => ({
      text: [
        `${formatCount(count)} × ${example.text} `,
        { text: `(${locationText(example)})`, look: 'quiet' as const },
      ],
    }))
  const rest = items.splice(UNREAD_SHORT)
  const list = (some: typeof items): Block | undefined =>
    some.length === 0 ? undefined : { kind: 'list', items: some }
  return [
    part('answer', 'unread', 'Other warnings and errors, not diagnosed', [list(items)]),
    part('detail', 'more-unread', 'More warnings and errors', [list(rest)]),
  ]
}

function coverageText(diagnosis: Diagnosis): string {
  const { coverage, history, members } = diagnosis
  const amounts = [...Map.groupBy(coverage, ({ unit }) => unit)].map(([unit, sources]) => {
    const total = (field: 'read' | 'understood'): string =>
      formatCount(sources.reduce((sum, source) => sum + source[field], 0))
    return `${total('understood')} of ${total('read')} ${unit}`
  })
  const usageText = `Used ${amounts.join(' and ')} ${spanText(history.span.fromS, history.span.toS, diagnosis)}`
  const { size } = history.writers
  const missingLogsNote =
    diagnosis.clock !== 'relative' && size > 0 && size < members.length
      ? ` The logs come from ${size} of ${plural(members.length, 'member')}; a fault between the others may not show in them.`
      : ''
  return `${usageText.trimEnd()}.${missingLogsNote}`
}

function coverageTable({ coverage }: Diagnosis): Block | undefined {
  const rows = coverage.map(({ source, unit, read, understood, skipped }) => [
    source,
    `${formatCount(read)} ${unit}`,
    formatCount(understood),
    Object.entries(skipped)
      .filter(([, count]) => count > 0)
      .map(([reason, count]) => `${formatCount(count)} ${reason}`)
      .join(', '),
  ])
  const columns = ['input', 'read', 'understood', 'skipped']
  return tableOf('Coverage', { columns, rows }, { texts: [0, 3] })
}
