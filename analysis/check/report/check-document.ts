/** The report of `swimbench check`: the cases that fail it, a line per case, then the details of the others. */

import {
  asideOf,
  type Block,
  chartsOf,
  type Document,
  linksOf,
  part,
  presentOf,
  type ReportWarning,
  tableOf,
  textOf,
  warningsOf,
} from '../../documents/document.ts'
import { formatDurationShort, plural } from '../../formatting/format.ts'
import { invalidRunWarnings } from '../../judgement/findings/invalid-runs.ts'
import { attributionText, countsOfCheck, decisionOf, markOfCheck, standingOf } from '../decision.ts'
import type { CaseResult, CheckResult } from '../result.ts'
import { caseRunsChart } from './case-runs.ts'
import {
  appearanceOf,
  caseFacts,
  repeatBlock,
  resultText,
  standingText,
  statusMeaning,
} from './case-text.ts'
import { commandBlocks, coverageFacts, failureFacts, runFacts } from './random-text.ts'

const WORST_FIRST = ['failed', 'inconclusive', 'not-guaranteed', 'not-simulated', 'passed'] as const

/** `linkTo` makes a path relative to the document. */
export function checkDocument(check: CheckResult, linkTo = (path: string) => path): Document {
  const { implementation, cases, limits, simulation, against, loopback } = check
  const casesWith = (result: CaseResult['result']) => cases.filter((one) => one.result === result)
  const { text, quote, failed } = decisionOf(check)
  const ordered = WORST_FIRST.flatMap(casesWith).toSorted(
    (a, b) => Number(failed.includes(b.name)) - Number(failed.includes(a.name)),
  )
  const rows = ordered.map((one) => {
    const { name, durationS } = one
    const { mark, tone } = appearanceOf(standingOf(one))
    return [
      `${mark} ${name}`,
      { text: standingText(one), tone },
      formatDurationShort(durationS > 0 ? durationS : null),
    ]
  })
  const detailsOf = (isFailing: boolean) =>
    ordered
      .filter(
        ({ result, reason, random }) => random || (result !== 'passed' && reason !== 'interrupted'),
      )
      .filter(({ name }) => failed.includes(name) === isFailing)
      .flatMap((one) =>
        one.random
          ? randomParts(one, against?.name, linkTo, quote)
          : casePart(one, against?.name, linkTo),
      )
  const seedText = simulation?.isRepeatable
    ? 'A seed repeats its simulated run.'
    : 'A seed repeats the choice of victims, but not the whole simulated run.'
  const hasFixedCases = cases.some(({ random }) => random === undefined)
  const isFixedCaseFailed = cases.some(({ name, random }) => !random && failed.includes(name))
  const passed = casesWith('passed').map(({ name, observed }) => [name, observed] as const)
  return {
    command: 'check',
    title:
      `${simulation ? 'Simulated conformance' : 'Conformance'} of ${implementation.name} ${implementation.version ?? ''}`.trim() +
      (loopback ? ', on loopback' : ''),
    verdict: { tone: markOfCheck(check), text, quote },
    about: [
      check.id,
      `${simulation ? 'seeds from' : 'seed'} ${check.seed}`,
      ...(against ? [`against ${against.sha.slice(0, 8)}`] : []),
    ],
    blocks: presentOf([
      ...detailsOf(true),
      hasFixedCases
        ? tableOf(
            'Cases',
            { columns: ['case', 'result', simulation ? 'simulated time' : 'time'], rows },
            { texts: [0, 1] },
          )
        : undefined,
      chartsOf([caseRunsChart(ordered)]),
      asideOf(`${countsOfCheck(check)}.`),
      textOf(loopback?.leftOut.length ? `Not run on loopback: ${loopback.leftOut.join(', ')}` : ''),
      textOf(
        loopback?.kind === 'uncaptured'
          ? 'Traffic was not counted, so no case could find a flood'
          : '',
      ),
      ...detailsOf(false),
      part(
        'detail',
        'passed',
        'Passed cases',
        passed.length === 0 ? [] : [{ kind: 'facts', facts: passed }],
      ),
      warningsOf([
        ...(check.warnings ?? []),
        ...baseWarnings(check),
        ...invalidRunWarnings(check.invalidRuns),
        ...approximatePasses(cases),
      ]),
      textOf(
        isFixedCaseFailed ? 'If a failure is by design, declare it with --not-guaranteed' : '',
      ),
      simulation && hasFixedCases ? asideOf(seedText) : undefined,
      part('detail', 'model', 'Simulation model', [
        textOf(simulation?.notes.join(' ').replace(/\.$/, '')),
      ]),
      hasFixedCases
        ? asideOf(
            `Deadlines: ${formatDurationShort(limits.detectionS)} to detect (--detection-time), ${formatDurationShort(limits.repairS)} to repair (--repair-time).`,
          )
        : undefined,
    ]),
  }
}

