/**
 * Tracks the probe cycles that are open on one thread, and charges system calls to them. A call that carries a cycle's
 * message is charged to that cycle. A call that carries nothing, such as a wait or an empty read, is shared by all cycles
 * open on the thread at that moment. A call that carries anything else is charged to no cycle.
 */

/**
 * After this long without an ack, a cycle is charged no further calls. It still counts as answered if the ack arrives
 * later.
 */
const ATTRIBUTED_NS_MAX = 1e9
/** If more cycles than this are open, no further calls are charged to the oldest. */
const OPEN_MAX = 16

/** The cost to a cycle of the calls with one name. `calls` may be a fraction, because calls are shared. */
export type CallShare = { readonly name: string; calls: number; workNs: number; waitNs: number }

/** The cost of one call. */
export type CallCost = { readonly name: string; readonly workNs: number; readonly waitNs: number }

export type Cycle = {
  readonly peer: string
  readonly startNs: number
  /** One entry per call name. There are so few that a linear search is faster than a map. */
  readonly shares: CallShare[]
  readonly thread: OpenCycles
}

export class OpenCycles {
  #open: Cycle[] = []

  get size(): number {
    return this.#open.length
  }

  begin(peer: string, startNs: number): Cycle {
    this.expire(startNs)
    if (this.#open.length >= OPEN_MAX) this.#open.shift()
    const cycle: Cycle = { peer, startNs, shares: [], thread: this }
    this.#open.push(cycle)
    return cycle
  }

  end(cycle: Cycle): void {
    const index = this.#open.indexOf(cycle)
    if (index >= 0) this.#open.splice(index, 1)
  }

  /** Stops charging the cycles that began too long before `nowNs`. */
  expire(nowNs: number): void {
    const isOld = ({ startNs }: Cycle) => nowNs - startNs > ATTRIBUTED_NS_MAX
    if (this.#open[0] !== undefined && isOld(this.#open[0])) {
      this.#open = this.#open.filter((cycle) => !isOld(cycle))
    }
  }

  share(cost: CallCost, nowNs: number): void {
    this.expire(nowNs)
    for (const cycle of this.#open) credit(cycle, cost, 1 / this.#open.length)
  }
}

export function credit({ shares }: Cycle, cost: CallCost, part: number): void {
  for (const share of shares) {
    if (share.name !== cost.name) continue
    share.calls += part
    share.workNs += cost.workNs * part
    share.waitNs += cost.waitNs * part
    return
  }
  const { name, workNs, waitNs } = cost
  shares.push({ name, calls: part, workNs: workNs * part, waitNs: waitNs * part })
}
