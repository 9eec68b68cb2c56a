/** Sorts a report's findings into warnings, which have a mark, and notes, which have none. */
import type { Display } from '../records/findings/declaration.ts'
import { displayOf, FINDING_KINDS, kindOf } from '../records/findings/finding.ts'
import {
  asideOf,
  asSentence,
  type Block,
  presentOf,
  type ReportWarning,
  type Styled,
} from './document.ts'

type Note = Extract<Block, { kind: 'text' }>

/** Advice may end in commands, each on a line of its own, which are meant to be copied. */
export function splitAdvice(advice: string | null): { text: string; commands: string[] } {
  const [text = '', ...commands] = (advice ?? '').split(/\n(?=swimbench )/)
  return { text, commands }
}

/** The lines with which a user grants missing rights: settings, a command under sudo, or a container's options. */
const GRANT = /^(?:sudo (?:sysctl|env) |--(?:user |cap-add |privileged$))/

/** A line of a listing, such as a command that was tried or its output. */
const LISTED = /^ {2}/

/**
 * Divides advice before its first line that grants rights or is part of a listing. From there on each line or listing is a block, so that no format wraps
 * or escapes a line that is meant to be pasted.
 */
export function splitGrants(advice: string): { lead: string; grants: Block[] } {
  const isVerbatim = (line: string): boolean => GRANT.test(line) || LISTED.test(line)
  const lines = advice.split('\n')
  const first = lines.findIndex((line, at) => at > 0 && isVerbatim(line))
  if (first < 0) return { lead: advice, grants: [] }
  const groups: string[][] = []
  for (const line of lines.slice(first)) {
    const last = groups.at(-1)
    if (LISTED.test(line) && last?.every((one) => LISTED.test(one))) last.push(line)
    else groups.push([line])
  }
  const grants = groups.map(
    (group): Block =>
      group.every(isVerbatim)
        ? { kind: 'code', lines: group }
        : { kind: 'text', text: group.join() },
  )
  return { lead: lines.slice(0, first).join('\n'), grants }
}

/** A dimmed paragraph of `text` and the advice, and below it the advice's lines that grant rights. */
export function asideWithAdvice(text: string, advice: string | null): Block[] {
  const { lead, grants } = splitGrants(advice ?? '')
  return presentOf([asideOf(`${text} ${lead}`.trim()), ...grants])
}

export function splitNotes(all: readonly ReportWarning[]): {
  warnings: ReportWarning[]
  notes: Block[]
} {
  const conditions = shownAs('machine', all).map(({ message }) => message)
  const machine = { message: `about this machine: ${conditions.join('; ')}`, advice: null }
  const paragraphs = [
    shownAs('scope', all),
    shownAs('limit', all),
    conditions.length > 0 ? [machine] : [],
  ]
  return {
    warnings: shownAs('warning', all),
    notes: paragraphs.filter(({ length }) => length > 0).flatMap(noteBlocks),
  }
}

/** The findings that a summary shows. It gives each warning and remedy once, and of the advice about its scope only a command. */
export function summaryFindings(all: readonly ReportWarning[]): ReportWarning[] {
  const rank = ({ code = 'undeclared' }: ReportWarning): number =>
    FINDING_KINDS.indexOf(kindOf(code))
  const withoutAdvice = (one: ReportWarning): ReportWarning => ({ ...one, advice: null })
  const distinct = new Map(
    shownAs('warning', all).map((one) => [`${one.code} ${one.message}`, one]),
  )
  const warnings = [...distinct.values()].map((one, at, others) =>
    others.findLastIndex(({ advice }) => advice === one.advice) === at ? one : withoutAdvice(one),
  )
  const hasCommand = ({ advice }: ReportWarning): boolean =>
    splitAdvice(advice).commands.length > 0 || splitGrants(advice ?? '').grants.length > 0
  const scope = shownAs('scope', all).map((one, at, others) => {
    const isRepeated = [...warnings, ...others.slice(at + 1)].some(
      ({ advice }) => advice === one.advice,
    )
    return hasCommand(one) && !isRepeated ? one : withoutAdvice(one)
  })
  const conditions = shownAs('machine', all).sort((a, b) => rank(a) - rank(b))
  const limits = shownAs('limit', all).flatMap((one) =>
    one.brief ? withoutAdvice({ ...one, message: one.brief }) : [],
  )
  return [...warnings, ...scope, ...limits, ...conditions.slice(0, 1).map(withoutAdvice)]
}

/** A headline may have been stored by an earlier release, so only its text shows whether it has this message. */
export function besideHeadline(
  headline: string,
  warning: ReportWarning,
  message = warning.message,
): ReportWarning {
  const isInHeadline = headline.includes(message) || headline.includes(asSentence(message))
  return isInHeadline ? { ...warning, isInHeadline } : warning
}

/** The remedies for the findings that the headline names. */
export function headlineAdvice(all: readonly ReportWarning[]): Block[] {
  const remedies = all.flatMap(({ isInHeadline, advice }) => (isInHeadline && advice) || [])
  return [...new Set(remedies)].map(splitGrants).flatMap(({ lead, grants }): Block[] => {
    const { text, commands } = splitAdvice(lead)
    const pieces = commands.flatMap((one) => [' ', { text: one, look: 'code' } as const])
    return [
      { kind: 'text', text: [`→ ${text}`, ...pieces], isUnbroken: commands.length > 0 },
      ...grants,
    ]
  })
}

function shownAs(display: Display, all: readonly ReportWarning[]): ReportWarning[] {
  return all.filter((one) => displayOf(one) === display)
}

/** One paragraph for all findings. A finding whose advice grants rights gets its own, because those lines must follow it. */
function noteBlocks(findings: readonly ReportWarning[]): Block[] {
  const all = findings.map((finding) => ({ finding, ...splitGrants(finding.advice ?? '') }))
  const plain = all.filter(({ grants }) => grants.length === 0).map(({ finding }) => finding)
  return [
    ...(plain.length > 0 ? [noteOf(plain)] : []),
    ...all.flatMap(({ finding, lead, grants }) =>
      grants.length > 0 ? [noteOf([{ ...finding, advice: lead }]), ...grants] : [],
    ),
  ]
}

function noteOf(findings: readonly ReportWarning[]): Note {
  const pieces = findings.flatMap(({ message, advice }): Styled[] => {
    const { text, commands } = splitAdvice(advice)
    return [
      { text: `${asSentence(message)}. ${text}`.trimEnd(), look: 'quiet' },
      ...commands.map((command): Styled => ({ text: command, look: 'code' })),
    ]
  })
  return {
    kind: 'text',
    text: pieces.flatMap((piece) => [' ', piece]).slice(1),
    isUnbroken: pieces.some(({ look }) => look === 'code'),
  }
}
