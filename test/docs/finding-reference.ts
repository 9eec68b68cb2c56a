/** The page on findings: their groups, each with its remedy and its declared codes. */
import assert from 'node:assert/strict'
import {
  declarationOf,
  FINDING_KINDS,
  type FindingKind,
} from '../../analysis/records/findings/finding.ts'
import { GROUPS, type Group, groupOf, listedIn } from './finding-groups.ts'
import { code, generatedPage } from './markdown.ts'

const INTRODUCTION = `A finding is something that swimbench noticed while it measured. JSON lists findings by these codes, under \`warnings\` and \`flaws\`.
A code's [mark](../concepts/verdicts.md#marks) is the one that it gives its result, and a code without one is a note.
A comparison weighs the findings of its runs [against those of the base](../concepts/failures.md).`

const MARKS = { fail: ' (✗)', deny: ' (!)', none: '' }

export function findingReference(): string {
  const undeclared = GROUPS.flatMap(listedIn).filter(
    (kind) => !FINDING_KINDS.includes(kind as FindingKind),
  )
  assert.deepEqual(undeclared, [], 'finding-groups.ts lists kinds that are not declared')
  return generatedPage('Findings', [
    INTRODUCTION,
    ...GROUPS.flatMap((group) => [`## ${group.title}`, group.remedy, listOf(group)]),
  ])
}

/** A note needs no remedy, and its message says what it means. */
function listOf(group: Group): string {
  const kinds = FINDING_KINDS.filter((kind) => groupOf(kind) === group).toSorted()
  return group.takes === 'none' ? `${kinds.map(codesOf).join(', ')}.` : kinds.map(item).join('\n')
}

function codesOf(kind: FindingKind): string {
  return [kind, ...(declarationOf(kind).storedAs ?? [])].map(code).join(', ')
}

function item(kind: FindingKind): string {
  const { meaning, policy } = declarationOf(kind)
  return `- ${codesOf(kind)}${MARKS[policy.effect]}: ${meaning}`
}
