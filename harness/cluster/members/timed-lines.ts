/** The log lines by which a cluster's crashes are timed, for a user who has to judge whether the patterns are the right ones. */
import { maskLog } from '../../machine/credentials.ts'

const SHOWN_CHARS_MAX = 200
/** A program may repeat its suspicion with every probe. */
const SUSPICIONS_MAX = 1_000_000

export class TimedLines {
  /** The part of the first line that each pattern matched, without secrets. */
  readonly examples: { suspect?: string; dead?: string } = {}
  readonly #suspicions: { readonly peer: string; readonly timeNs: number }[] = []

  noteExample(state: 'suspect' | 'dead', line: string, pattern: RegExp | undefined): void {
    if (this.examples[state] !== undefined) return
    // A secret may be recognized only by the rest of its line.
    const masked = maskLog(line)
    this.examples[state] = (pattern?.exec(masked)?.[0] ?? masked).trim().slice(0, SHOWN_CHARS_MAX)
  }

  /** For a match of `patterns.firstSuspicion`. */
  noteSuspicion(peer: string, timeNs: number): void {
    if (this.#suspicions.length < SUSPICIONS_MAX) this.#suspicions.push({ peer, timeNs })
  }

  /** The time from a crash to the first suspicion of its victim. Null if there was none within `withinS`. */
  firstSuspicionS(victim: string, crashNs: number, withinS: number): number | null {
    const first = this.#suspicions.find(({ peer, timeNs }) => peer === victim && timeNs >= crashNs)
    const afterS = first && (first.timeNs - crashNs) / 1e9
    return afterS !== undefined && afterS <= withinS ? afterS : null
  }
}
