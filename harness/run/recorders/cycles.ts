/** Records the probe cycles: their round trips, and the slowest of them with their causes and spans. */

import { withSpans } from '../record/cycle-spans.ts'
import type { RoundTripLog } from '../record/round-trip-log.ts'
import { leftOut, notProbed } from '../record/run-warnings.ts'
import { withCauses } from '../record/slow-causes.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

export function cyclesRecorder(run: Run, roundTrips?: RoundTripLog): Recorder {
  const { measurement, parts } = run
  const { cycles } = measurement
  return {
    part() {
      const { figures } = cycles
      const { cycles: hasCycles, lag: hasLag } = measurement.reportedData
      const segments = parts.compute('the RTT breakdown', null, () => {
        cycles.segmentJoin.join()
        return figures.segments
      })
      return {
        rtt: hasCycles
          ? { ...figures.rtt, segments, tail: figures.tail, ...cycles.roughPercentiles() }
          : null,
        relayed: hasCycles && !cycles.isAnsweredOnly ? figures.relayed : null,
        lag: hasLag ? figures.lag : null,
        slowest: parts.compute('the slowest cycles', [], () => figures.slowest),
      }
    },
    async revise(record) {
      let slowest = parts.compute('the causes of the slowest cycles', record.slowest, () =>
        withCauses(record, measurement, roundTrips),
      )
      try {
        const path = run.captures?.spansPath
        if (path) slowest = await withSpans(slowest, path, (atS) => measurement.nanosecondAt(atS))
      } catch (error) {
        parts.miss('spans of the slowest cycles', error)
      }
      return { ...record, slowest }
    },
    findings: (record) => [
      ...notProbed(record, measurement),
      ...leftOut(measurement, run.captures?.budget.leftOutShare ?? 0),
    ],
  }
}
