/** What the parts of the script share: the settings, the member table, the time and the random numbers. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import type { Random } from '../../../agent/protocol/random-choice.ts'
import { Timers } from '../../../agent/protocol/timers.ts'
import { MemberTable } from './member-table.ts'
import type { Dialect, PeerSignal } from './messages.ts'

export class ScriptState {
  readonly table = new MemberTable()
  readonly timers = new Timers<() => void>()
  readonly dialect: Dialect
  readonly random: Random
  protocol: ProtocolConfig
  nowMs = 0

  constructor(dialect: Dialect, protocol: ProtocolConfig, random: Random) {
    this.dialect = dialect
    this.protocol = protocol
    this.random = random
  }

  /** Members that went before this time are forgotten. */
  get retainedSinceMs(): number {
    return this.nowMs - this.dialect.retentionMs(this.protocol, this.table.activeCount)
  }

  roomBytes(kind: PeerSignal['kind']): number {
    return this.dialect.roomBytes(kind, this.protocol)
  }

  /** The updates about up to `count` peers or members, for as long as there is room. */
  fitting(
    roomBytes: number,
    count: number,
    peerAt: (index: number) => Address | undefined,
  ): MemberUpdate[] {
    const updates: MemberUpdate[] = []
    let leftBytes = roomBytes
    while (updates.length < count) {
      const update = this.table.get(peerAt(updates.length) ?? '')
      if (update === undefined) break
      leftBytes -= this.dialect.sizeOf(update)
      if (leftBytes < 0) break
      updates.push(update)
    }
    return updates
  }

  /** Draws whether a given member is among `count` that another one chooses at random. */
  chance(count: number): boolean {
    return this.random() * (this.table.activeCount - 1) < count
  }

  randomPeer(): Address | undefined {
    return this.table.randomPeer(this.random)
  }

  after(delayMs: number, action: () => void): void {
    this.timers.schedule(this.nowMs + Math.max(0, delayMs), action)
  }
}
