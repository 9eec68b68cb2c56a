/**
 * The report of a bisection: the commit that caused the change (`culprit`), and a table of every commit with its
 * verdict. `looks` are the block counts at which a commit is tested.
 */

import { plural } from '../formatting/format.ts'
import { isTooWide, TOO_FEW_RUNS } from '../formatting/metric-text.ts'
import { invalidRunWarnings } from '../metrics/invalid-runs.ts'
import type { ProfileDiff } from '../metrics/profiles/diff-profiles.ts'
import { describeFailures, failureName, quoteOf } from '../metrics/run-failures.ts'
import type { Bisection, BisectionStep, CaseRuns } from '../records/bisection.ts'
import { TRIAL_EXITED } from '../records/explanation.ts'
import { type CaseEnds, startsFailing } from '../searches/bisection/case-search.ts'
import { soughtFailure } from '../searches/bisection/failure-search.ts'
import { changeSummary, flameGraphPart } from './comparison/change-summary.ts'
import { IDLE_NOTE } from './comparison/comparison-verdict.ts'
import {
  asideOf,
  asSentence,
  type Cell,
  type Document,
  presentOf,
  type Table,
  type Text,
  type Tone,
  textOf,
  type Verdict,
  warningsOf,
} from './document.ts'

const TONES: Readonly<Record<BisectionStep['verdict'], Tone>> = {
  good: 'good',
  bad: 'bad',
  undecided: 'attention',
  skipped: 'attention',
}
const WORDS: Readonly<Record<Bisection['outcome'], string>> = {
  found: 'Found',
  range: 'Narrowed down',
  'no-difference': 'No difference',
  undecided: 'Undecided',
  interrupted: 'Interrupted',
}

const NO_CHANGES =
  'untimed trials against its parent found no change in functions, system calls, messages or memory growth'

/** `profiles` is the CPU profile diff between the culprit and its parent commit. */
export function bisectionDocument(bisection: Bisection, profiles?: ProfileDiff): Document {
  const { metric, good, bad, commits, margin, looks, seed, id, steps, case: search } = bisection
  const skipped = steps.filter(({ reason }) => reason !== null)
  return {
    command: 'bisect',
    title: `${soughtFailure(steps) ? 'failing runs' : metric} from ${endpointText(good)} to ${endpointText(bad)}`,
    verdict: caseVerdictOf(bisection) ?? verdictOf(bisection),
    about: [
      id,
      plural(commits.length, 'commit'),
      ...(search
        ? [
            search.isSimulated ? 'simulated' : 'real processes',
            `up to ${looks.at(-1)} runs per commit`,
          ]
        : [`margin ${percent(margin)}`, `${alternatives(looks)} blocks per commit`]),
      `seed ${seed}`,
    ],
    blocks: presentOf([
      changeSummary(bisection.changes),
      textOf(isUnchanged(bisection) ? NO_CHANGES : ''),
      search ? caseTable(bisection) : commitTable(bisection),
      textOf(...skipped.map(({ sha, reason }) => `${sha.slice(0, 8)} was skipped: ${reason}`)),
      warningsOf([...invalidRunWarnings(bisection.invalidRuns), ...(bisection.warnings ?? [])]),
      asideOf(
        steps.length === 0 || search || soughtFailure(steps)
          ? ''
          : 'Changes are relative to GOOD. Each interval is wider than 95 %, so that all verdicts together have 95 % confidence.',
      ),
      flameGraphPart(profiles),
    ]),
  }
}

/**
 * Whether the trials against the culprit's parent found no change, with no warning other than a shared CPU shortage.
 */
function isUnchanged({ changes, warnings = [] }: Bisection): boolean {
  return changes?.length === 0 && warnings.every(({ code }) => code === 'shared-cpu-shortage')
}

/** A step in a few words: `bad, +12.3 % (+8.1 … +16.7 %), 6 blocks, confidence 99.8 %`. */
export function stepText(step: BisectionStep): Text {
  const { verdict, blocks, confidence, reason } = step
  const confidenceNote = confidence === null ? [] : [`confidence ${confidenceText(confidence)}`]
  if (step.caseRuns && reason === null)
    return [
      `failed in ${failedRuns(step.caseRuns)} runs`,
      ...(verdict === 'undecided' ? [verdict] : confidenceNote),
    ].join(', ')
  const change = step.change === null ? [] : [`${changeOf(step)} (${rangeOf(step)})`]
  const failed = step.failures?.candidate.failed
    ? [describeFailures(step.failures.candidate, 'the commit')]
    : []
  const facts =
    reason === null ? [...change, ...failed, plural(blocks, 'block'), ...confidenceNote] : [reason]
  return [{ text: verdict, tone: TONES[verdict] }, `, ${facts.join(', ')}`]
}

