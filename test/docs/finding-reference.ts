/** The page on findings: their groups with remedies, and an index of the declared codes. */
import assert from 'node:assert/strict'
import {
  declarationOf,
  FINDING_KINDS,
  type FindingKind,
} from '../../analysis/records/findings/finding.ts'
import { GROUPS, groupOf, listedIn } from './finding-groups.ts'
import { code, generatedPage, table } from './markdown.ts'

const INTRODUCTION = `A finding is something that swimbench noticed while it measured. A summary shows it in one of three ways:

- A line with \`!\` is a warning: swimbench saw something that affects the result. Its remedy follows.
- A line without a mark says what was not measured, or describes the machine.
- A limit of the method, which any run could have, appears only with \`--full\` and in the report.

Find your warning's group below, or look its code up in the [index](#index-of-codes).`

const INDEX = `JSON lists findings by these codes, under \`warnings\` and \`flaws\`. The [mark](../concepts/verdicts.md#marks) is the one that the
finding gives its result, if any. A comparison weighs the findings of its runs [against those of the base](../concepts/failures.md).`

const MARKS = { fail: '✗', deny: '!', none: '' }

export function findingReference(): string {
  const undeclared = GROUPS.flatMap(listedIn).filter(
    (kind) => !FINDING_KINDS.includes(kind as FindingKind),
  )
  assert.deepEqual(undeclared, [], 'finding-groups.ts lists kinds that are not declared')
  return generatedPage('Findings', [
    INTRODUCTION,
    ...GROUPS.flatMap(({ title, meaning, remedy }) => [
      `## ${title}`,
      meaning,
      `**What to do:** ${remedy}`,
    ]),
    '## Index of codes',
    INDEX,
    table(['Codes', 'Meaning', 'Mark', 'Group'], FINDING_KINDS.toSorted().map(indexRow)),
  ])
}

function indexRow(kind: FindingKind): string[] {
  const { storedAs = [], meaning, policy } = declarationOf(kind)
  const { title } = groupOf(kind)
  const anchor = title.toLowerCase().replaceAll(',', '').replaceAll(' ', '-')
  return [
    [kind, ...storedAs].map(code).join(', '),
    meaning,
    MARKS[policy.effect],
    `[${title}](#${anchor})`,
  ]
}
