/** Records what the members' packets show, and decides the final source of the run's probe cycles. */

import { asSentence } from '../../../analysis/documents/document.ts'
import { formatPercent, listed } from '../../../analysis/formatting/format.ts'
import { doubtFinding } from '../../../analysis/metrics/latency/doubt-finding.ts'
import { timedNouns } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import { unansweredPing } from '../../../analysis/packets/ping.ts'
import { isBetterSource } from '../../../analysis/records/round-trip.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { evidenceRows } from '../../cluster/packets/evidence-log.ts'
import type { LiveObserver } from '../../cluster/packets/live-observer.ts'
import type { CycleLog } from '../record/cycle-log.ts'
import { probeExchange } from '../record/probe-exchange.ts'
import { type Witnessed, witnessedBy } from '../record/witnessed.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

/** Inference leaves out the moments after its last pass, so coverage is never quite complete. */
const COVERAGE_MIN = 0.95

export interface PacketsRecorder extends Recorder {
  /** The statistics of the decoded packets. Undefined before `collect`, and if there are none. */
  witnessed(): Witnessed | undefined
  /** Ends the record's part of the observation before the members stop. */
  conclude(): void
}

export function packetsRecorder(run: Run): PacketsRecorder {
  const { measurement } = run
  let part: Partial<RunRecord> = {}
  let witnessed: Witnessed | undefined
  let isConcluded = false
  const conclude = (): void => {
    if (isConcluded) return
    isConcluded = true
    const { packetObserver } = run
    part = concludeSource(run, packetObserver)
    if (packetObserver && !isUnderstood(run, packetObserver)) witnessed = undefined
  }
  return {
    witnessed: () => witnessed,
    conclude,
    attach({ packetObserver }) {
      run.packetObserver = packetObserver
      packetObserver?.countIn(measurement)
      run.resources.defer(conclude)
    },
    begin: ({ packetObserver }) => packetObserver?.statistics?.clear(),
    collect({ packetObserver }) {
      const statistics = packetObserver?.statistics
      witnessed = statistics && witnessedBy(statistics, run.addresses)
    },
    part: () => ({ ...part, witnessed: witnessed?.figures ?? null }),
    revise: (record) => withProbeExchange(record, measurement.cycles),
    tables: () => ({
      unanswered: (witnessed?.unanswered ?? []).map((cycle) =>
        unansweredPing(cycle, (atNs) => measurement.secondsAt(atNs)),
      ),
      evidence: evidenceRows(witnessed?.evidence ?? [], measurement),
    }),
  }
}

/** Probes that the members report, or that a decoder finds, are counted more exactly than the inference can. A log lacks the lost ones. */
function withProbeExchange(record: RunRecord, cycles: CycleLog): RunRecord {
  const { exchanges = [], world } = record
  const isInferred =
    cycles.source === 'inferred' || (cycles.source === 'log' && exchanges[0]?.isTimed)
  if (isInferred || world === 'simulated' || cycles.figures.count === 0) return record
  const others = exchanges.filter(({ isTimed }) => !isTimed)
  return { ...record, exchanges: [probeExchange(record, cycles), ...others] }
}

function isUnderstood({ plan }: Run, { hasDecoded }: LiveObserver): boolean {
  return hasDecoded || plan.options.program.isOurs
}

/** Call it when all probe cycles have been reported. It warns about sources that should have worked but did not. */
function concludeSource(run: Run, observer: LiveObserver | undefined): Partial<RunRecord> {
  const { measurement, warnings } = run
  const { program } = run.plan.options
  if (measurement.beganAtNs === undefined) return {}
  if (observer === undefined) {
    const hasNoSource = !program.isOurs && measurement.cycles.source === undefined
    if (!hasNoSource) return {}
    const { loopback, missingRights } = run.plan.scenario
    if (loopback !== 'uncaptured')
      return { rttWithheld: 'packets are observed only with --network virtual' }
    if (missingRights !== undefined) {
      const message = `no round trips were timed, because ${missingRights.reason}`
      warnings.push({ code: 'rtt-unmeasured', message, advice: missingRights.remedy })
    }
    return { rttWithheld: 'packets cannot be captured here, and the members report no RTT' }
  }
  const { source, withheld, coverage, statistics, packetRtt, assumptions } = observer
  if (source === undefined) measurement.cycles.clear()
  measurement.sendRhythms = observer.sendRhythms
  const pattern = program.adapted?.adapter.patterns?.rtt
  if (pattern && isBetterSource('log', source) && observer.bestSource === 'events') {
    warnings.push({
      code: 'pattern-unmatched',
      message: `the adapter's patterns.rtt never matched a round-trip time: ${pattern}`,
      advice:
        "Compare the pattern with the members' output in events.jsonl, and check their log level.",
    })
  }
  if (source === 'inferred' && coverage < COVERAGE_MIN) {
    const { probe, countedCycle } = timedNouns({ rttAssumptions: assumptions })
    warnings.push({
      code: 'cycles-partial',
      message: `${countedCycle}s could be inferred for only ${formatPercent(coverage)} of the run`,
      advice: `${asSentence(probe)} counts are too low. For all cycles, give the adapter patterns.rtt or a decoder.`,
    })
  }
  const { recognizedFormat, responseTimes, outcomes } = observer
  // The probes of the built-in subjects have been checked against their formats.
  const doubt =
    observer.doubt && !program.isBuiltIn
      ? doubtFinding(observer.doubt, responseTimes.requestKinds, run.plan.options.durationMs / 1000)
      : undefined
  if (doubt) warnings.push(doubt)
  const { probe, exchanges } = observer
  if (probe !== undefined && source === undefined) {
    const names = exchanges.flatMap(({ name, rtt }) => (rtt ? `'${name}'` : []))
    warnings.push({
      code: 'probe-unknown',
      message: `no exchange named ${JSON.stringify(probe)} had a reply, so no RTT was measured`,
      advice:
        names.length > 0
          ? `Give --probe ${listed(names, 'or')}, or a longer --duration if it is rare.`
          : 'No request had one. Try a longer --duration.',
    })
  }
  const limits = {
    ...(withheld !== undefined && { rttWithheld: withheld }),
    ...(assumptions.length > 0 && { rttAssumptions: assumptions }),
    // Earlier releases inferred these RTTs, so scripts may expect the list.
    ...(recognizedFormat && { recognizedFormat, rttAssumptions: [] }),
    ...(exchanges.length > 0 && { exchanges }),
    ...responseTimes,
    ...(outcomes && doubt?.code !== 'probe-unproven' && { outcomes }),
  }
  if (statistics === undefined || isUnderstood(run, observer))
    return { ...limits, ...(measurement.reportedData.cycles && packetRtt && { packetRtt }) }
  const [[reason] = []] = Object.entries(statistics.unread).sort(([, a], [, b]) => b - a)
  warnings.push({
    code: 'decoder-unmatched',
    message: `the adapter's decoder understood no packet${reason === undefined ? '' : ` (${reason})`}`,
    advice:
      'Check that it fits this version and that the traffic is not encrypted; --packets saves a capture.',
  })
  return limits
}
