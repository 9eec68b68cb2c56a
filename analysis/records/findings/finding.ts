/**
 * A finding is anything that swimbench noticed: about a run, a comparison, a file, a build or a history. Its kind is
 * declared in one of three lists, and a code without a declaration does not compile.
 */

import { z } from 'zod'
import { getOrInsert } from '../get-or-insert.ts'
import { CAPTURE_KINDS } from './capture-kinds.ts'
import {
  type Command,
  type Declaration,
  type Display,
  ofSwimbench,
  type TrialEffect,
} from './declaration.ts'
import { RESULT_KINDS } from './result-kinds.ts'
import { RUN_KINDS } from './run-kinds.ts'

const KINDS = {
  ...RUN_KINDS,
  ...RESULT_KINDS,
  ...CAPTURE_KINDS,
  undeclared: ofSwimbench('A later release or another program stored a code that is unknown here'),
}

export type FindingKind = keyof typeof KINDS

type Alias = Extract<(typeof KINDS)[FindingKind], { storedAs: unknown }>['storedAs'][number]
type Expanded<Code> = Code extends `${infer Start}*${infer End}` ? `${Start}${string}${End}` : Code

interface Closed {
  /** @internal */
  readonly isClosed: true
}

/** A kind, or another code under which it is stored. The published types omit the member above, so that programs can use any code. */
export type FindingCode = keyof Closed extends never ? string : FindingKind | Expanded<Alias>

export type Finding = {
  code: FindingCode
  /** What was observed. */
  message: string
  /** The remedy. */
  advice: string | null
}

/** Stored findings are called `warnings`. Any code opens. */
export const finding = z.object({
  code: z.string(),
  message: z.string(),
  advice: z.string().nullable(),
}) as z.ZodType<Finding>

/** Causes come before their symptoms. */
export const FINDING_KINDS = Object.keys(KINDS) as readonly FindingKind[]

const CODES = FINDING_KINDS.flatMap((kind) =>
  [kind, ...((KINDS[kind] as Declaration).storedAs ?? [])].map((code) => [code, kind] as const),
)
const KIND_OF_CODE = new Map<string, FindingKind>(CODES)
const PATTERNS = CODES.filter(([code]) => code.includes('*')).map(
  ([code, kind]) => [new RegExp(`^${code.replace('*', '.*')}$`), kind] as const,
)

export function kindOf(code: string): FindingKind {
  const kind = KIND_OF_CODE.get(code) ?? PATTERNS.find(([pattern]) => pattern.test(code))?.[1]
  return kind ?? 'undeclared'
}

export function declarationOf(code: FindingCode): Declaration {
  return KINDS[kindOf(code)]
}

/** The effect on the result that has the finding. With another command than `run`: on that command, if one of its runs has it. */
export function effectOf(code: FindingCode, command: Command = 'run'): TrialEffect {
  const { effect, inTrials } = declarationOf(code).policy
  return command === 'run' ? effect : (inTrials?.[command] ?? inTrials?.others ?? 'none')
}

const selections = new Map<string, readonly FindingKind[]>()

/** The kinds that have one of these effects in a command. Every run is judged several times, so each list is made once. */
export function kindsWith(command: Command, ...effects: TrialEffect[]): readonly FindingKind[] {
  const select = () => FINDING_KINDS.filter((kind) => effects.includes(effectOf(kind, command)))
  return getOrInsert(selections, `${command} ${effects}`, select)
}

/** Selects the findings that deny the ✓ of a command that makes many runs. */
export function denying(findings: readonly Finding[] | undefined, command: Command): Finding[] {
  return (findings ?? []).filter(({ code }) => effectOf(code, command) === 'deny')
}

export function displayOf({ code }: Partial<Finding>): Display {
  return (code && declarationOf(code).policy.display) || 'warning'
}

export function spoils({ code }: Finding, metric: string): boolean {
  return declarationOf(code).spoils?.some((prefix) => metric.startsWith(prefix)) ?? false
}
