/** The diagnosis of a run for its report, beside the faults that were injected. */
import type { Diagnosis } from '../../diagnosis/diagnose.ts'
import { diagnoseStory } from '../../diagnosis/recorded/diagnose-story.ts'
import { type RunTables, storyOfRun } from '../../diagnosis/recorded/story.ts'
import { plural } from '../../figures/format.ts'
import { shellWord } from '../../figures/shell-word.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { describeFinding } from '../diagnosis/describe-finding.ts'
import { timelineHint } from '../diagnosis/diagnosis-document.ts'
import { injectedFaultsPart, oncePerPartition } from '../diagnosis/finding-blocks.ts'
import { stepsPart } from '../diagnosis/suspicion-steps.ts'
import { type Block, type ListItem, presentOf } from '../document.ts'

const FINDINGS_MAX = 5

/** Empty for an uneventful run, and if only the record is left. */
export function runDiagnosis(record: RunRecord, tables: RunTables): Block[] {
  const { id, accusations, faults } = record
  if (accusations.length + faults.length === 0 || !tables.changes?.length) return []
  const story = storyOfRun(record, tables)
  const diagnosis = diagnoseStory(story)
  return presentOf([
    diagnosisPart(diagnosis, id),
    injectedFaultsPart(faults),
    story.unanswered && stepsPart(diagnosis.suspicions, diagnosis, story),
  ])
}

export function diagnosisPart(diagnosis: Diagnosis, id: string): Block {
  const findings = oncePerPartition(diagnosis.findings)
  const items = findings.slice(0, FINDINGS_MAX).map((finding): ListItem => {
    const { text, evidence } = describeFinding(finding, diagnosis)
    return { text, notes: [evidence] }
  })
  if (findings.length === 0)
    items.push({
      text: 'Probes and membership changes do not identify a fault.',
      notes: [['Full diagnosis:  ', { text: `swimbench explain ${shellWord(id)}`, look: 'code' }]],
    })
  if (findings.length > FINDINGS_MAX)
    items.push({ text: `and ${plural(findings.length - FINDINGS_MAX, 'more finding')}` })
  const member = findings.find((finding) => finding.member !== undefined)?.member
  const hint =
    member === undefined ? undefined : timelineHint(`swimbench explain ${shellWord(id)}`, member)
  const blocks = presentOf<Block>([{ kind: 'list', items }, hint])
  return { kind: 'part', weight: 'answer', id: 'diagnosis', title: 'Diagnosis', blocks }
}
