import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles, type Transfer } from '../../../../analysis/metrics/inference/infer-cycles.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { FORMATS, formattedTraffic, type TrueProbe } from '../../../support/formatted-traffic.ts'

const timesOf = (probes: readonly TrueProbe[]) =>
  new Map(probes.map(({ request, reply }) => [request.sentNs, reply?.sentNs]))

function assertFinds({ transfers, probes }: { transfers: Transfer[]; probes: TrueProbe[] }): void {
  const inference = inferCycles(transfers)
  assert.ok('cycles' in inference, JSON.stringify(inference))
  assert.deepEqual(timesOf(inference.cycles), timesOf(probes))
}

for (const [name, format] of Object.entries(FORMATS)) {
  test(`finds exactly the slow pings beside fast syncs: ${name}`, () => {
    assertFinds(formattedTraffic(1, format, { plantedMs: 10, rotates: true }))
  })
}

test('the name of a ping decides where nothing else does', () => {
  assertFinds(formattedTraffic(1, FORMATS['text with a clock and no echo'], { hasGossip: true }))
})

test('of two unnamed kinds that are equally frequent, the smaller gives the RTT', () => {
  assertFinds(formattedTraffic(1, FORMATS.encrypted))
})

test('an echo pairs acks that come after the next ping', () => {
  const options = { members: 2, plantedMs: 300, syncEvery: 0 }
  assertFinds(formattedTraffic(1, FORMATS['a checksum and a big-endian counter'], options))
})

test('ignored pings are timeouts, and do not shift the later pairs', () => {
  assertFinds(formattedTraffic(1, FORMATS['JSON with a random id'], { ignored: 0.1 }))
})

test('an ack in an unknown form is not a timeout', () => {
  const { transfers, probes } = formattedTraffic(1, FORMATS['JSON with a random id'])
  const { request, reply } = probes[10] as TrueProbe
  const inference = inferCycles(
    transfers.map((one) => (one === reply ? { ...one, content: 'compressed', bytes: 10 } : one)),
  )
  assert.ok('cycles' in inference)
  assert.deepEqual(inference.undecided, [request])
  assert.deepEqual(timesOf(inference.cycles), timesOf(probes.toSpliced(10, 1)))
})

test('answered syncs are not taken for the probes if pings get no ack', () => {
  const { transfers } = formattedTraffic(1, FORMATS['JSON with a random id'], { ignored: 1 })
  assert.ok('withheld' in inferCycles(transfers))
})

test('pings and acks of one size give no timeouts if every ping is answered', () => {
  const random = seededRandom(1)
  for (let run = 0; run < 3; run++) {
    const transfers: Transfer[] = []
    const send = (from: string, to: string, sentNs: number) =>
      transfers.push({ from, to, sentNs, arrivesNs: sentNs, bytes: 18 })
    for (let member = 0; member < 4; member++) {
      for (let atNs = random() * 1e8; atNs < 15e9; atNs += 1e8 + random() ** 4 * 1e7) {
        const [prober, target] = [`m${member}`, `m${(member + 1 + Math.floor(3 * random())) % 4}`]
        send(prober, target, atNs)
        send(target, prober, atNs + 2e5 + random() ** 5 * 9e6)
      }
    }
    const inference = inferCycles(transfers)
    assert.ok('cycles' in inference)
    assert.deepEqual(
      inference.cycles.filter(({ reply }) => reply === undefined),
      [],
    )
  }
})
