/**
 * Divides a run's round trips as they come, and keeps only their typical times and the slowest ones. A probe waits here until its
 * packets have been paired too.
 */
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import type { DividedTrip, Divider } from '../../../analysis/round-trips/divider.ts'
import type { AckedProbe, ExchangeLog } from '../../../analysis/round-trips/legs.ts'
import { TypicalTrip } from '../../../analysis/round-trips/typical.ts'
import type { ReceivedProbes } from '../../cluster/members/member-rows.ts'
import type { Measurement } from './measurement.ts'

type ProbeId = Pick<AckedProbe, 'prober' | 'sentNs'>

const WAITING_MAX = 40_000
/** Of more probes than this in one pass, only an even sample and the slowest are divided. That bounds the harness's CPU use. */
const PER_PASS_MAX = 2000

export class RoundTripLog {
  typical = new TypicalTrip()
  /** For each member, the thread that sent its latest ack. */
  readonly answeringThreads = new Map<string, number>()
  readonly #measurement: Measurement
  readonly divider: Divider
  readonly #slowest = new Map<string, DividedTrip>()
  #waiting: AckedProbe[] = []
  #source: ReceivedProbes['source']

  constructor(measurement: Measurement, divider: Divider) {
    this.#measurement = measurement
    this.divider = divider
  }

  take({ agent: prober, targets, rows, source }: ReceivedProbes): void {
    if (source !== this.#source) {
      this.#source = source
      this.typical = new TypicalTrip()
      this.#waiting = []
    }
    for (const [, index, , sentNs, ackNs, outcome] of rows) {
      if (outcome !== 'acked' || ackNs === null || !this.#measurement.isMeasured(sentNs)) continue
      const target = targets[index] === UNKNOWN_MEMBER ? undefined : targets[index]
      this.#waiting.push({ prober, target, sentNs, ackNs })
    }
  }

  /** Divides the probes whose packets are known, or at the end all of them, and returns those that could be divided. */
  divideWaiting(exchanges: ExchangeLog, isEnd: boolean): [AckedProbe, DividedTrip][] {
    const { ready = [], early = [] } = Object.groupBy(this.#waiting, (probe) =>
      isEnd || exchanges.hasPassed(probe) ? 'ready' : 'early',
    )
    this.#waiting = early.slice(-WAITING_MAX)
    const slowest = this.#slowestKeys()
    for (const key of this.#slowest.keys()) if (!slowest.has(key)) this.#slowest.delete(key)
    const stride = Math.ceil(ready.length / PER_PASS_MAX)
    return ready.flatMap((probe, index) => {
      const isSlow = slowest.has(keyOf(probe))
      if (!isSlow && index % stride !== 0) {
        this.typical.skip()
        return []
      }
      const trip = exchanges.roundTripOf(probe)
      const divided = trip && this.divider.divide(trip)
      if (divided === undefined) return []
      this.typical.take(divided)
      for (const { role, member, tid } of divided.steps)
        if (role === 'peer') this.answeringThreads.set(member, tid)
      if (isSlow) this.#slowest.set(keyOf(probe), divided)
      return [[probe, divided]]
    })
  }

  /** Only for one of the run's slowest cycles. */
  tripOf(probe: ProbeId): DividedTrip | undefined {
    return this.#slowest.get(keyOf(probe))
  }

  #slowestKeys(): Set<string> {
    const keys = this.#measurement.cycles.figures.slowestEntries.map(({ cycle }) =>
      keyOf({ prober: cycle.agent, sentNs: this.#measurement.nanosecondAt(cycle.sentAtS) }),
    )
    return new Set(keys)
  }
}

function keyOf({ prober, sentNs }: ProbeId): string {
  return `${prober} ${sentNs}`
}
