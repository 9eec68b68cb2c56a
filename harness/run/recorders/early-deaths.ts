/** Notices running members that are declared dead before the measurement, where no metric counts them. */
import { plural } from '../../../analysis/formatting/format.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

export function earlyDeathsRecorder(run: Run): Recorder {
  /** A program with a fixed list of peers rightly calls them dead until they have started. */
  const seenAlive = new Set<string>()
  /** The first reporter of each member's death. */
  const reporters = new Map<string, string>()
  return {
    take(event) {
      if (event.event !== 'member' || event.agent === event.peer) return
      if (event.timeNs >= (run.measurement.beganAtNs ?? Number.POSITIVE_INFINITY)) return
      const { agent, peer, state } = event
      if (state === 'alive') seenAlive.add(peer)
      const hasJoined = run.isFormed || seenAlive.has(peer)
      if (state === 'dead' && hasJoined && !reporters.has(peer)) reporters.set(peer, agent)
    },
    findings({ faults }) {
      const exited = faults.flatMap(({ kind, to }) => (kind === 'died' ? (to ?? []) : []))
      const running = new Set(run.addresses.filter((member) => !exited.includes(member)))
      const deaths = [...reporters].filter(([member]) => running.has(member))
      const [[member, reporter] = []] = deaths
      if (member === undefined || run.measurement.beganAtNs === undefined) return []
      const count = plural(deaths.length, 'running member was', 'running members were')
      return [
        {
          code: 'members-dropped',
          message: `${count} declared dead before the measurement, first ${member} by ${reporter}`,
          advice:
            'The false positives do not include this. Check in events.jsonl whether members answer probes while they start.',
        },
      ]
    },
  }
}
