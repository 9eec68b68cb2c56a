/** The report of `swimbench check`: a line per case, then the details of those that did not pass. */

import {
  type CaseResult,
  type CheckResult,
  countsText,
  overallResult,
} from '../../conformance/result.ts'
import { formatDurationShort, plural } from '../../formatting/format.ts'
import { invalidRunWarnings } from '../../metrics/invalid-runs.ts'
import { describeExits, lastLinesOf } from '../../metrics/member-exits.ts'
import {
  asideOf,
  type Block,
  type Document,
  part,
  presentOf,
  type ReportWarning,
  tableOf,
  textOf,
  type Verdict,
  warningsOf,
} from '../document.ts'
import { caseFacts, LOOKS, repeatBlock, resultText } from './case-text.ts'

/** `linkTo` makes a path relative to the document. */
export function checkDocument(check: CheckResult, linkTo = (path: string) => path): Document {
  const { implementation, cases, limits, simulation } = check
  const casesWith = (result: CaseResult['result']) => cases.filter((one) => one.result === result)
  const rows = cases.map(({ name, result, runs, durationS }) => [
    `${LOOKS[result].mark} ${name}`,
    { text: resultText(result, runs), tone: LOOKS[result].tone },
    formatDurationShort(durationS > 0 ? durationS : null),
  ])
  const casesToDetail = (
    ['not-simulated', 'not-guaranteed', 'inconclusive', 'failed'] as const
  ).flatMap(casesWith)
  const passed = casesWith('passed').map(({ name, observed }) => [name, observed] as const)
  return {
    command: 'check',
    title:
      `${simulation ? 'Simulated conformance' : 'Conformance'} of ${implementation.name} ${implementation.version ?? ''}`.trim(),
    verdict: verdictOf(check),
    about: [check.id, `${simulation ? 'seeds from' : 'seed'} ${check.seed}`],
    blocks: presentOf([
      tableOf(
        'Cases',
        { columns: ['case', 'result', simulation ? 'simulated time' : 'time'], rows },
        { texts: [0, 1] },
      ),
      ...casesToDetail
        .filter(({ reason }) => reason !== 'interrupted')
        .map((one) => casePart(one, linkTo)),
      part(
        'detail',
        'passed',
        'Passed cases',
        passed.length === 0 ? [] : [{ kind: 'facts', facts: passed }],
      ),
      warningsOf([...invalidRunWarnings(check.invalidRuns), ...approximatePasses(cases)]),
      simulation && asideOf(seedText(simulation.isRepeatable)),
      part('detail', 'model', 'Simulation model', [
        textOf(simulation?.notes.join(' ').replace(/\.$/, '')),
      ]),
      asideOf(
        `Deadlines: ${formatDurationShort(limits.detectionS)} for detection (--detection-time), ${formatDurationShort(limits.repairS)} for repair (--repair-time).${casesWith('failed').length > 0 ? ' If a failure is by design, declare it with --not-guaranteed.' : ''}`,
      ),
    ]),
  }
}

function verdictOf({ cases, durationS, interrupted, exits = [] }: CheckResult): Verdict {
  const tone = LOOKS[overallResult(cases)].tone ?? 'attention'
  const text = `${countsText(cases)} in ${formatDurationShort(durationS)}${interrupted ? ' (interrupted)' : ''}`
  const [first, ...otherRuns] = exits
  if (first === undefined) return { tone, text }
  const otherExitsNote =
    otherRuns.length === 0 ? '' : `, and members exited in ${plural(otherRuns.length, 'other run')}`
  return {
    tone: tone === 'good' ? 'attention' : tone,
    text: `${text}. In ${first.run}, ${describeExits(first.exits, first.nodes)}${otherExitsNote}`,
    quote: lastLinesOf(exits.flatMap((run) => run.exits)),
  }
}

/** Warns about cases that passed on an approximation. Other cases list their approximations in their details. */
function approximatePasses(cases: readonly CaseResult[]): ReportWarning[] {
  return cases.flatMap(({ name, result, approximations = [], repeat }) =>
    result === 'passed' && approximations.length > 0
      ? {
          message: `${name} passed on an approximation: ${approximations.join('; ')}`,
          advice: `On real processes: ${repeat}`,
        }
      : [],
  )
}

function seedText(isRepeatable: boolean): string {
  return isRepeatable
    ? 'A seed repeats its simulated run.'
    : 'A seed repeats the choice of victims, but not the whole simulated run.'
}

function casePart(caseResult: CaseResult, linkTo: (path: string) => string): Block | undefined {
  const { name, result, runs, timeline } = caseResult
  const isExempt = result === 'not-guaranteed'
  return part('answer', name, `${name}: ${resultText(result, runs)}`, [
    {
      kind: 'facts',
      facts: caseFacts(isExempt ? { ...caseResult, expected: null, events: [] } : caseResult),
    },
    timeline === null
      ? undefined
      : { kind: 'links', links: [{ label: 'Timeline', path: linkTo(timeline) }] },
    isExempt ? undefined : repeatBlock(caseResult),
  ])
}
