/** The terminal output of `watch`: a line for each suspicion, death and recovery, and a status line. */

import { timeText } from '../../../analysis/explain/report/time-text.ts'
import { formatCount, plural } from '../../../analysis/formatting/format.ts'
import { printable } from '../../../analysis/formatting/printable.ts'
import { MEMBERS_MAX } from '../../../analysis/packets/evidence.ts'
import { RecentMap } from '../../../analysis/readers/packets/recent-map.ts'
import type { Observation } from '../../../analysis/records/observation.ts'
import type { Watcher } from '../../watch/watcher.ts'
import { LiveLine, type LiveStream } from './live-line.ts'
import { memberChange } from './member-change.ts'

/** Further changes appear only in the final report. */
const LINES_A_SECOND_MAX = 10

export class WatchDisplay implements Watcher, Disposable {
  readonly #live: LiveLine
  /** Members that are not alive. Their recovery is printed. */
  readonly #nonAliveMembers = new RecentMap<string, true>(MEMBERS_MAX)
  readonly #counts = { probes: 0, failed: 0, suspicions: 0 }
  #linesThisSecond = 0

  constructor(stream: LiveStream, port: number) {
    this.#live = new LiveLine(stream)
    this.note(`Watching port ${port}. Press Ctrl-C to stop and see the diagnosis.`)
  }

  onObservation(observation: Observation): void {
    if (observation.kind === 'probe') {
      this.#counts.probes += 1
      if (observation.outcome !== 'acked') this.#counts.failed += 1
    } else if (observation.kind === 'suspicion' && !observation.isConfirmation) {
      this.#counts.suspicions += 1
      this.#showChange(observation, 'suspect')
    } else if (observation.kind === 'membership' && observation.state !== 'gone') {
      this.#showChange(observation, observation.state)
    }
  }

  onTick(members: number): void {
    const { probes, failed, suspicions } = this.#counts
    const parts = [
      plural(members, 'member'),
      `${plural(probes, 'probe')}, ${formatCount(failed)} without a direct ack`,
      plural(suspicions, 'suspicion'),
    ]
    this.#linesThisSecond = 0
    this.#live.redraw((_, columns) => parts.join(' · ').slice(0, columns))
  }

  note(text: string): void {
    this.#live.note(text)
  }

  [Symbol.dispose](): void {
    this.#live.close()
  }

  #showChange(
    { observer, subject, atS }: Observation,
    state: Parameters<typeof memberChange>[0]['state'],
  ): void {
    if (state !== 'alive') this.#nonAliveMembers.set(subject, true)
    else if (this.#nonAliveMembers.get(subject)) this.#nonAliveMembers.delete(subject)
    else return
    if (++this.#linesThisSecond > LINES_A_SECOND_MAX) return
    const [agent, peer] = [printable(observer), printable(subject)]
    const change = memberChange({ event: 'member', agent, timeNs: 0, peer, state })
    this.#live.note([`${timeText(atS, { clock: 'utc' })}  ${agent}: `, ...change])
  }
}
