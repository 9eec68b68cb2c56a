/** Steps and views that the tests of one agent's protocol share. */
import type { Effect } from '../../agent/protocol/input.ts'
import type { MemberUpdate, Status } from '../../agent/protocol/message.ts'
import { type Bench, bare } from './bench.ts'

export function update(member: string, status: Status, incarnation = 0, by?: string): MemberUpdate {
  return { member, status, incarnation, ...(by !== undefined && { by }) }
}

export function addresses(count: number, network = 1): string[] {
  return Array.from({ length: count }, (_, at) => `10.${network}.${at >> 8}.${at & 255}:9000`)
}

export function effectsOf<Kind extends Effect['kind']>(bench: Bench, kind: Kind) {
  return bench.effects.filter((effect): effect is Effect & { kind: Kind } => effect.kind === kind)
}

/** Advances to `untilMs` and acks every ping at once, so that the agent raises no suspicion of its own. */
export function ackUntil(bench: Bench, untilMs: number): void {
  while (bench.swim.deadlineMs() <= untilMs) {
    const seen = bench.sends('ping').length
    bench.nowMs = Math.max(bench.nowMs, bench.swim.deadlineMs())
    bench.feed({ kind: 'wake' })
    for (const { to, message } of bench.sends('ping').slice(seen)) {
      if (message.kind === 'ping')
        bench.receive(to, { kind: 'ack', sequence: message.sequence, ...bare })
    }
  }
  bench.nowMs = untilMs
}

/** Returns the queued membership updates that one ack to `listener` carries. */
export function piggybacked(bench: Bench, listener: string): readonly MemberUpdate[] {
  bench.receive(listener, { kind: 'ping', sequence: 1, ...bare })
  return bench.sends('ack').at(-1)?.message.updates ?? []
}

/** Empties the queue of membership updates without advancing the clock, and discards the effects so far. */
export function drain(bench: Bench, listener: string): void {
  for (let acks = 0; bench.swim.totals().newsQueued > 0 && acks < 1000; acks++) {
    piggybacked(bench, listener)
  }
  bench.take()
}

export function pingRequests(bench: Bench) {
  return bench
    .sends('ping-req')
    .flatMap(({ to, message }) => (message.kind === 'ping-req' ? [{ to, ...message }] : []))
}
