/** The common metrics of a run, each with a note that helps to interpret it. */

import { asSentence, type HeadlineNumber, numberOf } from '../../documents/document.ts'
import {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatNumber,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { growthSuffix } from '../../judgement/failures/memory-stops.ts'
import { findingOf } from '../../judgement/findings/assess-run.ts'
import { labelOf } from '../../metrics/catalogue.ts'
import { healthyDeaths, healthySuspicions } from '../../metrics/detection/healthy-members.ts'
import { lossTheory } from '../../metrics/detection/loss-theory.ts'
import { omitsJoins, reportedStates } from '../../metrics/detection/reported-states.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { rttNumbers } from './rtt-numbers.ts'

const METRIC_GROUPS = ['falsePositives', 'rtt', 'cpu'] as const

/** Metrics that every run has, shown either in the headline or further down. */
export type MetricGroup = (typeof METRIC_GROUPS)[number]

export function groupNumbers(record: RunRecord, groups: readonly MetricGroup[]): HeadlineNumber[] {
  const numbersOf = { falsePositives: falsePositiveNumbers, rtt: rttNumbers, cpu: cpuNumber }
  const measured = record.parallel ? groups.filter((group) => group === 'falsePositives') : groups
  return measured.flatMap((group) => numbersOf[group](record))
}

/** Without faults and updates, members only probe each other, so their CPU use is the protocol's idle cost. */
function cpuNumber({ cpu, faults, updates }: RunRecord): HeadlineNumber {
  return numberOf(
    faults.length === 0 && !updates ? 'Idle CPU' : 'CPU',
    formatPercent(cpu.perAgent),
    'of one core, per member',
  )
}

export function unknownNumber(label: string): HeadlineNumber {
  return numberOf(label, 'unknown', 'not reported by the members')
}

function falsePositiveNumbers(record: RunRecord): HeadlineNumber[] {
  const theory = lossTheory(record)?.interval.map(formatCount).join(' … ')
  const number = (kind: 'suspicions' | 'deaths', healthyCount: number | null, model?: string) => {
    const [label, count] = [labelOf(`falsePositives.${kind}`), record.falsePositives[kind]]
    if (count === null && kind === 'suspicions' && record.implementation.timedLines?.suspect)
      return numberOf(label, 'unknown', "needs the adapter's patterns.suspect")
    if (count === null || healthyCount === null) return unknownNumber(label)
    if (count === 0 && findingOf(record, 'deaths-unjudged'))
      return numberOf(label, 'unknown', 'a death after a restart could not be judged')
    const split = `${formatCount(healthyCount)} of healthy members, ${formatCount(count - healthyCount)} of members with an injected fault`
    const notes = [count > healthyCount && split, model && `SWIM model predicts ${model}`]
    return {
      label,
      value: formatCount(count),
      note: notes.filter(Boolean).join('; '),
      alarming: count > 0,
    }
  }
  // A count of zero is meaningful only if the implementation reports the `suspect` state at all.
  const isKnown = record.falsePositives.suspicions !== 0 || reportedStates(record).suspicions
  return [
    number('suspicions', isKnown ? healthySuspicions(record) : null, theory),
    number('deaths', healthyDeaths(record)),
  ]
}

/** The metrics of every run, except the groups that the headline already shows. */
export function otherNumbers(
  record: RunRecord,
  headlineGroups: readonly MetricGroup[],
): HeadlineNumber[] {
  const { messages, memory, convergenceS, world } = record
  const { sent, timedOut, late } = record.probes
  return [
    ...groupNumbers(
      record,
      METRIC_GROUPS.filter((group) => !headlineGroups.includes(group)),
    ),
    {
      label: asSentence(`${timedNouns(record).countedProbe}s`),
      value: formatCount(sent),
      note: answeredShare(record),
      alarming: sent === 0,
    },
    {
      label: 'Timed out',
      value: formatCount(timedOut),
      note: late === null ? '' : late === 0 ? 'no late ack' : plural(late, 'late ack'),
      alarming: timedOut !== null && timedOut > 0 && record.faults.length === 0,
    },
    ...(convergenceS === null && world === 'simulated' ? [] : [convergenceNumber(record)]),
    messages === null
      ? numberOf('Messages', ABSENT)
      : numberOf(
          'Messages',
          `${formatNumber(messages.sentPerMemberPerSecond)} /s`,
          `${formatBytes(messages.bytesPerMemberPerSecond)}/s of payload per member`,
        ),
    numberOf(
      'Memory',
      formatBytes(memory.rssBytesPerAgent),
      `resident, per agent${growthSuffix(record)}`,
    ),
  ]
}

/** The share of probes acknowledged directly or through a relay. Empty if it is unknown. */
function answeredShare({ probes: { sent, acked, ackedIndirect } }: RunRecord): string {
  if (sent === null || sent === 0 || acked === null || ackedIndirect === null) return ''
  return `${formatPercent((acked + ackedIndirect) / sent)} answered`
}

function convergenceNumber(record: RunRecord): HeadlineNumber {
  const { convergenceS, config, outcome } = record
  const isMissing = convergenceS === null
  const isKnown = reportedStates(record).membership && !omitsJoins(record)
  if (isMissing && outcome !== 'failed' && !isKnown) return unknownNumber('Converged in')
  const note = isMissing
    ? 'some members never saw the whole cluster'
    : plural(config.nodes, 'agent')
  const value = formatDuration(convergenceS)
  return { label: 'Converged in', value, note, alarming: isMissing }
}
