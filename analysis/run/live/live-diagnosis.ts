/** The diagnosis of a running cluster, beside the faults that were injected into it. */

import { asideOf, type Block, listOf, part, textOf } from '../../documents/document.ts'
import type { Diagnosis } from '../../explain/diagnose.ts'
import { describeIncident } from '../../explain/report/describe-incident.ts'
import { injectedFaultsPart } from '../../explain/report/problem-blocks.ts'
import { timeText } from '../../explain/report/time-text.ts'
import { diagnoseStory } from '../../explain/stored-runs/diagnose-story.ts'
import { plural } from '../../formatting/format.ts'
import type { LiveState } from './live-state.ts'

const INCIDENTS_MAX = 5

/** Diagnoses the current state without using the injected faults as evidence. */
export function diagnosisOf({ diagnosis, story }: LiveState): Diagnosis {
  return diagnosis ?? diagnoseStory(story)
}

/** Ongoing incidents come first. Otherwise both lists start with the newest entry. */
export function diagnosisParts(state: LiveState): (Block | undefined)[] {
  const diagnosis = diagnosisOf(state)
  const incidents = diagnosis.incidents.toSorted(
    (a, b) =>
      Number(b.endedAtS === undefined) - Number(a.endedAtS === undefined) || b.fromS - a.fromS,
  )
  const items = incidents.slice(0, INCIDENTS_MAX).map((incident) => {
    const { text, evidence } = describeIncident(incident, diagnosis)
    const ended =
      incident.endedAtS === undefined ? '' : `; ended at ${timeText(incident.endedAtS, diagnosis)}`
    return {
      text: [`${text}. `, { text: `Evidence: ${evidence}${ended}`, look: 'quiet' as const }],
    }
  })
  const hidden = incidents.length - items.length
  return [
    part('answer', 'diagnosis', 'Diagnosis', [
      listOf(items) ?? textOf('no findings so far'),
      hidden === 0 ? undefined : asideOf(`${plural(hidden, 'earlier incident')} not shown.`),
    ]),
    injectedFaultsPart(state.faults.toReversed()),
  ]
}
