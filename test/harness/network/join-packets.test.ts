import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { JoinedPackets } from '../../../harness/network/join-packets.ts'

const WIRES = 3
/** The packets' transit time, which is less than the offset between the clocks. */
const WAY_NS = 100_000
const STEP_NS = 20_000_000

type Packet = {
  readonly name: number
  /** The packet to which this one replies. */
  readonly answers: number | undefined
  readonly sentNs: number
  readonly arrivesNs: number | null
  readonly crossing?: number
}
const boundsNs = fc.constantFrom(200_000, 30_000_000)

type Word = (joined: JoinedPackets<Packet>) => void

/**
 * Builds each switch's reports of a chain of packets, in which each replies to the one before and some are lost.
 * Clocks are off by up to `boundNs`.
 */
function conversation(seed: number, length: number, boundNs: number) {
  const random = seededRandom(seed, 0)
  const off = Array.from({ length: WIRES }, () => Math.round((random() * 2 - 1) * boundNs))
  const words: Word[][] = off.map(() => [])
  const sent = off.map(() => 0)
  const lost = new Set<number>()
  let [nowNs, at] = [0, 0]
  let answers: number | undefined
  for (let name = 0; name < length; name++) {
    const [from, to] = [at, Math.floor(random() * WIRES)]
    const time = (wire: number, ns: number) => ns + (off[wire] ?? 0)
    const arrivesNs = nowNs + WAY_NS
    const sentNs = time(from, nowNs)
    const isLost = from !== to && random() < 0.2
    if (isLost) lost.add(name)
    if (from === to) {
      const packet = { name, answers, sentNs, arrivesNs: time(to, arrivesNs) }
      words[from]?.push((joined) => joined.sent(from, packet))
    } else {
      const number = (sent[from] ?? 0) + 1
      sent[from] = number
      const packet = { name, answers, sentNs, arrivesNs: sentNs, crossing: number }
      words[from]?.push((joined) => joined.sent(from, packet))
      const crossing = { from, number, atNs: time(to, arrivesNs), arrivesNs: time(to, arrivesNs) }
      if (!isLost) words[to]?.push((joined) => joined.crossed(to, crossing))
    }
    answers = isLost ? undefined : name
    at = isLost ? at : to
    nowNs = isLost ? nowNs + STEP_NS : arrivesNs
    const untilNs = words.map((_, wire) => time(wire, nowNs))
    for (const [wire, own] of words.entries()) {
      own.push((joined) => joined.watermark(wire, untilNs[wire] ?? 0, boundNs))
    }
  }
  return { words, lost }
}

describe('merging the streams of several switches', () => {
  test('emits each packet once with its arrival time, and no reply before its request', async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.integer({ min: 1, max: 60 }), boundsNs, (seed, length, boundNs) => {
        const { words, lost } = conversation(seed, length, boundNs)
        const emitted: Packet[] = []
        const joined = new JoinedPackets<Packet>(WIRES, (packet) => emitted.push(packet))
        const random = seededRandom(seed, 1)
        // The streams are read in interleaved chunks of any length.
        while (words.some((own) => own.length > 0)) {
          for (const own of words) {
            for (const word of own.splice(0, random() * 9)) word(joined)
            joined.emitDue()
          }
        }
        for (const wire of words.keys()) joined.watermark(wire, Number.POSITIVE_INFINITY)
        joined.emitDue()
        assert.deepEqual(
          emitted.map(({ name }) => name).sort((one, other) => one - other),
          Array.from({ length }, (_, name) => name),
        )
        const places = new Map(emitted.map(({ name }, place) => [name, place]))
        for (const { name, answers, arrivesNs } of emitted) {
          assert.equal(arrivesNs === null, lost.has(name))
          if (answers === undefined) continue
          assert.ok((places.get(answers) ?? length) < (places.get(name) ?? -1))
        }
      }),
    )
  })

  test('emits packets within a second despite a silent switch, and also that switch’s late ones', () => {
    const emitted: Packet[] = []
    const joined = new JoinedPackets<Packet>(3, (packet) => emitted.push(packet))
    const say = (wire: number, name: number, crossing: number) => {
      const sentNs = name * 100e6
      joined.sent(wire, { name, answers: undefined, sentNs, arrivesNs: sentNs, crossing })
      joined.watermark(wire, sentNs)
      joined.emitDue()
    }
    joined.watermark(2, 0)
    for (let name = 1; name <= 140; name++) {
      say(name % 2, name, name)
      assert.ok(emitted.length >= name - 10, `${emitted.length} of ${name}`)
    }
    // It is unknown whether the silent switch has received them.
    assert.ok(emitted.every(({ arrivesNs }) => arrivesNs !== null))
    joined.crossed(2, { from: 1, number: 1, atNs: 100e6, arrivesNs: 100e6 })
    say(2, 2, 1)
    for (const wire of [0, 1, 2]) joined.watermark(wire, Number.POSITIVE_INFINITY)
    joined.emitDue()
    assert.equal(emitted.length, 141)
  })
})
