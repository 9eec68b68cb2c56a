/** What the reports of all captures share. A capture is a recording of a process by a system call tracer, `perf stat`, a profiler or clinic. */

import {
  asideOf,
  asSentence,
  type Document,
  type Part,
  part,
  presentOf,
  tableOf,
  warningsOf,
} from '../documents/document.ts'
import { besideHeadline } from '../documents/notes.ts'
import { formatDuration, formatDurationShort, formatPercent } from '../formatting/format.ts'
import { failuresOfConduct, wrongViewIn } from '../judgement/failures/conduct.ts'
import { describeExits, lastLinesOf } from '../judgement/failures/member-exits.ts'
import { findingOf } from '../judgement/findings/assess-run.ts'
import { assumptionsText } from '../metrics/latency/rtt-assumptions.ts'
import type { CaptureCost, CaptureRecord } from '../records/capture-record.ts'
import { faultsLabel, faultsPart, faultsTitle } from './fault-blocks.ts'
import { shortCommand } from './short-command.ts'
import { targetLabel } from './target-label.ts'

/** Adds the capture's faults and trouble to a tool's own report. */
export function withCaptureFacts(record: CaptureRecord, document: Document): Document {
  const trouble = troubleVerdict(record)
  const headline = trouble.verdict?.text ?? ''
  const blocks = document.blocks.map((block) =>
    block.kind === 'warnings'
      ? warningsOf(block.warnings.map((one) => besideHeadline(headline, one)))
      : block,
  )
  return {
    ...document,
    ...trouble,
    title: `${document.title}${faultsTitle(record)}`,
    about: presentOf([...document.about, faultsLabel(record)]),
    blocks: presentOf([...blocks, faultsPart(record)]),
  }
}

/** The whole report around a tool's blocks. The title is followed by the name of the target. */
export function framedCapture(
  record: CaptureRecord,
  title: string,
  blocks: Document['blocks'],
): Document {
  const { id, kind, tool, target, durationS, cost } = record
  return withCaptureFacts(record, {
    command: kind,
    title: `${title} ${targetLabel(target)}`,
    about: [
      id,
      target.startedByUs
        ? `pid ${target.pid}, started by swimbench`
        : `pid ${target.pid}: ${shortCommand(target.command)}`,
      [tool.name, tool.version, ...tool.options].join(' '),
      formatDurationShort(Number(durationS.toPrecision(3))),
    ],
    blocks: presentOf([...blocks, costPart(cost), warningsOf(shownWarnings(record))]),
  })
}

/** A death under our own load has two codes, because scripts read the older one. Only that which blames the load is shown. */
function shownWarnings({ warnings }: CaptureRecord): CaptureRecord['warnings'] {
  const isOurLoad = warnings.some(({ code }) => code === 'added-load')
  return warnings.filter(({ code }) => !isOurLoad || code !== 'members-dropped')
}

/** A headline for a capture that was cut short, or in which a member failed. Any other capture has none. */
function troubleVerdict(record: CaptureRecord): Pick<Document, 'verdict'> {
  const { outcome, ...facts } = record
  const nodes = facts.target.cluster?.nodes ?? 1
  const exits = record.exits?.filter(({ isOnStop }) => !isOnStop) ?? []
  if (exits.length > 0) {
    const effect = outcome === 'target-ended' ? 'ended early' : 'is not of a steady cluster'
    const text = `${describeExits(exits, nodes)}, so the capture ${effect}.`
    return { verdict: { tone: 'bad', text, quote: lastLinesOf(exits) } }
  }
  const conduct = { ...facts, config: { nodes } }
  const [failure] = failuresOfConduct(conduct)
  if (failure !== undefined) {
    const { observed, quote } = failure
    const summary = findingOf(conduct, failure.kind)?.summary
    return { verdict: { tone: 'bad', text: `${asSentence(summary ?? observed)}.`, quote } }
  }
  const dropped = wrongViewIn({ warnings: shownWarnings(record) })
  if (dropped !== undefined && outcome === 'complete') {
    const text = `The capture is not of a steady cluster: ${dropped.message}.`
    return { verdict: { tone: 'attention', text } }
  }
  if (outcome === 'complete') return {}
  const how =
    outcome === 'interrupted' ? 'was interrupted' : 'ended early because the process exited'
  return { verdict: { tone: 'attention', text: `The capture ${how}.` } }
}

/** The tool's overhead: CPU and RTT without the tool (`control`) and with it (`watched`). */
function costPart(cost: CaptureCost | null): Part | undefined {
  if (cost === null || cost.cpuCores.control === null) return undefined
  const { cpuCores, rttP50S } = cost
  const hasRtt = rttP50S.control !== null || rttP50S.watched !== null
  const rows = [
    ['CPU', formatPercent(cpuCores.control), formatPercent(cpuCores.watched)],
    ...(hasRtt
      ? [['RTT p50', formatDuration(rttP50S.control), formatDuration(rttP50S.watched)]]
      : []),
  ]
  return part('detail', 'cost', 'Measurement overhead', [
    tableOf('Measurement overhead', { columns: ['', 'without the tool', 'with the tool'], rows }),
    asideOf(hasRtt ? assumptionsText(cost) : ''),
  ])
}
