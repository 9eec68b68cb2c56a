/** The failures that a member's own process shows: exits, crashed threads, races, violations and logged errors. */
import { plural } from '../../formatting/format.ts'
import { isCrash } from '../../readers/crash-report.ts'
import type { MemberCrash } from '../../records/member-crash.ts'
import type { MemberError } from '../../records/member-errors.ts'
import type { MemberExit } from '../../records/member-exit.ts'
import type { MemberViolation } from '../../records/member-violation.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { crashSiteOf, exitSignature, lineSignature } from '../signatures/signature.ts'
import { type Failure, failureOf } from './failure.ts'
import { exitsOf } from './member-exits.ts'
import { describeMemoryStops } from './memory-stops.ts'

export function exitFailure(exit: MemberExit, faults: RunRecord['faults'] = []): Failure {
  const { members, lastLines, isOnStop } = exit
  const cause = exitSignature(exit)
  const observed =
    describeMemoryStops([exit]) ??
    (isCrash(exit) ? cause.replace(/\.$/, '') : `a member exited: ${cause}`)
  const death = faults.find(({ kind, to }) => kind === 'died' && members.includes(to?.[0] ?? ''))
  const { hasStack, location } = crashSiteOf(exit)
  return failureOf(
    isOnStop ? 'exit-on-stop' : 'exit',
    cause,
    { observed, quote: lastLines, atS: death?.startedAtS ?? null, location },
    { member: members[0] ?? null, hasStack },
  )
}

/** A fatal report after which the process lived on. */
export function threadFailure(crash: MemberCrash): Failure {
  const { signature, members, atS, lines, isOnStop } = crash
  const { hasStack, location } = crashSiteOf(crash)
  return failureOf(
    isOnStop ? 'thread-crash-on-stop' : 'thread-crash',
    signature,
    { observed: signature, quote: lines, atS, location },
    { member: members[0] ?? null, hasStack },
  )
}

export function violationFailure(violation: MemberViolation): Failure {
  const { kind, signature, member, atS, lines } = violation
  if (kind === 'violation')
    return failureOf(
      kind,
      signature,
      { observed: lines[0] ?? signature, quote: lines.slice(1), atS },
      { member },
    )
  const { hasStack, location } = crashSiteOf(violation)
  const evidence = { observed: signature, quote: lines, atS, location }
  return failureOf(kind, signature, evidence, { member, hasStack })
}

/** Those that can count as a failure. A word such as “failed” proves nothing. */
export function loggedErrors(record: RunRecord): MemberError[] {
  return possibleErrors(record).filter(({ isGuessed }) => !isGuessed)
}

/** Output with neither a level nor an error's wording is no error, and neither are the lines of a crash report. */
function possibleErrors(record: RunRecord): MemberError[] {
  const { errors = [], crashes = [] } = record
  const reports = [
    ...exitsOf(record).flatMap((exit) => (isCrash(exit) ? exit.lastLines : [])),
    ...crashes.flatMap(({ lines }) => lines),
  ]
  const reported = new Set(reports.map(lineSignature))
  return errors.filter(({ level, signature }) => level !== 'unknown' && !reported.has(signature))
}

export function errorFailure(error: MemberError): Failure {
  const { signature, members, example } = error
  return failureOf(
    'logged-error',
    signature,
    { observed: `members log “${signature}”`, quote: [example] },
    { member: members[0] ?? null },
  )
}

/** How many lines of the level `error` members logged, and a clause that names the most frequent. */
export function errorLinesOf(record: RunRecord): { readonly lines: number; readonly text: string } {
  const errors = possibleErrors(record)
    .filter(({ level }) => level === 'error')
    .sort((a, b) => b.count - a.count)
  const lines = errors.reduce((sum, { count }) => sum + count, 0)
  const example = `${errors.length > 1 ? 'most often' : 'all of them'} “${errors[0]?.signature}”`
  return { lines, text: `members logged ${plural(lines, 'error line')}, ${example}` }
}
