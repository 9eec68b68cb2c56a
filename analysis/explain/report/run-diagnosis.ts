/** The diagnosis of a run for its report, beside the faults that were injected. */

import { type Block, type ListItem, presentOf } from '../../documents/document.ts'
import { plural } from '../../formatting/format.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { RunTables } from '../../records/run-tables.ts'
import type { Diagnosis } from '../diagnose.ts'
import { diagnoseStory } from '../stored-runs/diagnose-story.ts'
import { storyOfRun } from '../stored-runs/story.ts'
import { describeIncident } from './describe-incident.ts'
import { timelineHint } from './diagnosis-document.ts'
import { injectedFaultsPart } from './problem-blocks.ts'
import { stepsPart } from './suspicion-steps.ts'
import { timeText } from './time-text.ts'

const INCIDENTS_MAX = 5

export function runDiagnosis(record: RunRecord, tables: RunTables): Block[] {
  const { id, faults } = record
  const story = storyOfRun(record, tables)
  const diagnosis = diagnoseStory(story)
  return presentOf([
    diagnosisPart(diagnosis, id),
    injectedFaultsPart(faults),
    story.unanswered && stepsPart(diagnosis.suspicions, diagnosis, story),
  ])
}

export function diagnosisPart(diagnosis: Diagnosis, id: string): Block {
  const { incidents, findings: problems } = diagnosis
  const items = incidents.slice(0, INCIDENTS_MAX).map((incident): ListItem => {
    const { text, evidence } = describeIncident(incident, diagnosis)
    const { endedAtS } = incident
    return {
      text,
      notes: [
        endedAtS === undefined
          ? evidence
          : `${evidence}; ended at ${timeText(endedAtS, diagnosis)}`,
      ],
    }
  })
  if (incidents.length === 0)
    items.push({
      text: 'Probes and membership changes do not identify a fault.',
      notes: [['Full diagnosis:  ', { text: `swimbench explain ${shellWord(id)}`, look: 'code' }]],
    })
  if (incidents.length > INCIDENTS_MAX)
    items.push({ text: `and ${plural(incidents.length - INCIDENTS_MAX, 'more incident')}` })
  const member = problems.find((problem) => problem.member !== undefined)?.member
  const hint =
    member === undefined ? undefined : timelineHint(`swimbench explain ${shellWord(id)}`, member)
  const blocks = presentOf<Block>([{ kind: 'list', items }, hint])
  return { kind: 'part', weight: 'answer', id: 'diagnosis', title: 'Diagnosis', blocks }
}
