/** Which changes of membership a program reports, and how its user can supply the others. */
import type { MembershipReport } from '../../analysis/records/run-record.ts'
import { maskCommand } from '../machine/credentials.ts'
import { refuse } from '../machine/option.ts'
import type { MemberProgram } from './implementation.ts'
import { EVENT_WAIT_MS } from './observed-command.ts'
import { quotedCommands } from './typed-commands.ts'

type Program = Pick<MemberProgram, 'name' | 'adapted' | 'observed' | 'typedCommand'>

export const ALL_REPORTS: readonly MembershipReport[] = ['joins', 'deaths']
const PATTERN_OF = { joins: 'alive', deaths: 'dead' } as const

/** What we cannot read from the members. For a quoted command, this is known only after one of them has run. */
export function unreportedBy(program: Program): readonly MembershipReport[] {
  return program.observed?.wasSilentFor(EVENT_WAIT_MS.short)
    ? ALL_REPORTS
    : lackingPatterns(program)
}

function lackingPatterns({ adapted }: Program): MembershipReport[] {
  const { patterns, poll } = adapted?.adapter ?? {}
  if (patterns === undefined || poll !== undefined) return []
  return ALL_REPORTS.filter((report) => patterns[PATTERN_OF[report]] === undefined)
}

/** Refuses a program that is known to lack what `purpose` needs. A quoted command that may yet print events fails at its start. */
export function requireReports(
  program: Program,
  needed: readonly MembershipReport[],
  purpose: string,
): void {
  const isSilent = program.observed?.wasSilentFor(EVENT_WAIT_MS.full)
  const missing = (isSilent ? ALL_REPORTS : lackingPatterns(program)).filter((report) =>
    needed.includes(report),
  )
  if (missing.length === 0) return
  refuse(
    `${purpose} needs the ${missing.join(' and ')} that members report, and none are read from ${program.name}`,
    howToReport(program, missing),
  )
}

/** `flags` are those of the cluster that the program needs to form. */
export function howToReport(
  { typedCommand }: Program,
  missing: readonly MembershipReport[],
  flags: readonly string[] = [],
): string {
  if (typedCommand !== undefined)
    return `Set it up with:\nswimbench doctor ${[quotedCommands(maskCommand(typedCommand)), ...flags].join(' ')} --save`
  const patterns = missing.map((report) => `patterns.${PATTERN_OF[report]}`).join(' and ')
  return `Give the adapter ${patterns}, or poll if the program can list its members. See docs/reference/adapters.md.`
}
