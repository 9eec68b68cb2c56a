/** Pings that had no answer in time, as records have them. */
import type { UnansweredPing } from '../../../analysis/records/unanswered-ping.ts'
import type { Ping, RelayAttempt, Way } from './ping.ts'

export type FailedCycle = { readonly prober: string; readonly ping: Ping }

/** What came after the cycle was over is in it, too: an answer may have been late. `secondsAt`: nanoseconds as seconds. */
export function unansweredPing(
  { prober, ping }: FailedCycle,
  secondsAt: (atNs: number) => number,
): UnansweredPing {
  const hop = ({ sentNs, arrivesNs }: Way) => ({
    sentAtS: secondsAt(sentNs),
    arrivedAtS: arrivesNs === null ? null : secondsAt(arrivesNs),
  })
  const hopOrNull = (way: Way | undefined) => (way === undefined ? null : hop(way))
  const relayed = ({ relay, way, ping: own, answer }: RelayAttempt) => ({
    relay,
    request: hop(way),
    ping: hopOrNull(own?.way),
    answer: hopOrNull(own?.ack),
    word: answer === undefined ? null : { kind: answer.kind, ...hop(answer.way) },
  })
  return {
    agent: prober,
    target: ping.target,
    ping: hop(ping.way),
    answer: hopOrNull(ping.ack),
    relays: ping.relays.map(relayed),
  }
}
