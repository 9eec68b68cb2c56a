/** Shows what members think of each other while they are watched: a line for each accusation, and a count of the rest. */
import { formatCount, plural } from '../../../analysis/figures/format.ts'
import type { ViewChange } from '../../../analysis/records/view-change.ts'
import type { SeenCycle } from '../../inspect/explain/packet-story.ts'
import { LiveLine, type LiveStream } from './live-line.ts'
import { clockTime, memberChange } from './member-change.ts'

/** Whoever reads cannot follow more; the explanation at the end has all. */
const LINES_A_SECOND_MAX = 10

export function watchDisplay(stream: LiveStream, port: number) {
  const live = new LiveLine(stream)
  const members = new Set<string>()
  /** Who was accused, and not seen alive since. */
  const doubted = new Set<string>()
  const seen = { accusations: 0, second: 0, lines: 0, pings: 0, unanswered: 0 }
  const isTold = (atS: number) => {
    const second = Math.floor(atS)
    if (second !== seen.second) Object.assign(seen, { second, lines: 0 })
    seen.lines += 1
    return seen.lines <= LINES_A_SECOND_MAX
  }
  live.note(`Watching port ${port}. Ctrl-C ends it, and explains what was seen.`)
  return {
    onChange({ agent, member, status, by, atS }: ViewChange): void {
      members.add(agent).add(member)
      if (status === 'alive') {
        if (!doubted.delete(member)) return
      } else {
        doubted.add(member)
        seen.accusations += 1
      }
      if (!isTold(atS)) return
      const accuser = by === null ? {} : { by }
      const change = { event: 'member', agent, timeNs: 0, peer: member, state: status } as const
      const time = clockTime(new Date(atS * 1000))
      live.note([`${time}  ${agent}: `, ...memberChange({ ...change, ...accuser })])
    },
    onCycle({ agent, target, outcome }: SeenCycle): void {
      members.add(agent).add(target)
      seen.pings += 1
      if (outcome === 'timed-out') seen.unanswered += 1
    },
    onPiece(): void {
      const { pings, unanswered, accusations } = seen
      const parts = [
        `${plural(members.size, 'member')} seen`,
        `${plural(pings, 'ping')}, ${formatCount(unanswered)} without an answer`,
        `${formatCount(accusations)} changes for the worse`,
      ]
      live.redraw((_, columns) => parts.join(' · ').slice(0, columns))
    },
    note: (text: string) => live.note(text),
    [Symbol.dispose]: () => live.close(),
  }
}
