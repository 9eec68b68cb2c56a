/** What a report says about an inferred RTT that the packets do not prove. */
import type { ProbeCycles } from '../../records/probe-cycles.ts'
import { type RttAssumption, rttAssumption } from '../../records/round-trip.ts'

/** A record or a report's input whose cycles may be inferred. */
export type WithAssumptions = { readonly rttAssumptions?: readonly RttAssumption[] | undefined }

/** A trace of system calls may lack the payloads, so its report claims neither a type nor an echo. */
const TRACE_ASSUMPTIONS: WithAssumptions = { rttAssumptions: ['probe', 'reply'] }

const PROBE_NOUNS = {
  probe: 'probe',
  cycle: 'probe cycle',
  ping: 'ping',
  ack: 'ack',
  prober: 'prober',
  /** These two are for counts and rates, where "request" would be read as a request of any kind. */
  countedProbe: 'probe',
  countedCycle: 'probe cycle',
}

export type TimedNouns = Readonly<typeof PROBE_NOUNS>

const REQUEST_NOUNS: TimedNouns = {
  probe: 'request',
  cycle: 'request',
  ping: 'request',
  ack: 'reply',
  prober: 'sender',
  countedProbe: 'timed request',
  countedCycle: 'timed request',
}

/** The words for the timed messages. They are called probes unless a source only presumes that they are. */
export function timedNouns(...sources: readonly WithAssumptions[]): TimedNouns {
  return assumptionsIn(sources).includes('probe') ? REQUEST_NOUNS : PROBE_NOUNS
}

export function assumptionsIn(sources: readonly WithAssumptions[]): RttAssumption[] {
  return rttAssumption.options.filter((one) =>
    sources.some(({ rttAssumptions }) => rttAssumptions?.includes(one)),
  )
}

/** The scope of an RTT whose requests do not call themselves probes. Otherwise empty. */
export function assumptionsText(...sources: readonly WithAssumptions[]): string {
  return assumptionsIn(sources).includes('probe')
    ? 'The RTT is the response time of one kind of request, inferred from packets.'
    : ''
}

/** Inferred cycles that list no assumptions come from a trace alone, or from an earlier release. */
export function cycleAssumptions(cycles: ProbeCycles | undefined): WithAssumptions {
  if (cycles?.source !== 'inferred') return {}
  return cycles.rttAssumptions === undefined ? TRACE_ASSUMPTIONS : cycles
}
