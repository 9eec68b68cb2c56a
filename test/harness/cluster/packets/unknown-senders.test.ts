import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { CycleInference } from '../../../../harness/cluster/packets/cycle-inference.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

const MEMBERS = [9000, 9001, 9002, 9003].map((port) => `127.0.0.1:${port}`)
const DELAY_NS = 400_000
const isMember = (address: string): boolean => MEMBERS.includes(address)
type Message = readonly [from: string, to: string, text: string]

/** Each member sends a request every second, from a new socket. The reply, if there is one, follows after `DELAY_NS`. */
function inferred(exchange: (prober: string, target: string, socket: string) => Message[]) {
  const inference = new CycleInference()
  const random = seededRandom(1, 0)
  for (let turn = 0; turn < 120; turn++) {
    const prober = MEMBERS[turn % 4] ?? ''
    const target = MEMBERS.filter((one) => one !== prober)[Math.floor(3 * random())] ?? ''
    const messages = exchange(prober, target, `127.0.0.1:${40_000 + turn}`)
    const startNs = Math.round(turn * 250e6 + random() * 1e6)
    for (const [index, [from, to, text]] of messages.entries()) {
      const sentNs = startNs + index * DELAY_NS
      inference.add({
        sentNs,
        arrivesNs: sentNs,
        bytes: ipPacket({ protocol: 'udp', from, to, payload: Buffer.from(text) }),
        ends: { from: isMember(from) ? from : 'unknown', to: isMember(to) ? to : 'unknown' },
      })
    }
  }
  return inference.analyze(31e9, (host) => (isMember(host) ? host : undefined))
}

const rttsOf = (cycles: ReturnType<typeof inferred>) =>
  new Set(cycles.map(({ transit, answer }) => answer && answer.atNs - transit.sentNs))

test('the port that a message names gives its sender, and only answered probes count', () => {
  const cycles = inferred((prober, target, socket) => [
    [socket, target, `ping ${target} from ${prober}, with more words`],
    ...(socket.endsWith('50') ? [] : [['127.0.0.1:50000', prober, `ack ${target}`] as const]),
  ])
  assert.deepEqual(
    MEMBERS.map((member) => cycles.filter(({ prober }) => prober === member).length),
    [30, 30, 29, 30],
  )
  assert.deepEqual(rttsOf(cycles), new Set([DELAY_NS]))
  assert.ok(cycles.every(({ isAnsweredOnly }) => isAnsweredOnly))
})

test('a reply to the same socket gives an RTT without a prober', () => {
  const cycles = inferred((_, target, socket) => [
    [socket, target, 'ping'],
    [target, socket, 'ack'],
  ])
  assert.equal(cycles.filter(({ prober }) => prober === 'unknown').length, 120)
  assert.deepEqual(rttsOf(cycles), new Set([DELAY_NS]))
})

test('heartbeats, and messages that name no member, give no cycles', () => {
  assert.deepEqual(
    inferred((prober, target, socket) => [[socket, target, prober]]),
    [],
  )
  assert.deepEqual(
    inferred((prober, target, socket) => [
      [socket, target, 'ping'],
      ['127.0.0.1:50000', prober, 'ack'],
    ]),
    [],
  )
})

test("the sender's address in a request does not divide its kind", () => {
  const cycles = inferred((prober, target, socket) =>
    MEMBERS.slice(0, 1 + MEMBERS.indexOf(prober)).flatMap((sender, at): Message[] => {
      const own = socket.replace(':40', `:4${at}`)
      return [
        [own, target, `\x01${sender}`],
        [target, own, '\x02'],
      ]
    }),
  )
  assert.equal(cycles.length, 300)
})
