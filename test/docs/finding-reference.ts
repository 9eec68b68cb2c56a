/** The page on findings, from the declarations of their kinds. */
import { CAPTURE_KINDS } from '../../analysis/records/findings/capture-kinds.ts'
import { COMMANDS, type Declaration } from '../../analysis/records/findings/declaration.ts'
import {
  declarationOf,
  effectOf,
  type FindingKind,
} from '../../analysis/records/findings/finding.ts'
import { RESULT_KINDS } from '../../analysis/records/findings/result-kinds.ts'
import { RUN_KINDS } from '../../analysis/records/findings/run-kinds.ts'
import { code, generatedPage, table } from './markdown.ts'

const INTRODUCTION = `A finding is anything that swimbench noticed. By default it denies the [✓](../concepts/verdicts.md#marks), and so does a
stored code that this page does not list. JSON has findings under \`warnings\` and \`flaws\`, by their kind or one of the codes after it.

A command that makes many runs gives the finding of one run one of these effects, or else ignores it:

- **fail:** the run's values are not used, and it counts against the subject.
- **count:** its values are used, and it counts against the subject.
- **weigh:** it counts only against a side that has it more often. A plain comparison ignores it.
- **discard:** its values are not used. Its other findings still count.
- **void:** its values are not used, and findings that this one may have caused do not count. Crashes, races and violations still do.
- **deny:** its values are used, but the result gets no ✓.

A command that ignores a finding may still judge the metric behind it. For example, \`compare --all\` measures the growth of memory
on both sides, so a candidate with \`memory-growth\` can fail its gate as a leak.`

const MARKS = { fail: '✗', deny: '!', none: '' }

type Column = readonly [heading: string, cell: (kind: FindingKind) => string]

const KIND: Column = [
  'Kind',
  (kind) => [kind, ...(declarationOf(kind).storedAs ?? [])].map(code).join(', '),
]
const MEANING: Column = ['Meaning', (kind) => declarationOf(kind).meaning]
const FAULT: Column = ['Cause', (kind) => declarationOf(kind).fault]
const MARK: Column = ['Mark', (kind) => MARKS[declarationOf(kind).policy.effect]]

export function findingReference(): string {
  return generatedPage('Findings', [
    INTRODUCTION,
    '## Runs',
    ...byReason(RUN_KINDS, [KIND, MEANING, FAULT, MARK, ['Among many runs', effectsOf]]),
    '## Other results',
    ...byReason(RESULT_KINDS, [KIND, MEANING, FAULT, MARK]),
    '## Captures',
    'A capture makes no claim, so it has no ✓ to deny.',
    tableOf(Object.keys(CAPTURE_KINDS) as FindingKind[], [KIND, MEANING]),
  ])
}

function byReason(kinds: Record<string, Declaration>, columns: readonly Column[]): string[] {
  const all = Object.keys(kinds) as FindingKind[]
  const groups = Map.groupBy(all, (kind) => declarationOf(kind).policy.because)
  return [...groups].flatMap(([because, own]) => [`${because}:`, tableOf(own, columns)])
}

function tableOf(kinds: readonly FindingKind[], columns: readonly Column[]): string {
  const shown = columns.filter(([, cell]) => kinds.some(cell))
  const rows = kinds.map((kind) => shown.map(([, cell]) => cell(kind)))
  return table(
    shown.map(([heading]) => heading),
    rows,
  )
}

/** Such as `void: check; discard: others`. */
function effectsOf(kind: FindingKind): string {
  const commands = COMMANDS.filter((command) => command !== 'run')
  const groups = Map.groupBy(commands, (command) => effectOf(kind, command))
  const isEverywhere = !groups.delete('none')
  const parts = [...groups]
    .sort(([, a], [, b]) => a.length - b.length)
    .map(([effect, own]) => {
      if (own.length === commands.length) return effect
      const isRest = isEverywhere && own.length > commands.length / 2
      return `${effect}: ${isRest ? 'others' : own.join(', ')}`
    })
  return parts.join('; ')
}
