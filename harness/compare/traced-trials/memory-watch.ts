/** Samples the memory of clusters from the opening of their window, and goes on after the other instruments only if it seems to grow. */
import { seemsToGrow } from '../../../analysis/compare/changes/trial-changes.ts'
import type { MemberTrial } from '../../../analysis/records/explanation.ts'
import { readText } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { waitFor } from '../../machine/wait.ts'
import type { SideName } from '../../measurements/side-names.ts'
import type { OpenWindow } from '../../run/run-options.ts'
import { MEMBERS_MAX } from './held-cluster.ts'

type Series = NonNullable<MemberTrial['memory']>

const EVERY_MS = 500
/** Fewer readings are not judged. */
const READINGS_MIN = 10
/** Growth that belongs to the start has levelled off within so many readings. A stall of the machine cannot reduce a count. */
const READINGS_FOR_GROWTH = 34

export class MemoryWatch implements Disposable {
  readonly side: SideName
  /** For each member. */
  readonly series: readonly Series[]
  readonly #timer: NodeJS.Timeout
  #readings = 0
  #hasEnded = false

  constructor(side: SideName, { members: { cluster } }: OpenWindow) {
    const pids = cluster.slots.slice(0, MEMBERS_MAX).map(({ process }) => process.pid)
    const startMs = performance.now()
    this.side = side
    this.series = pids.map(() => [])
    this.#timer = setInterval(() => {
      const atS = Math.round(performance.now() - startMs) / 1000
      if (cluster.running.length === 0) return this[Symbol.dispose]()
      for (const [index, pid] of pids.entries()) {
        const bytes = anonymousBytes(pid)
        if (bytes > 0) this.series[index]?.push([atS, bytes])
      }
      if (++this.#readings === READINGS_FOR_GROWTH) this[Symbol.dispose]()
    }, EVERY_MS).unref()
  }

  /** A member that exits early has too few readings. */
  get isComplete(): boolean {
    return this.series.every(({ length }) => length >= READINGS_MIN)
  }

  /** Resolves when the readings of these clusters suffice for a verdict on their growth. */
  static async settle(watches: readonly MemoryWatch[], signal: AbortSignal): Promise<void> {
    const have = (count: number): boolean =>
      watches.every((one) => one.#hasEnded || one.#readings >= count)
    const ofSide = (side: SideName): (readonly Series[])[] =>
      watches.filter((one) => one.side === side).map(({ series }) => series)
    const isOpen = (): boolean =>
      !have(READINGS_MIN) || seemsToGrow({ base: ofSide('base'), candidate: ofSide('candidate') })
    while (!signal.aborted && !have(READINGS_FOR_GROWTH) && isOpen())
      await waitFor(EVERY_MS, signal)
    for (const watch of watches) watch[Symbol.dispose]()
  }

  [Symbol.dispose](): void {
    this.#hasEnded = true
    clearInterval(this.#timer)
  }
}

/** Anonymous memory leaves out mapped files, whose pages come and go with the page cache. */
function anonymousBytes(root: number): number {
  const status = pidsOfTree(root).map((pid) => readText(`/proc/${pid}/status`))
  const sizes = [...status.join('').matchAll(/^(?:RssAnon|RssShmem|VmSwap):\s+(\d+) kB$/gm)]
  return 1024 * sizes.reduce((sum, [, size]) => sum + Number(size), 0)
}
