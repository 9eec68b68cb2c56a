/** One member of a cluster that lives: why it was accused and whom it accuses, its peers, and what it costs. */
import { explain } from '../../figures/explaining/explain.ts'
import {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatPercent,
} from '../../figures/format.ts'
import type { AgentRecord } from '../../records/run-record.ts'
import { type Block, type Document, type Fact, part, presentOf } from '../document.ts'
import { explanationDocument } from '../explanation-document.ts'
import { howItCame } from '../how-it-came.ts'
import { peerTable } from '../peer-table.ts'
import { aboutPath, type LiveDetails, type LiveState } from './live-state.ts'

export function memberDocument(
  { story, durationS }: LiveState,
  member: string,
  { unanswered, agent }: LiveDetails,
): Document {
  const explanation = explain({ ...story, unanswered })
  const told = explanationDocument(explanation, { member, again: '' })
  return {
    command: 'explain',
    title: member,
    ...(told.verdict && { verdict: told.verdict }),
    about: [`the last ${formatDuration(durationS)}`],
    blocks: presentOf<Block>([
      agent && part('answer', 'cost', 'Resource use', [{ kind: 'facts', facts: costOf(agent) }]),
      ...told.blocks,
      part('answer', 'peers', 'This member’s view of its peers', [peerTable(story, member)]),
    ]),
  }
}

/** What the newest accusation of a member rests on. */
export function evidenceDocument(
  { story, durationS }: LiveState,
  member: string,
  { unanswered }: LiveDetails,
): Document {
  const explanation = explain({ ...story, unanswered })
  const steps = howItCame(explanation, (one) => one.member === member, durationS)
  const nobody = { kind: 'text', text: 'No member has suspected it.' } as const
  return {
    command: 'explain',
    title: `Why is ${member} suspected?`,
    about: [],
    blocks: [
      steps ?? nobody,
      { kind: 'links', links: [{ label: `Details for ${member}`, path: aboutPath(member) }] },
    ],
  }
}

function costOf({
  cpuCores,
  rssBytes,
  rtt,
  probes,
  messages,
  localHealthMax,
}: AgentRecord): Fact[] {
  const sent = Object.values(messages?.sent ?? {})
  const total = (of: 'count' | 'bytes') => sent.reduce((sum, one) => sum + one[of], 0)
  const facts: readonly (readonly [string, string | null | undefined])[] = [
    ['CPU', cpuCores === null ? null : `${formatPercent(cpuCores)} of a core`],
    ['Memory', rssBytes === null ? null : formatBytes(rssBytes)],
    ['Sent', messages && `${formatCount(total('count'))} messages, ${formatBytes(total('bytes'))}`],
    ['Probe cycles', probes.sent === null ? null : formatCount(probes.sent)],
    ['Timed out', probes.timedOut === null ? null : formatCount(probes.timedOut)],
    ['RTT p50', rtt && formatDuration(rtt.p50)],
    ['Local health', localHealthMax === null ? null : `${localHealthMax} at worst`],
  ]
  return facts.flatMap(([name, text]) => (text && text !== ABSENT ? [[name, text]] : []))
}
