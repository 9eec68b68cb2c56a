/**
 * The one function that makes a ✓. A question lists the evidence that it needs and what was found, and gets its mark,
 * its sentence and its exit codes together. The absence of findings is never enough.
 */
import { firstFew, listed } from '../formatting/format.ts'
import type { Decision } from '../records/decision.ts'
import type { Evidence } from '../records/evidence.ts'
import { EXIT_CODES } from '../records/exit-codes.ts'
import { effectOf, type FindingCode } from '../records/findings/finding.ts'

/** A suite can lack hundreds of values. */
const NAMES_MAX = 8

declare const DECIDED: unique symbol

/** No value has this type, so only this file can make a good `Mark`. */
interface Decided {
  /** @internal */
  readonly [DECIDED]: true
}

/** The published types omit the member above, so that programs can still write `'good'` in their own documents. */
type Good = keyof Decided extends never ? 'good' : 'good' & Decided

export type Mark = Good | 'attention' | 'bad'

export type Question = {
  /** An empty list gets no ✓. */
  readonly evidence: readonly Evidence[]
  /** What was found. The declaration of each kind gives its effect on the mark. */
  readonly findings?: readonly (FindingCode | false | undefined)[]
  /** The exit codes of a result without a ✓: under `none`, and under each value of `--fail-on`. The default is 0. */
  readonly exitCodes?: (mark: 'attention' | 'bad') => Readonly<Record<string, number>>
}

export type Headline = { readonly tone: Mark; readonly text: string }

const SYMBOLS = { good: '✓', attention: '!', bad: '✗' } as const

/** `sentence` says what was found, and may claim success only for a good mark. The missing evidence is named after it. */
export function decide(
  { evidence, findings = [], exitCodes }: Question,
  sentence: string | ((mark: Decision['mark']) => string) = '',
): Decision {
  const effects = findings.flatMap((code) => (code ? effectOf(code) : []))
  const missing = evidence.filter(({ isPresent }) => !isPresent)
  const isProven =
    evidence.length > 0 && missing.length === 0 && effects.every((effect) => effect === 'none')
  const isBad = effects.includes('fail')
  const mark = isProven ? 'good' : isBad ? 'bad' : 'attention'
  const text = typeof sentence === 'string' ? sentence : sentence(mark)
  const ofGates = Object.entries({ none: 0, ...exitCodes?.(isBad ? 'bad' : 'attention') })
  return {
    mark,
    // A failure explains by itself why the rest is missing.
    sentence: isBad ? text : withMissing(text, missing),
    exitCodes: Object.fromEntries(
      ofGates.map(([gate, code]) => [gate, isProven ? EXIT_CODES.passed : code]),
    ),
  }
}

/** The exit code under these `--fail-on` values: the highest that any of them gives. A ✓ passes them all. */
export function exitCodeUnder(
  { exitCodes }: Pick<Decision, 'exitCodes'>,
  failOn: readonly string[] = [],
): number {
  return Math.max(...['none', ...failOn].map((gate) => exitCodes[gate] ?? EXIT_CODES.passed))
}

export function headlineOf({ mark, sentence }: Pick<Decision, 'mark' | 'sentence'>): Headline {
  return { tone: mark as Mark, text: sentence }
}

export function symbolOf(mark: Decision['mark']): string {
  return SYMBOLS[mark]
}

function withMissing(text: string, missing: readonly Evidence[]): string {
  if (missing.length === 0) return text
  // Without a usable run, all the rest is missing too.
  const essential = missing.filter(({ isEssential }) => isEssential)
  const names = (essential.length > 0 ? essential : missing).map(({ name, reason }) =>
    reason === undefined ? name : `${name} (${reason})`,
  )
  const list = names.length > NAMES_MAX ? firstFew(names, NAMES_MAX) : listed(names)
  const note = `Missing evidence: ${list}`
  if (text === '') return note
  return text.endsWith('.') ? `${text} ${note}.` : `${text}. ${note}`
}
