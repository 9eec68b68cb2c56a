/**
 * The one function that makes a ✓. A question lists the evidence that it needs and the objections that it has found,
 * and gets its mark, its sentence and its exit code together. The absence of objections is never enough.
 */
import type { Evidence } from '../../records/evidence.ts'
import { EXIT_CODES } from '../../records/exit-codes.ts'

declare const DECIDED: unique symbol

/** No value has this type, so only this file can make a good `Mark`. */
interface Decided {
  /** @internal */
  readonly [DECIDED]: true
}

/** The published types omit the member above, so that programs can still write `'good'` in their own documents. */
type Good = keyof Decided extends never ? 'good' : 'good' & Decided

/** `good` is ✓: no action is needed. `attention` is !: usable with care. `bad` is ✗: a failure. */
export type Mark = Good | Objection['mark']
/** A mark as it is stored, and as a key. */
export type MarkName = 'good' | Objection['mark']

export type Objection = {
  readonly mark: 'attention' | 'bad'
  /**
   * The exit codes that it causes, by the value of `--fail-on`. `always` applies even without that flag, and `gated`
   * with any of its values.
   */
  readonly exitCodes?: Readonly<Record<string, number>>
}

export type Question = {
  /** An empty list gets no ✓. */
  readonly required: readonly Evidence[]
  readonly objections?: readonly (Objection | false | undefined)[]
  /** What was found. It may claim success only for a good mark. The missing evidence is named after it. */
  readonly sentence?: string | ((mark: Mark) => string)
}

export type Headline = { readonly tone: Mark; readonly text: string }

export type Answer = {
  readonly headline: Headline
  /** `gates` are the values of `--fail-on`. A ✓ passes them all. */
  exitCodeUnder(gates: readonly string[]): number
}

const SYMBOLS = { good: '✓', attention: '!', bad: '✗' } as const

export function decide({ required, objections: found = [], sentence = '' }: Question): Answer {
  const objections = found.filter((one) => !!one)
  const missing = required.filter(({ isPresent }) => !isPresent)
  const isProven = required.length > 0 && missing.length === 0 && objections.length === 0
  const isBad = objections.some(({ mark }) => mark === 'bad')
  const tone = isProven ? ('good' as Mark) : isBad ? 'bad' : 'attention'
  const text = typeof sentence === 'string' ? sentence : sentence(tone)
  return {
    // A failure explains by itself why the rest is missing.
    headline: { tone, text: isBad ? text : withMissing(text, missing) },
    exitCodeUnder(gates) {
      const isGated = gates.length > 0
      const keys = ['always', ...(isGated ? ['gated', ...gates] : [])]
      const codes = objections.flatMap(({ exitCodes }) =>
        keys.flatMap((key) => exitCodes?.[key] ?? []),
      )
      const code = Math.max(EXIT_CODES.passed, ...codes)
      const isSettled = code === EXIT_CODES.failed || code === EXIT_CODES.interrupted
      const isUnusable = missing.some(({ isEssential }) => isEssential)
      return isGated && isUnusable && !isSettled ? EXIT_CODES.error : code
    },
  }
}

/** The mark of a decision that `decide` made earlier. A stored decision is never recomputed. */
export function storedMark(mark: MarkName): Mark {
  return mark as Mark
}

export function symbolOf(mark: Mark): string {
  return SYMBOLS[mark as MarkName]
}

/** Lets a part of a result deny the whole its ✓. */
export function objectionOf(mark: Mark | undefined): Objection | undefined {
  return mark === 'attention' || mark === 'bad' ? { mark } : undefined
}

/** Without such a run there is nothing to judge, so every gate fails. */
export function usableRun(isPresent: boolean, owner?: string): Evidence {
  const name = owner === undefined ? 'a usable run' : `a usable run of ${owner}`
  return { name, isPresent, isEssential: true }
}

function withMissing(text: string, missing: readonly Evidence[]): string {
  if (missing.length === 0) return text
  // Without a usable run, all the rest is missing too.
  const essential = missing.filter(({ isEssential }) => isEssential)
  const names = (essential.length > 0 ? essential : missing).map(({ name, reason }) =>
    reason === undefined ? name : `${name} (${reason})`,
  )
  const note = `Missing evidence: ${new Intl.ListFormat('en-GB').format(names)}`
  if (text === '') return note
  return text.endsWith('.') ? `${text} ${note}.` : `${text}. ${note}`
}
