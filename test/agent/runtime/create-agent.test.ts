/** Tests agents embedded in the test process: they find each other and leave as the contract specifies. */
import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { describe, test } from 'node:test'
import type { AgentEvent } from '../../../agent/contract.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { type Agent, createAgent } from '../../../agent/runtime/create-agent.ts'

/** No wait for a CPU reaches these timeouts. */
const config = configFrom('default', {
  probeIntervalMs: 3000,
  probeTimeoutMs: 2900,
  suspicionMs: 60_000,
  leaveMs: 50,
  joinTimeoutMs: 60_000,
})

/** The events of one agent, to wait for. */
class Log {
  readonly events: AgentEvent[] = []
  readonly #news = new EventEmitter()
  readonly add = (event: AgentEvent): void => {
    this.events.push(event)
    this.#news.emit('event')
  }

  async until(matches: (event: AgentEvent) => boolean): Promise<AgentEvent> {
    for (;;) {
      const found = this.events.find(matches)
      if (found !== undefined) return found
      await once(this.#news, 'event')
    }
  }
}

const statuses = (agent: Agent) =>
  Object.fromEntries(agent.members().map(({ member, status }) => [member, status]))

describe('embedded agents', () => {
  test('join, probe, and see a leaver as left', async (t) => {
    const [logA, logB] = [new Log(), new Log()]
    const a = await createAgent({ bind: '127.0.0.1:0', config, seed: 1, onEvent: logA.add })
    t.after(() => a.close())
    const b = await createAgent({
      bind: '127.0.0.1:0',
      join: [a.address],
      config,
      seed: 2,
      metadata: 'role=cache',
      onEvent: logB.add,
    })
    t.after(() => b.close())
    assert.equal(logA.events[0]?.event, 'ready')
    await logB.until((event) => event.event === 'joined' && event.seed === a.address)
    const probes = await logA.until(({ event }) => event === 'probes')
    assert.ok(probes.event === 'probes')
    const [, , , sentNs, ackNs, outcome] = probes.rows[0] ?? []
    assert.equal(outcome, 'acked')
    assert.ok((ackNs ?? 0) > (sentNs ?? Number.POSITIVE_INFINITY))
    assert.deepEqual(statuses(a), { [a.address]: 'alive', [b.address]: 'alive' })
    assert.equal(a.members().find(({ member }) => member === b.address)?.metadata, 'role=cache')
    await b.leave()
    assert.equal(logB.events.at(-1)?.event, 'left')
    await logA.until((event) => event.event === 'member' && event.state === 'left')
    assert.equal(statuses(a)[b.address], 'left')
  })

  test('report an error and stop if no seed answers', async () => {
    const log = new Log()
    const agent = await createAgent({
      bind: '127.0.0.1:0',
      join: ['127.0.0.1:1'],
      config: { ...config, joinTimeoutMs: 300 },
      onEvent: log.add,
    })
    const error = await log.until(({ event }) => event === 'error')
    assert.ok(error.event === 'error')
    assert.equal(error.code, 'join-failed')
    await agent.close()
  })

  test('refuse a configuration that cannot work, and a taken port', async (t) => {
    const bad = configFrom('default', { probeTimeoutMs: 5000 })
    await assert.rejects(createAgent({ bind: '127.0.0.1:0', config: bad }), /probeTimeoutMs/)
    const agent = await createAgent({ bind: '127.0.0.1:0' })
    t.after(() => agent.close())
    await assert.rejects(createAgent({ bind: agent.address }), { code: 'port-taken' })
    await assert.rejects(createAgent({ bind: '192.0.2.1:0' }), /other machines: set key/)
    await assert.rejects(createAgent({ bind: '192.0.2.1:0', withoutKey: true }), {
      code: 'cannot-bind',
    })
  })
})
