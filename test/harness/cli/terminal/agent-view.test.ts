import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { AgentView } from '../../../../harness/cli/terminal/agent-view.ts'
import { plain } from '../../../../harness/cli/terminal/paint.ts'
import { paintText } from '../../../../harness/cli/terminal/paint-text.ts'
import type { ReceivedEvent } from '../../../../harness/cluster/members/member-rows.ts'

const common = { agent: 'a:1', timeNs: 1 }

function member(peer: string, state: 'alive' | 'suspect' | 'dead' | 'left'): ReceivedEvent {
  return { event: 'member', ...common, peer, state, incarnation: 0, why: 'gossip' }
}

function probes(...rttsNs: readonly (number | null)[]): ReceivedEvent {
  const rows = rttsNs.map(
    (rttNs, cycle) =>
      [
        cycle,
        0,
        1000,
        2000,
        rttNs === null ? null : 2000 + rttNs,
        rttNs === null ? 'timed-out' : 'acked',
      ] as const,
  )
  return { event: 'probes', ...common, targets: ['b:2'], rows }
}

describe("an agent's live view", () => {
  test('prints its start, and changes as they happen', () => {
    const view = new AgentView(plain)
    const told = (event: ReceivedEvent) => view.take(event).map((text) => paintText(text, plain))
    const implementation = { name: 'swimbench', version: '0.1.0' }
    const ready = {
      event: 'ready',
      ...common,
      contract: 1,
      pid: 42,
      implementation,
      transport: 'dgram',
    } as const
    assert.deepEqual(told(ready), ['listening on a:1 (swimbench 0.1.0, dgram, pid 42)'])
    assert.deepEqual(told({ event: 'joined', ...common }), ['started a new cluster'])
    assert.deepEqual(told({ event: 'joined', ...common, seed: 'b:2' }), ['joined through b:2'])
    assert.deepEqual(told(member('b:2', 'suspect')), ['b:2 is suspect (gossip)'])
    assert.deepEqual(told({ event: 'left', ...common }), ['left the cluster'])
  })

  test('prints members and RTTs after a change, and otherwise every 30 seconds', () => {
    const view = new AgentView(plain)
    for (const peer of ['b:2', 'c:3', 'd:4']) view.take(member(peer, 'alive'))
    view.take(member('d:4', 'suspect'))
    view.take(probes(300_000, 100_000, 900_000, null))
    assert.equal(
      view.tick(80),
      '3 members alive, 1 suspect  RTT 300 µs  max 900 µs, n = 3  1 timed out',
    )
    const ticks = (count: number) =>
      Array.from({ length: count }, () => view.tick(80)).filter((text) => text !== undefined)
    assert.deepEqual(ticks(100), [])
    view.take(probes(250_000))
    assert.deepEqual(ticks(1), ['3 members alive, 1 suspect  RTT 250 µs'])
    view.take(probes(250_000, 150_000))
    assert.deepEqual(ticks(29), [])
    assert.deepEqual(ticks(1), ['3 members alive, 1 suspect  RTT 150 µs  max 250 µs, n = 2'])
    view.take(member('d:4', 'dead'))
    assert.deepEqual(ticks(60), ['3 members alive, 1 dead'])
  })

  test('does not count itself twice after an event about itself', () => {
    const view = new AgentView(plain)
    view.take(member('a:1', 'alive'))
    assert.equal(view.tick(80), '1 member alive')
  })

  test('keeps its tick within the terminal', () => {
    const view = new AgentView(plain)
    view.take(probes(300_000, null))
    assert.equal(view.tick(30), '1 member alive  RTT 300 µs')
  })
})
