/**
 * Finds members that hung. A hung member's earlier probes look healthy, and if all members hang, none is left to
 * suspect the others. So each member's final silence is compared with its own rhythm.
 */
import { formatDurationShort } from '../../../analysis/formatting/format.ts'
import type { Rhythm } from '../../../analysis/metrics/detection/rhythm.ts'
import { MEMBERS_STALLED } from '../../../analysis/metrics/record-warnings.ts'
import type { RunRecord, Warning } from '../../../analysis/records/run-record.ts'
import { hostOf } from '../../subjects/identity.ts'
import type { AgentLife } from './agent-life.ts'
import type { Measurement } from './measurement.ts'

const SILENCE_S_MIN = 1.5
/** A silence counts as a hang when it is this many times the member's longest earlier gap. */
const GAPS = 10
/** Packets need more evidence than probes, because joining causes a flurry that says nothing about later traffic. */
const COUNT_MIN = { probes: 5, packets: 20 }

/** Only for runs without faults, in which nothing excuses a member from probing. */
export function stallWarnings(record: RunRecord, measurement: Measurement): Warning[] {
  const { faults, outcome, world, config, implementation } = record
  const { endedAtNs, lives, sendRhythms } = measurement
  if (faults.length > 0 || outcome !== 'complete' || world === 'simulated' || !endedAtNs) return []
  const intervalS = Number(implementation.settings['probeIntervalS'] ?? 0)
  const activity = sendRhythms === undefined ? 'probes' : 'packets'

  const symptomOf = (life: AgentLife): string | undefined => {
    const hasReported = life.newest !== undefined && life.newest.timeNs >= endedAtNs
    if (
      life.newest !== undefined &&
      !hasReported &&
      life.ready?.implementation?.name === 'swimbench'
    )
      return 'did not answer the request for its final report'
    const rhythm: Rhythm | undefined = sendRhythms
      ? sendRhythms.get(hostOf(life.agent))
      : life.probeRhythm
    if (rhythm === undefined || rhythm.count < COUNT_MIN[activity]) return undefined
    // Without a final report, the last batch of probes may be missing.
    const gapS = Math.max(intervalS, (hasReported ? rhythm.gapNs : rhythm.batchGapNs) / 1e9)
    const silenceS = (endedAtNs - rhythm.lastNs) / 1e9
    if (silenceS <= Math.max(SILENCE_S_MIN, GAPS * gapS)) return undefined
    return `sent no ${activity} in the last ${formatDurationShort(Number(silenceS.toPrecision(2)))}`
  }
  const symptoms = lives.flatMap((life) => {
    const symptom = symptomOf(life)
    return symptom === undefined ? [] : `${life.agent} ${symptom}`
  })
  if (symptoms.length === 0) return []
  return [
    {
      code: MEMBERS_STALLED,
      message: `${symptoms.length} of ${config.nodes} members hung (${symptoms[0]})`,
      advice: 'Look for a deadlock or an endless loop, and check the output in events.jsonl.',
    },
  ]
}
