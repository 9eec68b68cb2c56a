/** The numbers a reader looks for first, each with what is needed to judge it.  */

import { lossTheory } from '../../figures/detection/loss-theory.ts'
import { reportedStates } from '../../figures/detection/reported-states.ts'
import {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatNumber,
  formatPercent,
  plural,
} from '../../figures/format.ts'
import { disturbedSuspicions, healthyDeaths } from '../../figures/repeated-runs.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { HeadlineNumber } from '../document.ts'
import { rttNumbers } from './rtt-numbers.ts'

const METRIC_GROUPS = ['falsePositives', 'rtt', 'cpu'] as const

/** Metrics that every run has, shown either in the headline or further down. */
export type MetricGroup = (typeof METRIC_GROUPS)[number]

export function groupNumbers(record: RunRecord, groups: readonly MetricGroup[]): HeadlineNumber[] {
  const numbersOf = { falsePositives: falsePositiveNumber, rtt: rttNumbers, cpu: cpuNumber }
  const measured = record.parallel ? groups.filter((group) => group === 'falsePositives') : groups
  return measured.flatMap((group) => numbersOf[group](record))
}

/** Without faults, members only probe each other, so their CPU use is the protocol's idle cost. */
function cpuNumber({ cpu, faults }: RunRecord): HeadlineNumber {
  return {
    label: faults.length === 0 ? 'Idle CPU' : 'CPU',
    value: formatPercent(cpu.perAgent),
    note: 'of one core, per member',
    alarming: false,
  }
}

export function unknownNumber(label: string): HeadlineNumber {
  return { label, value: 'unknown', note: 'not reported by the members', alarming: false }
}

function falsePositiveNumber(record: RunRecord): HeadlineNumber {
  const { suspicions } = record.falsePositives
  const [deaths, ofDisturbed] = [healthyDeaths(record), disturbedSuspicions(record)]
  const label = 'False positives'
  if (suspicions === null) {
    if (deaths === null) return unknownNumber(label)
    const note = 'healthy members declared dead; suspicions are not reported'
    return { label, value: formatCount(deaths), note, alarming: deaths > 0 }
  }
  const theory = lossTheory(record)
  const notes = [
    deaths === null
      ? ''
      : deaths === 0
        ? 'no healthy member declared dead'
        : `healthy members declared dead ${plural(deaths, 'time')}`,
    ofDisturbed === 0 ? '' : `${formatCount(ofDisturbed)} about members with an injected fault`,
    theory === undefined
      ? ''
      : `SWIM model predicts ${theory.interval.map(formatCount).join(' … ')}`,
  ]
  return {
    label,
    value: formatCount(suspicions),
    note: notes.filter((note) => note !== '').join('; '),
    alarming: suspicions > 0,
  }
}

/** The metrics of every run, except the groups that are already `shown`. */
export function otherNumbers(record: RunRecord, shown: readonly MetricGroup[]): HeadlineNumber[] {
  const { messages, memory, convergenceS, world } = record
  const { sent, timedOut, late } = record.probes
  return [
    ...groupNumbers(
      record,
      METRIC_GROUPS.filter((group) => !shown.includes(group)),
    ),
    {
      label: 'Probes',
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
    {
      label: 'Messages',
      value: messages === null ? ABSENT : `${formatNumber(messages.sentPerMemberPerSecond)} /s`,
      note:
        messages === null
          ? ''
          : `${formatBytes(messages.bytesPerMemberPerSecond)}/s of payload per member`,
      alarming: false,
    },
    {
      label: 'Memory',
      value: formatBytes(memory.rssBytesPerAgent),
      note: 'resident, per agent',
      alarming: false,
    },
  ]
}

/** Directly or through a relay; nothing where that is not known. */
function answeredShare({ probes: { sent, acked, ackedIndirect } }: RunRecord): string {
  if (sent === null || sent === 0 || acked === null || ackedIndirect === null) return ''
  return `${formatPercent((acked + ackedIndirect) / sent)} answered`
}

function convergenceNumber(record: RunRecord): HeadlineNumber {
  const { convergenceS, config, outcome } = record
  const isMissing = convergenceS === null
  if (isMissing && outcome !== 'failed' && !reportedStates(record).membership)
    return unknownNumber('Converged in')
  const note = isMissing
    ? 'some members never saw the whole cluster'
    : plural(config.nodes, 'agent')
  const value = formatDuration(convergenceS)
  return { label: 'Converged in', value, note, alarming: isMissing }
}
