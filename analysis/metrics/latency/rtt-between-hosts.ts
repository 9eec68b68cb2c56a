/** RTT distributions for each pair of hosts. */
import { cycleAt, type ProbeTable, rttOf } from '../../records/probe-table.ts'
import type { Distribution } from '../../records/run-record.ts'
import { Samples } from './samples.ts'
import { summarizeSamples } from './summarize-latency.ts'

/** Keyed by the prober's host, and then by the target's host. */
export function rttBetweenHosts(
  table: ProbeTable,
  hostOf: (member: string) => string,
): ReadonlyMap<string, ReadonlyMap<string, Distribution>> {
  const samples = new Map<string, Map<string, Samples>>()
  for (let row = 0; row < table.length; row++) {
    const rttS = rttOf(table, row)
    if (Number.isNaN(rttS)) continue
    const { agent, target } = cycleAt(table, row)
    const samplesByTarget = samples.get(hostOf(agent)) ?? new Map<string, Samples>()
    const pairSamples = samplesByTarget.get(hostOf(target)) ?? new Samples()
    samples.set(hostOf(agent), samplesByTarget.set(hostOf(target), pairSamples))
    pairSamples.take(rttS, table.cycles[row])
  }
  return new Map(
    [...samples].map(([from, byTargetHost]) => [
      from,
      new Map([...byTargetHost].map(([to, one]) => [to, summarizeSamples([one])])),
    ]),
  )
}
