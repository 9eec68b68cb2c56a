/**
 * Clusters with a member that sends false updates, and with unauthenticated peers. In every case no healthy member stays
 * dead, all state stays bounded, and the cluster converges soon after the last false update.
 */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { LIMITS } from '../../agent/protocol/limits.ts'
import { INCARNATION_MAX } from '../../agent/protocol/precedence.ts'
import { configFrom, type PresetName } from '../../agent/protocol/presets.ts'
import { Swim } from '../../agent/protocol/swim.ts'
import { seededRandom } from '../../agent/runtime/random.ts'
import { updateSizeBytes } from '../../agent/wire/update-codec.ts'
import { isMadeUp, LIES, oneOf, type Scene } from '../support/liars.ts'
import { seedCount } from '../support/seed-count.ts'
import { VirtualCluster } from '../support/virtual-cluster.ts'

/** After the last false update, all members must see each other alive within this many probe intervals. */
const HEALED_INTERVALS = 10
/** Invented members must be gone within this many intervals. An often suspected member probes more slowly for a while. */
const CLEARED_INTERVALS = 60
/** The most messages that each member may send to an invented address. */
const STRANGER_MESSAGES_MAX = 16

type OwnScene = Scene & { readonly cluster: VirtualCluster }

function sceneOf(seed: number, preset: PresetName = 'default', size = 8): OwnScene {
  const cluster = new VirtualCluster({
    seed,
    config: configFrom(preset),
    newSwim: (options) =>
      new Swim({
        ...options,
        updateSizeBytes: (update) => updateSizeBytes(update, options.self),
      }),
  })
  const [liar = '', ...members] = cluster.startMany(size)
  cluster.run(10_000)
  assert.equal(cluster.converged(), true)
  return { cluster, members, liar, isInside: true, random: seededRandom(seed, 99) }
}

function refusedIn({ cluster, members }: OwnScene): number {
  return members
    .flatMap((member) => Object.values(cluster.swim(member).refused))
    .reduce((sum, count) => sum + count, 0)
}

function assertBounded({ cluster, members }: OwnScene): void {
  for (const member of members) {
    const totals = cluster.swim(member).totals()
    const known = Object.values(totals.members).reduce((sum, count) => sum + count, 0)
    assert.ok(known <= LIMITS.members + 1, `${member} knows ${known} members`)
    assert.ok(totals.newsQueued <= LIMITS.news, `${member} has ${totals.newsQueued} pieces of news`)
  }
}

/** Asserts that invented addresses received few messages, and no updates about third parties. */
function assertNobodyToldStrangers({ cluster, members }: OwnScene): void {
  const received = new Map<string, number>()
  for (const { from, to, message } of cluster.sent) {
    if (!isMadeUp(to)) continue
    received.set(to, (received.get(to) ?? 0) + 1)
    const others = message.updates.filter(({ member }) => member !== from && member !== to)
    assert.deepEqual(others, [], `${from} told ${to} about others`)
  }
  const most = Math.max(0, ...received.values())
  assert.ok(most <= STRANGER_MESSAGES_MAX * members.length, `${most} messages to a stranger`)
}

function assertWholeSoon(scene: OwnScene, preset: PresetName = 'default'): void {
  const { cluster, members, liar } = scene
  const { probeIntervalMs } = configFrom(preset)
  const all = [liar, ...members]
  const isHealed = (): boolean =>
    all.every((at) => all.every((of) => cluster.view(at, of) === 'alive'))
  const healedMs = cluster.runUntil(isHealed, HEALED_INTERVALS * probeIntervalMs)
  assert.notEqual(healedMs, undefined, 'somebody healthy is still taken for dead')
  const clearedMs = cluster.runUntil(() => cluster.converged(), CLEARED_INTERVALS * probeIntervalMs)
  assert.notEqual(clearedMs, undefined, 'somebody who does not exist is still taken for alive')
  assert.equal(isHealed(), true)
}

describe('after a member sends false messages', () => {
  for (const [what, lie] of Object.entries(LIES)) {
    test(`(${what}), the cluster soon converges again`, () => {
      for (const preset of ['default', 'lan', 'swim'] as const) {
        for (let seed = 1; seed <= 2; seed++) {
          const scene = sceneOf(seed, preset)
          try {
            lie(scene)
            assertBounded(scene)
            assertWholeSoon(scene, preset)
            assertNobodyToldStrangers(scene)
          } catch (error) {
            throw new Error(`failed with seed ${seed} and preset ${preset}`, { cause: error })
          }
        }
      }
    })
  }
})

test('a cluster under continuous false updates recovers as soon as they stop', () => {
  let refused = 0
  const seeds = seedCount(5)
  for (let seed = 1; seed <= seeds; seed++) {
    const scene = sceneOf(seed)
    try {
      for (let step = 0; step < 60; step++) {
        oneOf(scene, Object.values(LIES))(scene)
        scene.cluster.run(100 * scene.random())
        assertBounded(scene)
      }
      assertWholeSoon(scene)
      assertNobodyToldStrangers(scene)
    } catch (error) {
      throw new Error(`failed with seed ${seed}`, { cause: error })
    }
    refused += refusedIn(scene)
  }
  assert.ok(refused > 2000 * seeds, `only ${refused} things were refused: there was no attack`)
})

test('a new member converges even if its only seed sends it false state', () => {
  for (let seed = 1; seed <= 5; seed++) {
    const { cluster, members, liar, random } = sceneOf(seed)
    const newcomer = '10.0.1.1:9000'
    const incarnation = Math.floor(INCARNATION_MAX * random())
    cluster.start(newcomer, [liar])
    const lies = members.map((member) => ({ member, status: 'suspect', incarnation }) as const)
    cluster.tell(newcomer, { kind: 'exchange-answer', from: liar, members: lies })
    const isRight = (): boolean =>
      cluster.converged() && members.every((member) => cluster.incarnation(newcomer, member) === 0)
    const { antiEntropyMs } = configFrom('default')
    assert.notEqual(cluster.runUntil(isRight, 2 * antiEntropyMs), undefined, `seed ${seed}`)
  }
})

test('messages from a peer without the cluster key have no effect', () => {
  const scene = { ...sceneOf(1), isInside: false }
  const { cluster, members } = scene
  const views = (): unknown => members.map((member) => cluster.swim(member).members())
  const before = views()
  const sent = cluster.sent.length
  for (const lie of Object.values(LIES)) lie(scene)
  assert.deepEqual(views(), before)
  assert.equal(cluster.sent.length, sent)
  assert.equal(refusedIn(scene), 0)
})
