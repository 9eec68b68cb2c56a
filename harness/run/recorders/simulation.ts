/** Records what only a simulation has: members that start converged, a simulator's caveats, and the ages of updates. */
import type { MemberLine } from '../../../agent/contract.ts'
import { summarizeSamples } from '../../../analysis/metrics/latency/summarize-latency.ts'
import type { ReceivedEvent } from '../../cluster/members/member-rows.ts'
import { noAges } from '../../cluster/packets/packet-statistics.ts'
import { summaryOfAges, type Witnessed } from '../record/witnessed.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

/** The reasons for a state change that a member makes by itself, without having received an update. */
const LOCAL_REASONS: ReadonlySet<MemberLine['why']> = new Set(['probe-failed', 'suspicion-expired'])

export function simulationRecorder(run: Run): Recorder {
  const { measurement } = run
  const { simulator, nodes, warmupMs } = run.plan.options
  const ages = new UpdateAges()
  return {
    take(event) {
      if (!simulator) ages.take(event, measurement.isMeasured(event.timeNs))
    },
    attach({ cluster }) {
      measurement.views.table.begin(cluster.addresses, -warmupMs / 1000)
      measurement.timeline.startConverged(cluster.addresses)
      run.resources.defer(() => {
        run.warnings.push(...(simulator?.warnings({ nodes, faults: run.faults }) ?? []))
      })
    },
    part: () =>
      simulator
        ? { simulation: { isRepeatable: simulator.isRepeatable } }
        : { witnessed: ages.figures },
  }
}

/**
 * The age of membership updates when simulated members first receive them. It counts from the first member that held
 * that state, as it does for the packet observer.
 */
export class UpdateAges {
  /** By state and member: the highest incarnation that any member has reported, and when it first did. */
  readonly #firstReports = new Map<
    string,
    { readonly incarnation: number; readonly atNs: number }
  >()
  /** A joining member receives the whole member list, which does not count as dissemination. */
  readonly #joining = new Set<string>()
  readonly #ages = noAges()

  /** Ages are recorded only if `isMeasured` is true. */
  take(event: ReceivedEvent, isMeasured: boolean): void {
    if (event.event === 'ready') this.#joining.add(event.agent)
    else if (event.event === 'joined') this.#joining.delete(event.agent)
    else if (event.event === 'member') this.#takeChange(event, isMeasured)
  }

  /** Simulated members answer instantly and send nothing undecodable, so only the update ages have values. */
  get figures(): Witnessed['figures'] {
    return {
      answerTime: summarizeSamples([]),
      newsAge: summaryOfAges(this.#ages),
      ackedByStream: 0,
      unread: {},
    }
  }

  #takeChange(
    { agent, peer, state, incarnation = 0, why, timeNs }: MemberLine,
    isMeasured: boolean,
  ): void {
    if (state === 'reaped' || this.#joining.has(agent)) return
    const key = `${state} ${peer}`
    const first = this.#firstReports.get(key)
    if (first === undefined || first.incarnation < incarnation) {
      this.#firstReports.set(key, { incarnation, atNs: timeNs })
    } else if (isMeasured && first.incarnation === incarnation && !LOCAL_REASONS.has(why)) {
      this.#ages[state].take(Math.max(0, timeNs - first.atNs) / 1e9)
    }
  }
}
