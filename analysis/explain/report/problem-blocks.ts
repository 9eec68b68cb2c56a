/** Incidents and injected faults as blocks of a document. */

import {
  type Block,
  type Fact,
  part,
  presentOf,
  tableOf,
  textOf,
} from '../../documents/document.ts'
import { faultText } from '../../formatting/fault-text.ts'
import { ABSENT, plural } from '../../formatting/format.ts'
import type { Fault } from '../../records/fault.ts'
import type { Diagnosis } from '../diagnose.ts'
import type { Incident } from '../model/problem.ts'
import { writerText } from './advice-context.ts'
import { affectedText, describeIncident, evidenceOf, statusText } from './describe-incident.ts'
import { citationOf, locationText, namesText, referencesTo } from './evidence-text.ts'
import { spanText, timeText } from './time-text.ts'

const DETAILED_MAX = 3
const SECTIONS_MAX = 200
const MEMBERS_MAX = 10
const REFERENCES_MAX = 30
const FAULTS_MAX = 5

/** The first incident has no heading, because it is the document's verdict. */
export function problemBlocks(incidents: readonly Incident[], diagnosis: Diagnosis): Block[] {
  const sections = incidents.slice(0, SECTIONS_MAX).map((incident, index) => {
    const [facts, fixes] = factsOf(incident, index, diagnosis)
    const blocks = [facts, evidencePart(incident, index, diagnosis)]
    const weight = index < DETAILED_MAX ? 'answer' : 'reference'
    const title = `${markOf(incident)} ${describeIncident(incident, diagnosis).text}`
    return [
      ...(index === 0 ? blocks : [part(weight, `finding-${index + 1}`, title, blocks)]),
      fixes,
    ]
  })
  const otherIncidents = incidents.slice(DETAILED_MAX)
  const rows = otherIncidents.slice(0, SECTIONS_MAX).map((incident) => {
    const { cause, isCertain, fromS, endedAtS } = incident
    const ended = endedAtS === undefined ? ABSENT : timeText(endedAtS, diagnosis)
    return [
      affectedText(incident, diagnosis),
      cause,
      isCertain ? 'yes' : 'no',
      timeText(fromS, diagnosis),
      ended,
    ]
  })
  const columns = ['members', 'cause', 'confirmed', 'began', 'ended']
  const look = { texts: [0, 1, 2, 3, 4], ranks: [0, 0, 2, 0, 1], rowsShort: 10 }
  const table = tableOf('More incidents', { columns, rows }, look)
  const otherBlocks = presentOf([table, ...sections.slice(DETAILED_MAX).flat()])
  return presentOf([
    ...sections.slice(0, DETAILED_MAX).flat(),
    part('answer', 'more', plural(otherIncidents.length, 'more incident'), otherBlocks),
  ])
}

function markOf({ isCertain, isOngoing, endedAtS }: Incident): string {
  if (endedAtS !== undefined) return 'Resolved:'
  return isCertain && isOngoing ? '✗' : '!'
}

export function injectedFaultsPart(faults: readonly Fault[]): Block | undefined {
  const clock = { clock: 'relative' } as const
  const items = faults.slice(0, FAULTS_MAX).map((fault) => {
    const { startedAtS, endedAtS, to } = fault
    const time =
      endedAtS === null
        ? `since ${timeText(startedAtS, clock)}`
        : spanText(startedAtS, endedAtS, clock)
    return {
      text: `${faultText(fault)}${to && to.length > 2 ? ` (${namesText(to)})` : ''}, ${time}`,
    }
  })
  if (faults.length > FAULTS_MAX) items.push({ text: `and ${faults.length - FAULTS_MAX} more` })
  const list = items.length === 0 ? undefined : ({ kind: 'list', items } as const)
  return part('answer', 'injected', 'Injected faults (not used as evidence)', [list])
}

/** An unconfirmed incident has one next step. The fixes for its possible causes are a detail. */
function factsOf(incident: Incident, index: number, diagnosis: Diagnosis): (Block | undefined)[] {
  const { evidence, candidates, confirm, fix, hasOneFix } = describeIncident(incident, diagnosis)
  const { scope, members } = incident
  const status = statusText(incident, diagnosis)
  const facts = presentOf<Fact>([
    status === '' ? undefined : ['Status', status],
    scope.kind === 'group'
      ? [
          'Members',
          namesText(
            members.map((one) => writerText(one, diagnosis.history)),
            MEMBERS_MAX,
          ),
        ]
      : undefined,
    ['Evidence', evidence + citationOf(evidenceOf(incident)[0], diagnosis)],
    candidates === '' ? undefined : ['Causes', candidates],
    ['Confirm', confirm],
    hasOneFix ? ['Fix', fix] : undefined,
  ])
  const fixes = hasOneFix ? [] : [textOf(`To fix it, ${fix}`)]
  const weight = index < DETAILED_MAX ? 'detail' : 'reference'
  return [{ kind: 'facts', facts }, part(weight, `fixes-${index + 1}`, 'Possible fixes', fixes)]
}

function evidencePart(incident: Incident, index: number, diagnosis: Diagnosis): Block | undefined {
  const evidence = evidenceOf(incident)
  const rows = referencesTo(evidence, REFERENCES_MAX, diagnosis).map((reference) => [
    reference.atS === null ? ABSENT : timeText(reference.atS, diagnosis, 3),
    reference.observer,
    reference.text,
    locationText(reference),
  ])
  const title = `Evidence (${rows.length} of ${plural(evidence.length, 'event')})`
  const columns = ['time', 'observer', 'event', 'source']
  return part('reference', `evidence-${index + 1}`, title, [
    tableOf(title, { columns, rows }, { texts: [0, 1, 2, 3] }),
  ])
}
