import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inferCycles, type Transfer } from '../../../../analysis/metrics/inference/infer-cycles.ts'
import { FORMATS, formattedTraffic, type TrueProbe } from '../../../support/formatted-traffic.ts'

type Traffic = { transfers: Transfer[]; probes: TrueProbe[] }

const FIRST = '127.0.0.1:9000'

const timesOf = (probes: readonly TrueProbe[]) =>
  new Map(probes.map(({ request, reply }) => [request.sentNs, reply?.sentNs]))

function assertFinds({ transfers, probes }: Traffic): void {
  const inference = inferCycles(transfers)
  assert.ok('cycles' in inference, JSON.stringify(inference))
  assert.deepEqual(timesOf(inference.cycles), timesOf(probes))
  assert.deepEqual(inference.undecided, [])
  assert.notEqual(inference.periodNs, null)
}

/** Encrypted traffic, in which every n-th ack of the first member has the size of a ping. */
function withLookalikes(seed: number, every: number, ignored = 0): Traffic {
  const traffic = formattedTraffic(seed, FORMATS.encrypted, { syncEvery: 0, ignored })
  const answered = traffic.probes.filter(({ reply }) => reply?.from === FIRST)
  for (const { request, reply } of answered.filter((_, at) => at % every === 1))
    Object.assign(reply, { bytes: request.bytes })
  return traffic
}

function withoutPingsOf(member: string, { transfers, probes }: Traffic): Traffic {
  const own = probes.filter(({ request }) => request.from === member)
  const omitted = new Set(own.flatMap(({ request, reply }) => [request, reply]))
  return {
    transfers: transfers.filter((one) => !omitted.has(one)),
    probes: probes.filter((one) => !own.includes(one)),
  }
}

for (const every of [5, 100]) {
  test(`an ack of a ping's size answers its ping: one in ${every}`, () => {
    assertFinds(withLookalikes(1, every))
  })

  test(`such an ack is no probe of a member that sends none: one in ${every}`, () => {
    assertFinds(withoutPingsOf(FIRST, withLookalikes(1, every)))
  })
}

test('ignored pings remain timeouts beside such acks', () => {
  assertFinds(withLookalikes(1, 5, 0.1))
})

test("gossip of a ping's size is no probe, even if gossip follows it", () => {
  const { transfers, probes } = formattedTraffic(1, FORMATS['JSON with a random id'], {
    syncEvery: 0,
  })
  const { request } = probes[10]
  const gossip = (from: string, to: string, afterNs: number): Transfer => {
    const sentNs = request.sentNs + afterNs
    return {
      ...request,
      from,
      to,
      sentNs,
      arrivesNs: sentNs,
      content: request.content.replace('"id":"', '"id":"z'),
    }
  }
  const extra = [gossip(request.from, request.to, 90e6), gossip(request.to, request.from, 91e6)]
  assertFinds({ transfers: [...transfers, ...extra], probes })
})

test('ignored pings that cross do not answer each other', () => {
  const options = { members: 2, periods: 100, phasesMs: 5, syncEvery: 0, ignored: 0.2 }
  assertFinds(formattedTraffic(1, FORMATS['JSON with a random id'], options))
})
