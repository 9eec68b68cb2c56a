/** What a report says about an inferred RTT that the packets do not prove. */
import type { RttAssumption } from '../../records/round-trip.ts'

export const ASSUMPTION_NOTES: Readonly<Record<RttAssumption, string>> = {
  probe: 'The timed requests are assumed to be the probes, but could be state syncs.',
  reply: 'Replies are recognized only by their timing, so the true RTT may be longer.',
}
