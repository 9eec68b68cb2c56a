/** Turns measured blocks into two sides, with the facts and warnings of their measurement. */

import { join } from 'node:path'
import { BLOCKS_MIN } from '../../analysis/compare/metrics/judge.ts'
import { plural } from '../../analysis/formatting/format.ts'
import { describeFailure } from '../../analysis/judgement/failures/run-failures.ts'
import { findingsOfPrograms } from '../../analysis/judgement/findings/assess-sides.ts'
import { invalidRunWarnings } from '../../analysis/judgement/findings/invalid-runs.ts'
import { findingsOfCommits, shortList } from '../../analysis/metrics/commit-settings.ts'
import { cpuShortage } from '../../analysis/metrics/cpu-shortage.ts'
import { when } from '../../analysis/metrics/record-warnings.ts'
import { CODE_FILE } from '../../analysis/records/executed.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { describeRevision } from '../building/checkout/revision.ts'
import { SERIAL_ADVICE } from '../measurements/experiment/untimed.ts'
import { SIDES, type SideName } from '../measurements/side-names.ts'
import { isComplete, type MeasuredBlocks, mayStopEarly, runsOf } from './blocks/block-set.ts'
import type { ComparedSide, ComparedSides } from './sides.ts'

export function measuredSides(measured: MeasuredBlocks): ComparedSides {
  const { base, candidate, blocks, planned, seed, id } = measured
  const isSelf = base.checkout === candidate.checkout
  const stopped = when(
    measured.abandoned !== undefined,
    'stopped-early',
    `stopped after ${blocks.length} of ${plural(planned, 'block')}: ${measured.abandoned}`,
    `When that is fixed: swimbench compare --resume ${id}`,
  )
  return {
    base: sideOf('base', measured, base.subject),
    candidate: sideOf('candidate', measured, isSelf ? 'same build as the base' : candidate.subject),
    design: 'interleaved',
    facts: [
      describeBlocks(measured),
      ...(blocks.some((block) => block.base?.parallel)
        ? ['parallel runs: RTT and CPU not measured']
        : []),
      `seed ${seed}`,
      ...transportsOf(measured),
      id,
    ],
    warnings: [
      ...failedRunWarnings(measured),
      ...shortageWarnings(measured),
      ...stopped,
      ...suppliedCode(measured),
      ...unrunCode(measured),
    ],
    findings: isSelf
      ? []
      : [
          ...findingsOfPrograms(measured.executed?.base, measured.executed?.candidate),
          ...findingsOfCommits(measured.executed?.base, measured.executed?.candidate, {
            exercisesDefaults: measured.options?.['scenario'] !== 'steady',
          }),
          ...(measured.ofDiscarded ?? []),
        ],
    invalidRuns: measured.invalidRuns,
    failures: measured.failures,
    shortfall:
      measured.stopped === 'unmeasurable'
        ? unmeasurable(measured)
        : (measured.abandoned ?? lostBlocks(measured)),
    plannedBlocks: measured.stopped === undefined ? planned : blocks.filter(isComplete).length,
    plan: measured,
    isSelf,
  }
}

function suppliedCode({ executed }: MeasuredBlocks): Finding[] {
  const supplied = { ...executed?.base?.supplied, ...executed?.candidate?.supplied }
  const paths = Object.keys(supplied).filter((path) => CODE_FILE.test(path))
  const message = `a commit that lacks ${shortList(paths)} ran with the working tree's`
  return paths.length > 0 ? [{ code: 'code-supplied', message, advice: null }] : []
}

function unrunCode({ executed }: MeasuredBlocks): Finding[] {
  const paths = executed?.candidate?.unrun ?? []
  const message = `changed, but neither compiled in nor loaded at start-up: ${shortList(paths)}`
  return paths.length > 0 ? [{ code: 'change-not-run', message, advice: null }] : []
}