function verdictOf(bisection: Bisection): Verdict {
  const { outcome, steps, suspects, reason } = bisection
  const failing = steps.filter(({ failures }) => failures !== undefined)
  const failingStep = failing.find(({ sha }) => sha === suspects.at(-1)?.sha) ?? failing[0]
  const counts = failingStep?.failures
    ? [failingStep.failures.candidate, failingStep.failures.base]
    : []
  const commitNames = [failingStep?.sha.slice(0, 8) ?? '', shortName(bisection.good)]
  const failures = counts.flatMap(
    (count, index) => describeFailures(count, commitNames[index] ?? '') || [],
  )
  const isFailureSearch = soughtFailure(steps) !== undefined && reason === undefined
  const text =
    (isFailureSearch ? failureVerdictText(bisection) : undefined) ?? verdictText(bisection)
  const exitWarning = bisection.warnings?.find(({ code }) => code === TRIAL_EXITED)
  if (bisection.isIdle && !isFailureSearch && reason === undefined && outcome !== 'interrupted')
    failures.push(IDLE_NOTE)
  if (exitWarning !== undefined) failures.push(asSentence(exitWarning.message))
  return {
    tone:
      outcome === 'found' && !exitWarning && (isFailureSearch || failingStep === undefined)
        ? 'good'
        : 'attention',
    word: WORDS[outcome],
    text: [text, ...failures.map((failure) => `${failure}.`)].join(' '),
    ...(failingStep && { quote: quoteOf(counts) }),
  }
}

/** Undefined unless the search is for a conformance case, and has come to an end. */
function caseVerdictOf(bisection: Bisection): Verdict | undefined {
  const { outcome, culprit, suspects, confidence, metric: name, looks, reason } = bisection
  const ends = caseEndsOf(bisection)
  if (ends === undefined || outcome === 'interrupted' || reason !== undefined) return undefined
  const { good, bad } = ends
  const [before, after] = [shortName(bisection.good), shortName(bisection.bad)]
  const starts = startsFailing(ends)
  const isClearCut = (starts ? good : bad).failed === 0
  const change = isClearCut
    ? `${name} ${starts ? 'starts' : 'stops'} failing`
    : `${name} begins to fail ${starts ? 'more' : 'less'} often`
  const moreRuns = `--runs ${4 * (looks.at(-1) ?? 0)}`
  const finding = {
    found: `${change} at ${culprit?.sha.slice(0, 8)} “${culprit?.subject}”.`,
    range: `${change} at one of ${plural(suspects.length, 'commit')}, which could not be told apart: ${suspects.map(({ sha }) => sha.slice(0, 8)).join(', ')}.`,
    'no-difference':
      good.failed > 0
        ? `${name} always failed at both ends.`
        : `${name} never failed. For a rarer failure, try ${moreRuns}.`,
    undecided: `It is unclear whether ${name} fails more often at one end. Try ${moreRuns}.`,
  }[outcome]
  const evidence = `It failed in ${failedRuns(good)} runs at ${before}, and in ${failedRuns(bad)} at ${after}.`
  const { observed } = starts ? bad : good
  return {
    tone: outcome === 'found' ? 'good' : 'attention',
    word: WORDS[outcome],
    text: `${finding} ${evidence}${confidence === null ? '' : ` Confidence ${confidenceText(confidence)}.`}`,
    ...(observed !== null && { quote: [observed] }),
  }
}

function caseEndsOf({ case: search, steps }: Bisection): CaseEnds | undefined {
  const bad = steps[0]?.caseRuns
  return search?.good && bad && { good: search.good, bad }
}

function failedRuns({ failed, runs }: CaseRuns): string {
  return `${failed} of ${runs}`
}

/** GOOD, the commits that were tried, and the suspects. */
function caseTable({ good, commits, steps, suspects, case: search }: Bisection): Table {
  const rows = [good, ...commits].flatMap(({ sha, subject }): Cell[][] => {
    const step = steps.find((one) => one.sha === sha)
    const runs = sha === good.sha ? search?.good : step?.caseRuns
    const isSuspect = suspects.some((one) => one.sha === sha)
    if (!runs && !step && !isSuspect) return []
    const note = step?.verdict === 'skipped' || step?.verdict === 'undecided' ? step.verdict : ''
    return [
      [
        isSuspect ? { text: `${sha.slice(0, 8)} ←`, tone: 'bad' } : sha.slice(0, 8),
        runs ? failedRuns(runs) : '',
        step?.confidence ? confidenceText(step.confidence) : note,
        subject,
      ],
    ]
  })
  const columns: Table['columns'] = [
    { name: 'commit', holds: 'text', rank: 0 },
    { name: 'failed runs', holds: 'number', rank: 0 },
    { name: 'confidence', holds: 'number', rank: 1 },
    { name: 'subject', holds: 'text', rank: 2, mayBeCut: true },
  ]
  return { kind: 'table', label: 'Commits', columns, rows, rowsShort: rows.length }
}

/** The headline of a search for the first commit whose runs fail. Undefined if the search has no result. */
function failureVerdictText({
  culprit,
  suspects,
  steps,
  confidence,
}: Bisection): string | undefined {
  if (confidence === null) return undefined
  const failureKind = soughtFailure(steps)
  const verbs = {
    exit: 'crashes',
    convergence: 'fails to converge',
    updates: 'does not carry the updates',
  }
  const verb = verbs[failureKind ? failureName(failureKind) : 'convergence']
  const finding = culprit
    ? `${culprit.sha.slice(0, 8)} “${culprit.subject}” is the first commit that ${verb}`
    : `The first commit that ${verb} is one of ${suspects.map(({ sha }) => sha.slice(0, 8)).join(', ')}`
  return `${finding}. Confidence ${confidenceText(confidence)}.`
}

