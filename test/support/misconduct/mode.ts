/** What a row of the table of misconduct consists of, and how a command's result becomes the value of a cell. */
import type { Overhead } from '../../../analysis/overhead/overhead-document.ts'
import type { CliResult } from '../cli.ts'
import type { Member } from '../virtual-machine/member.ts'
import type { Instrument } from './kinds.ts'
import type { Commit } from './project.ts'

export const COLUMNS = [
  'healthy',
  'exit',
  'thread crash',
  'violation',
  'freeze',
  'no start',
  'wrong list',
  'one in three',
  'instrument',
  'no namespaces',
  'hangs on stop',
  'phantom',
  'broken clock',
  'not probed',
] as const

export type Column = (typeof COLUMNS)[number]

export type Mode = {
  /** One outcome for each of `COLUMNS`, separated by spaces. */
  readonly cells: string
  /** Why a column has no cell. */
  readonly omitted?: Partial<Record<Column, string>>
  /** `OUT` stands for an empty folder. */
  readonly command: string
  /**
   * For a command that reads stored results: records them in `OUT`. `record` runs a command line, with the column's
   * misconduct or with healthy members.
   */
  readonly prepare?: (
    out: string,
    record: (command: string, isHealthy?: boolean) => Promise<unknown>,
  ) => Promise<void>
  /** For a column that would otherwise be decided just as the budget ends. It is the value of `--budget`. */
  readonly budgets?: Partial<Record<Column, string>>
  /** The commit whose members misbehave. Default: `tip`, which is also the working tree. */
  readonly misbehaving?: Commit
  /** How `tip` differs from the other commits, also in the healthy cell. */
  readonly changeOfTip?: (member: Member) => void
  /** Whether this member of a cluster misbehaves. Default: the first that joins. */
  readonly isChosen?: (member: Member) => boolean
  /** The member's age when it misbehaves. Default: 3 s. */
  readonly onsetMs?: number
  /** How long a start takes that fails. Default: no time, in which a budget would pay for thousands of runs. */
  readonly failedStartMs?: number
  /** The member misbehaves only once a tracer has attached to it. */
  readonly awaitsTracer?: boolean
  /** Default: the switch. */
  readonly instrument?: Instrument
  /** For a command whose summary begins with no mark of its own when all is well. */
  readonly markOf?: (stdout: string) => string
}

const SMALL_SAMPLE_CODES = ['few-rounds', 'no-p99']

/** The expected outcome of each column that has a cell. */
export function cellsOf({ cells }: Mode): (readonly [Column, string])[] {
  const outcomes = cells.split(/ +/)
  return COLUMNS.map((column, index) => [column, outcomes[index] ?? ''] as const).filter(
    ([, outcome]) => outcome !== '.',
  )
}

/** The mark and the exit code, such as `✗99`. The mark is `-` if the command printed no result. */
export function outcomeOf({ stdout, code }: CliResult, mode: Pick<Mode, 'markOf'>): string {
  const { markOf = headlineMark } = mode
  return `${stdout === '' ? '-' : markOf(stdout)}${code}`
}

/** The headline comes before the first blank line. `?` if it has no mark. */
function headlineMark(stdout: string): string {
  return /^[✓!✗](?= )/m.exec(stdout.split('\n\n')[0] ?? '')?.[0] ?? '?'
}

/** A capture has a headline only if something went wrong. Its warnings are about the size of the sample. */
export function captureMark(stdout: string): string {
  return headlineMark(stdout).replace('?', '✓')
}

/** A result without a headline counts as ✓ unless it has a warning. */
export function warningMark(stdout: string): string {
  const mark = headlineMark(stdout)
  if (mark !== '?') return mark
  return /^ {2}! /m.test(stdout) ? '!' : '✓'
}

/** A short measurement always warns of its few rounds and probes. Any other warning denies the ✓. */
export function overheadMark(json: string): string {
  const { warnings }: Partial<Overhead> = JSON.parse(json)
  if (warnings === undefined) return '-'
  return warnings.every(({ code }) => SMALL_SAMPLE_CODES.includes(code)) ? '✓' : '!'
}

/** `doctor` gives each finding a status. */
export function worstFinding(stdout: string): string {
  if (/^missing /m.test(stdout)) return '✗'
  return /^warn/m.test(stdout) ? '!' : '✓'
}

/** ✓ if a bisection names the commit that made the change without a doubt, and `blamed:` if it names an innocent one. */
export function culpritMark(stdout: string): string {
  const [, doubt, commit] = /^(! )?Found[.:][^“]+“Version\s+(\w+)”/m.exec(stdout) ?? []
  if (commit !== undefined && commit !== 'tip') return 'blamed:'
  return commit === undefined || doubt !== undefined ? '!' : '✓'
}