function baseWarnings(check: CheckResult): ReportWarning[] {
  const { against } = check
  if (against?.problem !== undefined) {
    const advice = "Every failure counts, and this commit's own deadlines and exemptions apply."
    return [{ message: `${against.name} could not be run: ${against.problem}`, advice }]
  }
  if (against?.neverStarted !== undefined && !decisionOf(check).text.includes(against.neverStarted))
    return [{ message: `${against.name} never started: ${against.neverStarted}`, advice: null }]
  if (!against?.hasOtherGuarantees) return []
  const message = `this commit declares other deadlines or exemptions than ${against.name}, and was judged by those of ${against.name}`
  const advice = 'If the change is intended, pass it with --not-guaranteed or the deadline flags.'
  return [{ message, advice }]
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

function timelineLink(path: string | null, linkTo: (path: string) => string): Block | undefined {
  return linksOf(path === null ? [] : [{ label: 'Timeline', path: linkTo(path) }])
}

function casePart(
  caseResult: CaseResult,
  baseName: string | undefined,
  linkTo: (path: string) => string,
): Block | undefined {
  const { name, result, runs, timeline, against } = caseResult
  const isExempt = standingOf(caseResult) === 'not-guaranteed'
  const title =
    against?.commit.failed && baseName
      ? `${against.status}, ${attributionText(against, baseName)}`
      : resultText(result, runs)
  const meaning = statusMeaning(against)
  const facts = caseFacts(isExempt ? { ...caseResult, events: [] } : caseResult)
  return part(
    isExempt && against?.status !== 'flaky' ? 'detail' : 'answer',
    name,
    `${name}: ${title}`,
    [
      { kind: 'facts', facts: meaning === undefined ? facts : [...facts, ['Status', meaning]] },
      timelineLink(timeline, linkTo),
      result === 'not-guaranteed' ? undefined : repeatBlock(caseResult),
    ],
  )
}

/** A part for each signature, and one for the coverage. A stack that stands under the headline is not repeated. */
function randomParts(
  caseResult: CaseResult,
  baseName: string | undefined,
  linkTo: (path: string) => string,
  headlineQuote: readonly string[],
): (Block | undefined)[] {
  const { random, result } = caseResult
  if (random === undefined) return []
  const failures = random.failures.map((failure, index) => {
    const { against, found, timeline, quote } = failure
    const isQuoted = quote.length === 0 || quote.join('\n') === headlineQuote.join('\n')
    const title =
      against && baseName
        ? `${against.status}, ${attributionText(against, baseName)}`
        : `failed ${found.failed} of ${plural(found.runs, 'run')}`
    return part(
      against?.status === 'known' ? 'detail' : 'answer',
      `failure-${index + 1}`,
      `Failure ${index + 1}: ${title}`,
      [
        { kind: 'facts', facts: failureFacts(failure) },
        isQuoted ? undefined : { kind: 'code', lines: quote },
        timelineLink(timeline, linkTo),
        ...commandBlocks(failure),
      ],
    )
  })
  const facts = [
    ...(result === 'inconclusive' ? caseFacts(caseResult) : []),
    ...coverageFacts(random),
  ]
  const known = random.failures
    .filter(({ against }) => against?.status === 'known')
    .map(
      ({ found, observed, location }) =>
        [plural(found.failed, 'run'), location ? `${observed}, at ${location}` : observed] as const,
    )
  return [
    ...failures,
    part('answer', 'known', `Random failures that ${baseName} has too`, [
      known[0] && { kind: 'facts', facts: known },
    ]),
    part('answer', 'random', 'What the random case exercised', [{ kind: 'facts', facts }]),
    part('detail', 'random-runs', 'Runs of the random case', [
      { kind: 'facts', facts: runFacts(random) },
    ]),
  ]
}
