/** Findings and injected faults as blocks of a document. */
import type { Diagnosis } from '../../diagnosis/diagnose.ts'
import type { Finding } from '../../diagnosis/model/finding.ts'
import { faultText } from '../../figures/fault-text.ts'
import { ABSENT, plural } from '../../figures/format.ts'
import type { Fault } from '../../records/fault.ts'
import { type Block, type Fact, part, presentOf, tableOf } from '../document.ts'
import { describeFinding } from './describe-finding.ts'
import { locationText, namesText, referencesTo } from './evidence-text.ts'
import { spanText, timeText } from './time-text.ts'

const DETAILED_MAX = 3
const LISTED_MAX = 200
const REFERENCES_MAX = 30
const FAULTS_MAX = 5

/** The first finding has no heading, because it is the document's verdict. */
export function findingBlocks(findings: readonly Finding[], diagnosis: Diagnosis): Block[] {
  const shown = oncePerPartition(findings)
  const detailed = shown.slice(0, DETAILED_MAX).flatMap((finding, index) => {
    const blocks = [factsOf(finding, diagnosis), evidencePart(finding, index, diagnosis)]
    const title = `${finding.isCertain ? '✗' : '!'} ${describeFinding(finding, diagnosis).text}`
    return index === 0 ? blocks : part('answer', `finding-${index + 1}`, title, blocks)
  })
  const others = shown.slice(DETAILED_MAX)
  const rows = others
    .slice(0, LISTED_MAX)
    .map(({ member, otherEnd, isUnattributed, cause, isCertain, fromS }) => {
      const who = member ?? (isUnattributed ? 'unidentified' : 'whole cluster')
      return [
        otherEnd ? `${who} or ${otherEnd}` : who,
        cause,
        isCertain ? 'yes' : 'no',
        timeText(fromS, diagnosis),
      ]
    })
  const columns = ['member', 'cause', 'confirmed', 'since']
  const table = tableOf('More findings', { columns, rows }, { texts: [0, 1, 2, 3], rowsShort: 10 })
  return presentOf([
    ...detailed,
    part('answer', 'more', plural(others.length, 'more finding'), [table]),
  ])
}

/** Each member of a partitioned group has a finding, and they all say the same. */
export function oncePerPartition(findings: readonly Finding[]): Finding[] {
  const groups = Map.groupBy(findings, (finding) => finding.group ?? finding)
  return [...groups.values()].flatMap((own) => own.slice(0, 1))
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

function factsOf(finding: Finding, diagnosis: Diagnosis): Block {
  const { evidence, confirm, fix } = describeFinding(finding, diagnosis)
  const [first] = referencesTo(finding.evidence, 1, diagnosis)
  const { endedAtS } = finding
  const facts = presentOf<Fact>([
    ['Evidence', first?.line || first?.packet ? `${evidence} (${locationText(first)})` : evidence],
    endedAtS === undefined || diagnosis.clock === 'none'
      ? undefined
      : ['Ended', timeText(endedAtS, diagnosis)],
    ['Confirm', confirm],
    ['Fix', fix],
  ])
  return { kind: 'facts', facts }
}

function evidencePart(
  { evidence }: Finding,
  index: number,
  diagnosis: Diagnosis,
): Block | undefined {
  const rows = referencesTo(evidence, REFERENCES_MAX, diagnosis).map((one) => [
    one.atS === null ? ABSENT : timeText(one.atS, diagnosis, 3),
    one.observer,
    one.text,
    locationText(one),
  ])
  const title = `Evidence (${rows.length} of ${plural(evidence.length, 'event')})`
  const columns = ['time', 'observer', 'event', 'source']
  return part('reference', `evidence-${index + 1}`, title, [
    tableOf(title, { columns, rows }, { texts: [0, 1, 2, 3] }),
  ])
}
