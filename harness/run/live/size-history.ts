/** How large members took the cluster to be since somebody could look: what is older is told in wider steps. */
import type { ClusterSizes } from '../../../analysis/figures/views/cluster-sizes.ts'
import type { MemberViews } from '../../cluster/views.ts'

const ROWS_MAX = 400

export class SizeHistory {
  #rows: ClusterSizes[] = []
  #gapS = 0

  get rows(): readonly ClusterSizes[] {
    return this.#rows
  }

  /** `members`: those that can think anything. */
  take(atS: number, members: readonly string[], views: MemberViews): void {
    const last = this.#rows.at(-1)
    if (members.length === 0 || (last !== undefined && atS < last.atS + this.#gapS)) return
    const seen = members
      .map((member) => 1 + (views.countsOf(member).get('alive') ?? 0))
      .sort((one, other) => one - other)
    const [least = 0, median = 0, most = 0] = [0, seen.length >> 1, -1].map((at) => seen.at(at))
    this.#rows.push({ atS, least, median, most })
    if (this.#rows.length <= ROWS_MAX) return
    this.#rows = this.#rows.filter((_, at) => at % 2 === 0)
    this.#gapS = (2 * atS) / ROWS_MAX
  }
}