/** One warning per side, because a side that fails usually does so in the same way each time. */
function failedRunWarnings({ id, blocks, warmUps = [] }: MeasuredBlocks): Finding[] {
  const problems = blocks.flatMap((block) => block.problems)
  const advice = `A failed run is repeated once, and enters no timing. The members' output is in the traces folder, under ${id}.`
  const bySide = Map.groupBy(problems, (text) => /^block \d+, (\w+)/.exec(text)?.[1])
  const conflicts = SIDES.flatMap((side) => {
    const { failure } =
      warmUps.find((run) => run.side === side && run.failure && run.isConflict) ?? {}
    return failure ? describeFailure(failure, `the ${side}`) : []
  })
  return [
    ...[...bySide.values()].map(
      ([first, ...others]): Finding => ({
        code: 'run-failed',
        message: `${first}${others.length === 0 ? '' : ` (and ${plural(others.length, 'more failed run')})`}`,
        advice,
      }),
    ),
    ...when(
      conflicts.length > 0,
      'duet-failed',
      `with several clusters at once, ${conflicts.join(', and ')}`,
      `Fewer then ran at once. ${SERIAL_ADVICE}`,
    ),
  ]
}

export function shortageWarnings({ blocks }: Pick<MeasuredBlocks, 'blocks'>): Finding[] {
  const complete = blocks.filter(isComplete)
  const reasons = complete.flatMap((block) =>
    SIDES.flatMap((side) => (block[side] && cpuShortage(block[side])) ?? []).slice(0, 1),
  )
  return when(
    reasons.length > 0,
    'shared-cpu-shortage',
    `the machine was short of CPU in ${reasons.length} of ${plural(complete.length, 'block')} (${reasons[0]}). They are included, and widen the intervals`,
    'The result describes a loaded machine. A quieter one gives a verdict sooner.',
  )
}

function unmeasurable({ blocks }: MeasuredBlocks): string {
  const recordsOf = (side: SideName) => blocks.flatMap((block) => block[side] ?? [])
  const noMetricsText = 'the first block measured none of the primary metrics on both sides'
  if (recordsOf('base').some(({ detection }) => detection.length > 0))
    return `${noMetricsText}. A crash that is not detected in time has no detection time: use a longer --duration, or --blocks to measure regardless`
  const [sideWithoutRtt, ...others] = SIDES.filter((side) =>
    recordsOf(side).every(({ rtt }) => !rtt),
  )
  if (sideWithoutRtt !== undefined && others.length === 0)
    return `only the ${sideWithoutRtt} had no RTT samples in ${plural(blocks.length, 'block')}. Check with swimbench doctor that its probes are answered and reported`
  return `${noMetricsText}. Choose others with --primary, use a longer --duration, or compare failure detection with --scenario crash`
}

function describeBlocks({ blocks, planned, options, sequential, stopped }: MeasuredBlocks): string {
  const order = options?.['isDuet'] ? 'timed side by side' : 'interleaved'
  const runs = `${plural(blocks.length, 'run')} of each side, ${order}`
  if (mayStopEarly(sequential))
    return stopped === 'budget' ? `${runs}, until the time budget was spent` : runs
  return blocks.length < planned ? `${runs}, of ${planned} planned` : runs
}

function lostBlocks({ blocks, invalidRuns }: MeasuredBlocks): string | undefined {
  const lost = blocks.filter((block) => !isComplete(block))
  const reason = invalidRunWarnings(invalidRuns)[0]?.message ?? lost[0]?.problems[0]
  if (!reason || lost.length === 0 || blocks.length - lost.length >= BLOCKS_MIN) return undefined
  return `${lost.length} of ${plural(blocks.length, 'block')} lost a run (${reason})`
}

function sideOf(name: SideName, measured: MeasuredBlocks, about: string): ComparedSide {
  const sideRuns = runsOf(measured.blocks, name)
  return {
    side: { label: describeRevision(measured[name]), runs: sideRuns.map(({ values }) => values) },
    about,
    stored: sideRuns.map(({ record }) => {
      return { id: record.id, folder: join(measured.folder, record.id), record }
    }),
  }
}

/** `transport dgram → ffi`, if the builds chose different ones. */
function transportsOf({ blocks }: MeasuredBlocks): string[] {
  const [before, after] = (['base', 'candidate'] as const).map((side) => {
    const used = blocks.flatMap((block) => block[side]?.implementation.transport ?? [])
    return [...new Set(used)].join(' and ')
  })
  return before === after || !before || !after ? [] : [`transport ${before} → ${after}`]
}
