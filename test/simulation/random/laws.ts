/** Invariants that every event from a member must satisfy, in any scenario. */
import assert from 'node:assert/strict'
import { areFarApart, supersedes } from '../../../agent/protocol/precedence.ts'
import type { ReceivedEvent } from '../../../harness/cluster/members/member-rows.ts'

type Told = Extract<ReceivedEvent, { event: 'member' }>

export class Laws {
  /** The latest state change by observer and peer, since the observer last started. */
  readonly #views = new Map<string, Map<string, Told>>()
  /** Event counts, which reveal a run in which nothing happened. */
  readonly seen = { suspicions: 0, deaths: 0, refutations: 0, cycles: 0 }

  take(event: ReceivedEvent): void {
    if (event.event === 'ready') this.#views.delete(event.agent)
    if (event.event === 'member') this.#check(event)
    if (event.event === 'probes') this.seen.cycles += event.rows.length
    if (event.event !== 'stats') return
    const { counters, probesInFlight } = event
    const { probesIntended, probesSkipped, probesSent } = counters
    const ended = counters.probesAcked + counters.probesAckedIndirect + counters.probesTimedOut
    const who = `of ${event.agent}: ${JSON.stringify(counters)}`
    assert.equal(probesIntended, probesSent + probesSkipped, `cycles ${who}`)
    assert.equal(probesSent, ended + probesInFlight, `ends of cycles ${who}`)
  }

  #check(told: Told): void {
    const { agent, peer, state, incarnation = 0 } = told
    const own = this.#views.get(agent) ?? new Map<string, Told>()
    this.#views.set(agent, own)
    const before = own.get(peer)
    own.set(peer, told)
    if (state === 'suspect') this.seen.suspicions += 1
    if (state === 'dead') this.seen.deaths += 1
    if (state === 'alive' && before?.state === 'suspect') this.seen.refutations += 1
    if (before === undefined || before.state === 'reaped' || state === 'reaped') return
    // Only the peer's metadata changed, and the event does not include it.
    if (state === 'alive' && before.state === 'alive' && before.incarnation === incarnation) return
    const claims = [
      { status: state, incarnation },
      { status: before.state, incarnation: before.incarnation ?? 0 },
    ] as const
    assert.ok(
      supersedes(...claims) || areFarApart(...claims),
      `${agent} thought ${peer} ${before.state} ${before.incarnation}, and then ${state} ${incarnation}`,
    )
  }
}
