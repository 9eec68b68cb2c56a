/**
 * The report of a bisection: the commit that caused the change (`culprit`), and a table of every commit with its
 * verdict. `looks` are the block counts at which a commit is tested.
 */

import { changeSummary, flameGraphPart } from '../compare/report/change-summary.ts'
import {
  asideOf,
  type Cell,
  type Document,
  presentOf,
  type Table,
  type Text,
  type Tone,
  textOf,
  warningsOf,
} from '../documents/document.ts'
import { plural } from '../formatting/format.ts'
import { describeFailures } from '../judgement/failures/run-failures.ts'
import { invalidRunWarnings } from '../judgement/findings/invalid-runs.ts'
import { isFrom } from '../metrics/catalogue.ts'
import { assumptionsText } from '../metrics/latency/rtt-assumptions.ts'
import type { Bisection, BisectionCommit, BisectionStep } from '../records/bisection.ts'
import type { ProfileDiff } from '../stacks/diff-profiles.ts'
import {
  bisectionVerdict,
  changeOf,
  confidenceText,
  failedRuns,
  marginText,
  rangeOf,
  shortName,
} from './bisection-verdict.ts'
import { soughtFailure } from './failure-search.ts'

const TONES: Readonly<Record<BisectionStep['verdict'], Tone>> = {
  good: 'good',
  bad: 'bad',
  undecided: 'attention',
  skipped: 'attention',
}
/** In a longer range, the table leaves out commits that are neither measured nor suspects. */
const COMMITS_LISTED = 20

const sameProgramText = (sha: string): string => `same program as ${sha.slice(0, 8)}`

const NO_CHANGES =
  'untimed trials against its parent found no change in functions, system calls, messages or memory growth'

/** `profiles` is the CPU profile diff between the culprit and its parent commit. */
export function bisectionDocument(bisection: Bisection, profiles?: ProfileDiff): Document {
  const { metric, good, bad, commits, looks, seed, id, steps, case: search } = bisection
  const skipped = steps.filter(({ reason }) => reason !== null)
  const isByRate = search !== undefined || steps[0]?.matching !== undefined || soughtFailure(steps)
  const subject = bisection.error ? 'logged error' : soughtFailure(steps) ? 'failing runs' : metric
  return {
    command: 'bisect',
    title: `${subject} from ${endpointText(good)} to ${endpointText(bad)}`,
    verdict: bisectionVerdict(bisection),
    about: [
      id,
      plural(commits.length, 'commit'),
      ...(search
        ? [
            search.isSimulated ? 'simulated' : 'real processes',
            `up to ${looks.at(-1)} runs per commit`,
          ]
        : [`margin ${marginText(bisection)}`, `${alternatives(looks)} blocks per commit`]),
      `seed ${seed}`,
    ],
    blocks: presentOf([
      changeSummary(bisection.changes),
      textOf(isUnchanged(bisection) ? NO_CHANGES : ''),
      search ? caseTable(bisection) : commitTable(bisection),
      textOf(...skipped.map(({ sha, reason }) => `${sha.slice(0, 8)} was skipped: ${reason}`)),
      warningsOf([...invalidRunWarnings(bisection.invalidRuns), ...(bisection.warnings ?? [])]),
      asideOf(
        steps.length === 0 || isByRate
          ? ''
          : 'Changes are relative to GOOD. All intervals together have 95 % confidence.',
      ),
      asideOf(!isByRate && isFrom(bisection.metric, 'rtt') ? assumptionsText(bisection) : ''),
      flameGraphPart(profiles),
    ]),
  }
}

/** Whether the trials against the culprit's parent found no change, and nothing casts doubt on that. */
function isUnchanged({ changes, tail, warnings = [] }: Bisection): boolean {
  return changes?.length === 0 && warnings.length === 0 && !tail?.cause
}

