/** The diagnosis of a running cluster, beside the faults that were injected into it. */
import type { Diagnosis } from '../../diagnosis/diagnose.ts'
import { diagnoseStory } from '../../diagnosis/recorded/diagnose-story.ts'
import { plural } from '../../figures/format.ts'
import { describeFinding } from '../diagnosis/describe-finding.ts'
import { injectedFaultsPart, oncePerPartition } from '../diagnosis/finding-blocks.ts'
import { timeText } from '../diagnosis/time-text.ts'
import { asideOf, type Block, part, textOf } from '../document.ts'
import type { LiveState } from './live-state.ts'

const FINDINGS_MAX = 5

/** The injected faults are not an input. */
export function diagnosisOf({ diagnosis, story }: LiveState): Diagnosis {
  return diagnosis ?? diagnoseStory(story)
}

/** Both lists start with the newest entry. */
export function diagnosisParts(state: LiveState): (Block | undefined)[] {
  const diagnosis = diagnosisOf(state)
  const findings = oncePerPartition(diagnosis.findings).sort((a, b) => b.fromS - a.fromS)
  const items = findings.slice(0, FINDINGS_MAX).map((finding) => {
    const { text, evidence } = describeFinding(finding, diagnosis)
    const ended =
      finding.endedAtS === undefined ? '' : `; ended at ${timeText(finding.endedAtS, diagnosis)}`
    return {
      text: [`${text}. `, { text: `Evidence: ${evidence}${ended}`, look: 'quiet' as const }],
    }
  })
  const hidden = findings.length - items.length
  return [
    part('answer', 'diagnosis', 'Diagnosis', [
      items.length === 0 ? textOf('no findings so far') : { kind: 'list', items },
      hidden === 0 ? undefined : asideOf(`${plural(hidden, 'earlier finding')} not shown.`),
    ]),
    injectedFaultsPart(state.faults.toReversed()),
  ]
}
