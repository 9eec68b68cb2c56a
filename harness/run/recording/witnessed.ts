/** What packets told of the measured part, as records have it. */

import { summarizeSamples } from '../../../analysis/figures/latency/summarize-latency.ts'
import type { AgentRecord, RunRecord } from '../../../analysis/records/run-record.ts'
import type { Testimony } from '../../cluster/eyewitness/testimony.ts'
import type { FailedCycle } from '../../cluster/eyewitness/unanswered.ts'

export type Witnessed = {
  /** Null where no packet could be read. */
  readonly figures: RunRecord['witnessed']
  readonly unanswered: readonly FailedCycle[]
  readonly byMember: ReadonlyMap<string, Pick<AgentRecord, 'messages' | 'selfRefutations'>>
}

export function witnessedBy(testimony: Testimony, members: readonly string[]): Witnessed {
  const { answers, cycles, newsAges, refutations, unanswered, unread } = testimony
  const byMember = members.map((member) => {
    const { sent, received, malformed } = testimony.trafficOf(member).totals()
    const selfRefutations = refutations.get(member) ?? 0
    return [member, { messages: { sent, received, malformed }, selfRefutations }] as const
  })
  const figures = {
    answerTime: summarizeSamples([answers]),
    newsAge: summaryOfAges(newsAges),
    unread,
  }
  return {
    figures: answers.count === 0 ? null : { ...figures, ackedByStream: cycles.byStream },
    unanswered,
    byMember: new Map(byMember),
  }
}

export function summaryOfAges({ alive, suspect, dead, left }: Testimony['newsAges']) {
  return {
    alive: summarizeSamples([alive]),
    suspect: summarizeSamples([suspect]),
    dead: summarizeSamples([dead]),
    left: summarizeSamples([left]),
  }
}
