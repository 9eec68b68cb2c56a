/** The computed capacity, against the datagrams that the script really sends. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { PeerScript } from '../../../../harness/peers/script/peer-script.ts'

/** The sizes of Serf's messages. Consul's tags make an alive message larger. */
function serf(aliveBytes: number) {
  return {
    sizeOf: ({ status, key }) => (key ? 45 : status === 'alive' ? aliveBytes : 65),
    roomBytes: () => 1398,
    syncIntervalMs: () => 0,
    retentionMs: () => 600_000,
    gossipsLearntMembers: true,
    countsDeparted: true,
    announce: (change, peer) => ({ key: `${change} ${peer}`, bytes: [] }),
  }
}

function among(count: number, dialect: object) {
  const script = new PeerScript({
    peers: Array.from({ length: count }, (_, index) => `p${index}`),
    isPeer: (address) => address.startsWith('p'),
    protocol: configFrom('lan'),
    dialect,
    random: seededRandom(1, 0),
  })
  let [nowMs, sequence] = [0, 0]
  const give = (input) => script.handle(input, nowMs)
  give({ kind: 'state', updates: [{ member: 'member', status: 'alive', incarnation: 1 }] })
  /** Returns the broadcasts that the member hears. It probes a peer once a second. */
  const pass = (durationMs: number) => {
    nowMs += durationMs
    const effects = give({ kind: 'tick' })
    for (; sequence < nowMs / 1000; sequence++) {
      const message = { kind: 'ping', sequence, broadcasts: [] }
      effects.push(...give({ kind: 'message', from: 'member', to: `p${count - 1}`, message }))
    }
    return effects.flatMap(({ message }) => message?.broadcasts ?? [])
  }
  const change = (change: string, peer: string) => give({ kind: 'change', change, peer })
  pass(10_000)
  return { script, pass, change }
}

/** `tailS` is the time for which the member still hears gossip after the last replacement. */
function rollOut(count: number, dialect: object, perS: number, lengthS: number) {
  const { script, pass, change } = among(count, dialect)
  for (let index = 0; index < perS * lengthS; index++) {
    change(index % 2 === 0 ? 'leave' : 'crash', `p${index}`)
    change('join', `pNew${index}`)
    pass(1000 / perS)
  }
  const { departure, join } = script.forecast.gossipS
  const heard = Array.from({ length: 120 }, () => pass(1000).length)
  return { capacity: 1 / (departure + join), tailS: heard.findLastIndex(Boolean) + 1 }
}

for (const [count, aliveBytes] of [
  [1000, 90],
  [10_000, 330],
] as const) {
  test(`among ${count} peers, gossip keeps up with 0.8 times its capacity for four minutes, and not with 1.2`, () => {
    const dialect = serf(aliveBytes)
    const { capacity } = rollOut(count, dialect, 50, 0.2)
    const [slow, fast] = [0.8, 1.2].map((load) => rollOut(count, dialect, load * capacity, 240))
    // The last crash is declared a death after up to 25 s. A fifth too much for four minutes leaves 48 s.
    assert.ok(slow.tailS < 26 && fast.tailS > 35, `${slow.tailS} s and ${fast.tailS} s`)
    for (const one of [slow, fast]) assert.ok(Math.abs(one.capacity / capacity - 1) < 0.01)
  })
}

for (const [departure, awayMs] of [
  ['leave', 100],
  ['crash', 500],
  ['crash', 8000],
] as const) {
  test(`a ${departure} that ends after ${awayMs} ms at the same address counts only the gossip that was sent`, () => {
    const dialect = { ...serf(90), announce: undefined, gossipsLearntMembers: false }
    const { script, pass, change } = among(1000, dialect)
    const heard = Array.from({ length: 30 }, (_, index) => {
      change(departure, `p${index}`)
      const whileAway = pass(awayMs)
      change('join', `p${index}`)
      return [...whileAway, ...pass(2000)]
    }).flat()
    const sentBytes = heard.reduce((sum, one) => sum + dialect.sizeOf(one), 0)
    const { departure: goS, join: joinS } = script.forecast.gossipS
    const ratio = (30 * (goS + joinS) * 17 * 1398) / sentBytes
    assert.ok(Math.abs(ratio - 1) < 0.1, String(ratio))
  })
}

test("membership updates come before the application's broadcasts, which get the room that is left", () => {
  const { pass, change } = among(1000, serf(90))
  for (let index = 0; index < 100; index++) change('join', `pNew${index}`)
  const heard = pass(2000)
  // 15 alive messages leave room for one intent.
  assert.equal(
    heard.filter(({ status }) => status).length,
    15 * heard.filter(({ key }) => key).length,
  )
})

test('a peer whose announcement finds no room leaves after five seconds without it', () => {
  const { pass, change } = among(1000, serf(1398))
  change('leave', 'p0')
  for (let index = 0; index < 10; index++) change('join', `pNew${index}`)
  const about = (heard) =>
    heard.flatMap(({ key, member }) => key ?? (member === 'p0' ? 'left' : []))
  assert.deepEqual([about(pass(4900)), about(pass(300))[0]], [[], 'left'])
})

test('departed members count towards the retransmit limit where the library counts them', () => {
  const transmissions = (countsDeparted: boolean) => {
    const { pass, change } = among(1000, { ...serf(90), countsDeparted })
    for (let index = 0; index < 10; index++) change('leave', `p${index}`)
    pass(10_000)
    change('leave', 'p10')
    return pass(10_000).filter(({ status }) => status === 'left').length
  }
  assert.deepEqual([transmissions(true), transmissions(false)], [16, 12])
})

test("a joiner's busy time is that of its whole member list, at every size", () => {
  const busyS = (count: number) => Math.round(among(count, serf(90)).script.forecast.joinerBusyS)
  // Members, times 16 or 20 transmissions, times 90 bytes, in 17 datagrams a second.
  assert.deepEqual([busyS(1000), busyS(10_000)], [61, 757])
})