function verdictText(bisection: Bisection): string {
  if (bisection.reason !== undefined) {
    return `The search stopped at ${bisection.reason}. When that is fixed, repeat the command with --resume ${bisection.id}`
  }
  const { outcome, culprit, suspects, confidence, metric, good, bad, steps, looks, margin } =
    bisection
  const confidenceNote = confidence === null ? '' : ` Confidence ${confidenceText(confidence)}.`
  const [endpointStep] = steps
  const endpointChange =
    endpointStep === undefined ? '' : `${changeOf(endpointStep)} (${rangeOf(endpointStep)})`
  const [before, after] = [shortName(good), shortName(bad)]
  const overallChange = `From ${before} to ${after} it changed by ${endpointChange}.`
  switch (outcome) {
    case 'found':
      return `${culprit?.sha.slice(0, 8)} “${culprit?.subject}” is the commit that changed ${metric}. ${overallChange}${confidenceNote}`
    case 'range':
      return `${metric} changed in one of ${plural(suspects.length, 'commit')}, ${suspects.map(({ sha }) => sha.slice(0, 8)).join(', ')}: the measurements could not narrow it further. ${overallChange}${confidenceNote}`
    case 'no-difference':
      return `${before} and ${after} have the same ${metric}: ${endpointChange} is within ±${percent(margin)}. There is no commit to find.`
    case 'undecided':
      return `It is unclear whether ${before} and ${after} differ in ${metric} by more than ${percent(margin)}: ${endpointChange}. Try --blocks ${2 * (looks.at(-1) ?? 0)}.`
    case 'interrupted':
      return `To continue, repeat the command with --resume ${bisection.id}`
  }
}

/** Formats an endpoint as `main (1a2b3c4d)`, or as the short hash alone if the user gave a hash. */
function endpointText(end: Bisection['good']): string {
  const short = end.sha.slice(0, 8)
  return shortName(end) === short ? short : `${end.name} (${short})`
}

function shortName({ name, sha }: Bisection['good']): string {
  return sha.startsWith(name) ? sha.slice(0, 8) : name
}

function commitTable({ commits, steps, suspects }: Bisection): Table {
  const suspected = new Set(suspects.map(({ sha }) => sha))
  const rows = commits.map(({ sha, subject }): Cell[] => {
    const step = steps.find((one) => one.sha === sha)
    const commitCell: Cell = suspected.has(sha)
      ? { text: `${sha.slice(0, 8)} ←`, tone: 'bad' }
      : sha.slice(0, 8)
    if (step === undefined) return [commitCell, '', '', '', '', '', subject]
    const { verdict, confidence, blocks } = step
    return [
      commitCell,
      { text: verdict, tone: TONES[verdict] },
      changeOf(step) || failedShare(step),
      rangeOf(step),
      String(blocks),
      confidence === null ? '' : confidenceText(confidence),
      subject,
    ]
  })
  return {
    kind: 'table',
    label: 'Commits',
    columns: [
      { name: 'commit', holds: 'text', rank: 0 },
      { name: 'verdict', holds: 'text', rank: 0 },
      { name: 'change', holds: 'number', rank: 0 },
      { name: 'interval', holds: 'text', rank: 1 },
      { name: 'blocks', holds: 'number', rank: 2 },
      { name: 'confidence', holds: 'number', rank: 3 },
      { name: 'subject', holds: 'text', rank: 4, mayBeCut: true },
    ],
    rows,
    rowsShort: commits.length,
  }
}

function changeOf({ change }: BisectionStep): string {
  return change === null ? '' : signed(change)
}

function failedShare({ failures }: BisectionStep): string {
  return failures ? `${failures.candidate.failed} of ${failures.candidate.runs} failed` : ''
}

function rangeOf({ interval }: BisectionStep): string {
  if (interval === null) return ''
  return isTooWide(interval) ? TOO_FEW_RUNS : `${signed(interval[0])} … ${signed(interval[1])}`
}

function signed(share: number): string {
  const text = percent(Math.abs(share))
  return share < 0 ? `−${text}` : `+${text}`
}

function percent(share: number): string {
  return `${(100 * share).toFixed(Math.abs(share) >= 1 ? 0 : 1).replace(/\.0$/, '')} %`
}

/** Formats a list of counts as `6, 12 or 24`. */
function alternatives(counts: readonly number[]): string {
  const [last, ...others] = counts.toReversed()
  return others.length === 0 ? String(last) : `${others.toReversed().join(', ')} or ${last}`
}

/** Values above 99.9 % are shown as `> 99.9 %`, because the statistical model does not justify more precision. */
function confidenceText(confidence: number): string {
  return confidence > 0.999 ? '> 99.9 %' : `${(Math.floor(1000 * confidence) / 10).toFixed(1)} %`
}
