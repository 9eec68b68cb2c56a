/** What one process has announced in its `ready` line. */

type Line = Readonly<Record<string, unknown>>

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
}