/** A step in a few words: `bad, +12.3 % (+8.1 … +16.7 %), 6 blocks, confidence 99.8 %`. */
export function stepText(step: BisectionStep, unit: Bisection['unit']): Text {
  const { verdict, blocks, confidence, reason, sameAs } = step
  if (sameAs !== undefined)
    return step.caseRuns ? sameProgramText(sameAs) : `${verdict}, ${sameProgramText(sameAs)}`
  const confidenceNote = confidence === null ? [] : [`confidence ${confidenceText(confidence)}`]
  if (step.caseRuns && reason === null)
    return [
      `failed in ${failedRuns(step.caseRuns)} runs`,
      ...(verdict === 'undecided' ? [verdict] : confidenceNote),
    ].join(', ')
  const change = step.change === null ? [] : [`${changeOf(step, unit)} (${rangeOf(step, unit)})`]
  const failed = step.failures?.candidate.failed
    ? [describeFailures(step.failures.candidate, 'the commit')]
    : presentOf([step.matching && failedShare(step)])
  const facts =
    reason === null ? [...change, ...failed, plural(blocks, 'block'), ...confidenceNote] : [reason]
  return [{ text: verdict, tone: TONES[verdict] }, `, ${facts.join(', ')}`]
}

/** GOOD, the commits that were tried, and the suspects. */
function caseTable(bisection: Bisection): Table {
  const { good, steps, suspects, case: search } = bisection
  const rows = [good, ...listed(bisection, false)].flatMap(({ sha, subject }): Cell[][] => {
    const step = steps.find((one) => one.sha === sha)
    const runs = sha === good.sha ? search?.good : step?.caseRuns
    if (!runs && !step && !suspects.some((one) => one.sha === sha)) return []
    const note = step?.verdict === 'skipped' || step?.verdict === 'undecided' ? step.verdict : ''
    const failed = step?.sameAs ? sameProgramText(step.sameAs) : runs ? failedRuns(runs) : ''
    const confidence = step?.confidence ? confidenceText(step.confidence) : note
    return [[commitCell(bisection, sha), failed, confidence, subject]]
  })
  const columns: Table['columns'] = [
    { name: 'commit', holds: 'text', rank: 0 },
    { name: 'failed runs', holds: 'number', rank: 0 },
    { name: 'confidence', holds: 'number', rank: 1 },
    { name: 'subject', holds: 'text', rank: 2, mayBeCut: true },
  ]
  return { kind: 'table', label: 'Commits', columns, rows, rowsShort: rows.length }
}

/** Formats an endpoint as `main (1a2b3c4d)`, or as the short hash alone if the user gave a hash. */
function endpointText(end: Bisection['good']): string {
  const short = end.sha.slice(0, 8)
  return shortName(end) === short ? short : `${end.name} (${short})`
}

/** A commit's cell in the table. A suspect is marked with an arrow. */
function commitCell({ suspects }: Bisection, sha: string): Cell {
  const short = sha.slice(0, 8)
  return suspects.some((one) => one.sha === sha) ? { text: `${short} ←`, tone: 'bad' } : short
}

function commitTable(bisection: Bisection): Table {
  const { commits, steps, unit } = bisection
  const rows = listed(bisection, commits.length <= COMMITS_LISTED).map(({ sha, subject }) => {
    const step = steps.find((one) => one.sha === sha)
    if (step === undefined) return [commitCell(bisection, sha), '', '', '', '', '', subject]
    const { verdict, confidence, blocks } = step
    return [
      commitCell(bisection, sha),
      { text: verdict, tone: TONES[verdict] },
      changeOf(step, unit) || failedShare(step),
      step.sameAs ? sameProgramText(step.sameAs) : rangeOf(step, unit),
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
    rowsShort: rows.length,
  }
}

/** The commits to list, oldest first. */
function listed(
  { bases = [], commits, steps, suspects }: Bisection,
  hasAll: boolean,
): BisectionCommit[] {
  const shas = new Set([...steps, ...suspects, ...(hasAll ? commits : [])].map(({ sha }) => sha))
  return [...bases, ...commits].filter(({ sha }) => shas.has(sha))
}

function failedShare({ matching, failures }: BisectionStep): string {
  const runs = (matching ?? failures)?.candidate
  return runs ? `${failedRuns(runs)} ${matching ? 'affected' : 'failed'}` : ''
}

/** Formats a list of counts as `6, 12 or 24`. */
function alternatives(counts: readonly number[]): string {
  const [last, ...others] = counts.toReversed()
  return others.length === 0 ? String(last) : `${others.toReversed().join(', ')} or ${last}`
}
