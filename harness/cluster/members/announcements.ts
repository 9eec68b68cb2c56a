/** Tells the contract's newer events from a member's own events of the same name, which may be older than ours. */

type Line = Readonly<Record<string, unknown>>

const CONTRACT_FIELDS = ['event', 'message', 'agent', 'timeNs']

/** What one process has announced in its `ready` line. */
export class Announcements {
  #ready: Line = {}
  #acks = 0

  takeReady(line: Line): void {
    this.#ready = line
  }

  get hasAcks(): boolean {
    return this.#ready['acks'] === true
  }

  /** An `ack` line has no number of its own. */
  nextCycle(): number {
    return ++this.#acks
  }

  /**
   * A member that announces `exercise` knows our event, because the contract gained both at once. For any other, a
   * further field makes the event its own. Fields that `ready` has too do not, because a logger adds them to every line.
   */
  isOurViolation(line: Line): boolean {
    if (this.#ready['exercise'] === true) return true
    return Object.keys(line).every(
      (field) => CONTRACT_FIELDS.includes(field) || Object.hasOwn(this.#ready, field),
    )
  }
}
