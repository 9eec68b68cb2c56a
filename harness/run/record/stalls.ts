/**
 * Finds members that hung. A hung member's earlier probes look healthy, and if all members hang, none is left to
 * suspect the others. Each member's final silence is therefore compared with the gaps in its own earlier activity.
 */

import { formatDurationShort } from '../../../analysis/formatting/format.ts'
import type { Rhythm } from '../../../analysis/metrics/detection/rhythm.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { AgentLife } from './agent-life.ts'
import type { Measurement } from './measurement.ts'

const SILENCE_S_MIN = 1.5
/** A silence counts as a hang when it is this many times the member's longest earlier gap. */
const GAP_FACTOR = 10
/**
 * The fewest events needed to judge a silence. Packets need more than probes, because joining causes a burst of packets
 * that does not predict later traffic.
 */
const COUNT_MIN = { probes: 5, packets: 20 }

/** Checks only runs without faults, in which every member must keep probing. */
export function stallWarnings(record: RunRecord, measurement: Measurement): Finding[] {
  const { faults, outcome, world, config, implementation } = record
  const { endedAtNs, lives, sendRhythms, cycles } = measurement
  if (faults.length > 0 || outcome !== 'complete' || world === 'simulated' || !endedAtNs) return []
  const intervalS = Number(implementation.settings['probeIntervalS'] ?? 0)
  /** Returns the formatted time since the last activity, if it is too long to be a normal gap. */
  const silenceOf = (rhythm: Rhythm | undefined, countMin: number): string | undefined => {
    if (rhythm === undefined || rhythm.count < countMin) return undefined
    const silenceS = (endedAtNs - rhythm.lastNs) / 1e9
    const limitS = Math.max(SILENCE_S_MIN, GAP_FACTOR * Math.max(intervalS, rhythm.gapNs / 1e9))
    return silenceS > limitS ? formatDurationShort(Number(silenceS.toPrecision(2))) : undefined
  }

  const symptomOf = ({ agent, newest, ready, probeRhythm }: AgentLife): string | undefined => {
    const hasReported = newest !== undefined && newest.timeNs >= endedAtNs
    if (newest !== undefined && !hasReported && ready?.implementation?.name === 'swimbench')
      return 'did not answer the request for its final report'
    // Members that share a loopback interface are known by their whole address.
    const packets = sendRhythms?.get(agent) ?? sendRhythms?.get(hostOf(agent))
    const packetSilence = silenceOf(packets, COUNT_MIN.packets)
    if (packetSilence) return `sent no packets in the last ${packetSilence}`
    // A member may report its probes in batches, so missing reports need other evidence.
    const isQuiet = packets !== undefined && endedAtNs - packets.lastNs > SILENCE_S_MIN * 1e9
    const areProbesComplete = hasReported || isQuiet || cycles.source === 'decoder'
    const probeSilence = areProbesComplete ? silenceOf(probeRhythm, COUNT_MIN.probes) : undefined
    return probeSilence && `sent no probes in the last ${probeSilence}`
  }
  const symptoms = lives.flatMap((life) => {
    const symptom = symptomOf(life)
    return symptom === undefined ? [] : `${life.agent} ${symptom}`
  })
  // A member that keeps gossiping has not hung. Its reports, in batches of whatever size, show that it stopped probing.
  const [stopped] = lives.flatMap(({ agent, reportRhythm }) => {
    const silence = cycles.source === 'events' && silenceOf(reportRhythm, COUNT_MIN.probes)
    return silence ? `${agent} reported no probes in the last ${silence}` : []
  })
  if (symptoms.length === 0 && stopped !== undefined)
    return [
      {
        code: 'members-not-probing',
        message: stopped,
        advice: 'Look for a timer that is not set again.',
      },
    ]
  return when(
    symptoms.length > 0,
    'members-stalled',
    `${symptoms.length} of ${config.nodes} members hung (${symptoms[0]})`,
    'Look for a deadlock or an endless loop, and check the output in events.jsonl.',
  )
}
