/**
 * How old news is when simulated members first hear it: counted from the first that came to think so, as a packet observer
 * counts it from packets.
 */
import { summarizeSamples } from '../../../analysis/metrics/latency/summarize-latency.ts'
import type { HeardEvent } from '../../cluster/members/member-rows.ts'
import { noAges } from '../../cluster/packets/packet-statistics.ts'
import { summaryOfAges, type Witnessed } from '../recording/witnessed.ts'

type Told = Extract<HeardEvent, { event: 'member' }>

/** What a member finds out by itself. */
const OWN: ReadonlySet<Told['why']> = new Set(['probe-failed', 'suspicion-expired'])

export class NewsAges {
  /** By status and member: the newest incarnation that anybody has spoken of, and since when. */
  readonly #first = new Map<string, { readonly incarnation: number; readonly atNs: number }>()
  /** Whoever joins is told of everybody, and that is no news. */
  readonly #joining = new Set<string>()
  readonly #ages = noAges()

  /** `isMeasured`: whether it counts. */
  take(event: HeardEvent, isMeasured: boolean): void {
    if (event.event === 'ready') this.#joining.add(event.agent)
    else if (event.event === 'joined') this.#joining.delete(event.agent)
    else if (event.event === 'member') this.#hear(event, isMeasured)
  }

  /** They answer in no time, and nothing that they send is unreadable. */
  get witnessed(): Witnessed {
    const figures = {
      answerTime: summarizeSamples([]),
      newsAge: summaryOfAges(this.#ages),
      ackedByStream: 0,
      unread: {},
    }
    return { figures, unanswered: [], byMember: new Map() }
  }

  #hear({ agent, peer, state, incarnation = 0, why, timeNs }: Told, isMeasured: boolean): void {
    if (state === 'reaped' || this.#joining.has(agent)) return
    const news = `${state} ${peer}`
    const first = this.#first.get(news)
    if (first === undefined || first.incarnation < incarnation) {
      this.#first.set(news, { incarnation, atNs: timeNs })
    } else if (isMeasured && first.incarnation === incarnation && !OWN.has(why)) {
      this.#ages[state].take(Math.max(0, timeNs - first.atNs) / 1e9)
    }
  }
}
