/** The side panel of the live page: one member's diagnosis, peers and resource use. */

import {
  asSentence,
  type Block,
  type Document,
  type Fact,
  part,
  presentOf,
} from '../../documents/document.ts'
import { diagnosisDocument } from '../../explain/report/diagnosis-document.ts'
import { stepsPart } from '../../explain/report/suspicion-steps.ts'
import {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatPercent,
} from '../../formatting/format.ts'
import { type TimedNouns, timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { AgentRecord } from '../../records/run-record.ts'
import { diagnosisOf } from './live-diagnosis.ts'
import { aboutPath, type LiveDetails, type LiveState } from './live-state.ts'

export function memberDocument(
  state: LiveState,
  member: string,
  { unanswered, agent }: LiveDetails,
): Document {
  const { story, durationS } = state
  const report = diagnosisDocument(diagnosisOf(state), {
    label: story.label,
    member,
    details: { ...story, unanswered },
  })
  return {
    command: 'explain',
    title: member,
    ...(report.verdict && { verdict: report.verdict }),
    about: [`the last ${formatDuration(durationS)}`],
    blocks: presentOf<Block>([
      agent &&
        part('answer', 'cost', 'Resource use', [
          { kind: 'facts', facts: resourceFacts(agent, timedNouns(state)) },
        ]),
      ...report.blocks,
    ]),
  }
}

/** The evidence for the latest suspicion of a member. */
export function evidenceDocument(
  state: LiveState,
  member: string,
  { unanswered }: LiveDetails,
): Document {
  const diagnosis = diagnosisOf(state)
  const latestSuspicion = diagnosis.suspicions.filter((one) => one.member === member).slice(-1)
  const steps = stepsPart(latestSuspicion, diagnosis, { ...state.story, unanswered })
  const notSuspected = { kind: 'text', text: 'No member has suspected it.' } as const
  return {
    command: 'explain',
    title: `Why is ${member} suspected?`,
    about: [],
    blocks: [
      steps ?? notSuspected,
      { kind: 'links', links: [{ label: `Details for ${member}`, path: aboutPath(member) }] },
    ],
  }
}

function resourceFacts(agent: AgentRecord, nouns: TimedNouns): Fact[] {
  const { cpuCores, rssBytes, rtt, probes, messages, localHealthMax } = agent
  const sent = Object.values(messages?.sent ?? {})
  const total = (field: 'count' | 'bytes') => sent.reduce((sum, one) => sum + one[field], 0)
  const facts: readonly (readonly [string, string | null | undefined])[] = [
    ['CPU', cpuCores === null ? null : `${formatPercent(cpuCores)} of a core`],
    ['Memory', rssBytes === null ? null : formatBytes(rssBytes)],
    ['Sent', messages && `${formatCount(total('count'))} messages, ${formatBytes(total('bytes'))}`],
    [asSentence(`${nouns.countedCycle}s`), probes.sent === null ? null : formatCount(probes.sent)],
    ['Timed out', probes.timedOut === null ? null : formatCount(probes.timedOut)],
    ['RTT p50', rtt && formatDuration(rtt.p50)],
    ['Local health', localHealthMax === null ? null : `${localHealthMax} at worst`],
  ]
  return facts.flatMap(([name, text]) => (text && text !== ABSENT ? [[name, text]] : []))
}
