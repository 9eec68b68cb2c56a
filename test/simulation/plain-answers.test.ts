/**
 * Checks that acking a ping on the fast path, before the state machine sees it, changes nothing else. Every state machine
 * in the cluster has a twin that receives the same input, with plain pings marked as already answered.
 */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SwimOptions } from '../../agent/protocol/core.ts'
import type { Effect, Input } from '../../agent/protocol/input.ts'
import { configFrom } from '../../agent/protocol/presets.ts'
import { Swim } from '../../agent/protocol/swim.ts'
import { VirtualCluster } from '../support/virtual-cluster.ts'

class TwinSwim extends Swim {
  plainAnswers = 0
  otherAnswers = 0
  readonly #twin: Swim

  constructor(options: SwimOptions) {
    // The twin replays the same random numbers.
    const draws: number[] = []
    const random = (): number => {
      const draw = options.random()
      draws.push(draw)
      return draw
    }
    super({ ...options, random })
    this.#twin = new Swim({
      ...options,
      random: () => draws.shift() ?? assert.fail('one draw more'),
    })
    assert.deepEqual(draws, [])
  }

  override handle(input: Input, nowMs: number): readonly Effect[] {
    const isPlain = isPlainPing(input) && this.answersPlainly
    assert.equal(this.#twin.answersPlainly, this.answersPlainly)
    const effects = super.handle(input, nowMs)
    const twinEffects = this.#twin.handle(isPlain ? { ...input, isAnswered: true } : input, nowMs)
    const others = isPlain ? this.#withoutAnswer(effects, input) : effects
    assert.deepEqual(twinEffects, others)
    assert.equal(this.#twin.deadlineMs(), this.deadlineMs())
    if (isPlain) {
      this.plainAnswers++
      assert.deepEqual(this.#twin.totals(), this.totals())
      assert.deepEqual(this.#twin.members(), this.members())
      assert.deepEqual(this.#twin.counters, this.counters)
    } else if (isPlainPing(input)) this.otherAnswers++
    return effects
  }

  /** Asserts that the ack equals the one that the fast path sends, and returns the ping's other effects. */
  #withoutAnswer(effects: readonly Effect[], { from, message }: PlainPing): Effect[] {
    const isAck = (effect: Effect): boolean => {
      return effect.kind === 'send' && effect.message.kind === 'ack'
    }
    const { sequence } = message
    assert.deepEqual(effects.filter(isAck), [
      { kind: 'send', to: from, message: { kind: 'ack', sequence, updates: [] } },
    ])
    return effects.filter((effect) => !isAck(effect))
  }
}

type PlainPing = Input & {
  readonly kind: 'datagram'
  readonly message: { readonly kind: 'ping'; readonly sequence: number }
}

function isPlainPing(input: Input): input is PlainPing {
  if (input.kind !== 'datagram' || input.message.kind !== 'ping') return false
  return input.message.context === undefined && input.message.updates.length === 0
}

test('acking plain pings on the fast path does not change behavior under loss, crashes, restarts and leaves', () => {
  let plainAnswers = 0
  let otherAnswers = 0
  for (const seed of [1, 2, 3, 4, 5, 6]) {
    const twins: TwinSwim[] = []
    const cluster = new VirtualCluster({
      seed,
      loss: seed % 3 === 0 ? 0.1 : 0,
      config: configFrom('default', { buddy: seed % 2 === 0 }),
      newSwim: (options) => {
        const twin = new TwinSwim(options)
        twins.push(twin)
        return twin
      },
    })
    try {
      const [first = '', second = '', third = ''] = cluster.startMany(8)
      cluster.run(10_000)
      cluster.crash(first)
      cluster.run(10_000)
      cluster.start(first, [second], 'role=back')
      cluster.tell(second, { kind: 'set-metadata', metadata: `role=${seed}` })
      cluster.run(10_000)
      cluster.tell(third, { kind: 'leave' })
      cluster.run(10_000)
    } catch (error) {
      throw new Error(`failed with seed ${seed}`, { cause: error })
    }
    for (const twin of twins) {
      plainAnswers += twin.plainAnswers
      otherAnswers += twin.otherAnswers
    }
  }
  // The test proves nothing unless both paths were exercised.
  assert.ok(plainAnswers > 500 && otherAnswers > 100, `${plainAnswers} and ${otherAnswers}`)
})
