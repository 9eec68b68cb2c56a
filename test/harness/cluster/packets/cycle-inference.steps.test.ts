/** On a short connection, the first message after any handshake is timed, whatever the steps around it. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { UNKNOWN_MEMBER } from '../../../../analysis/records/traffic.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { CycleInference } from '../../../../harness/cluster/packets/cycle-inference.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

type Step = readonly [end: 'client' | 'server', content: string, afterMs?: number]
type Wrapping = (steps: Step[], index: number) => Step[]

const [MEMBERS, CONNECTIONS, HANDLER_MS] = [4, 24, 30]
const [SYN, FIN, PUSH] = [2, 17, 24]
const random = seededRandom(1)
const noise = (bytes: number): string =>
  String.fromCharCode(...Array.from({ length: bytes }, () => 128 + 128 * random()))
const record = (type: number, bytes: number): string =>
  String.fromCharCode(type, 3, 3, bytes >> 8, bytes & 255) + noise(bytes)
const [CHANGE_CIPHER_SPEC, FINISHED] = [record(20, 1), record(23, 69)]
const TICKETS: Step = ['server', record(23, 500)]

/** The type is far from the start, offer and answer have nearly one size, and their counters pass 99 at different times. */
function stepsOf(index: number, count: number): Step[] {
  const table = [90, 93, 96].map((first, at) => `member-${at}=${first + (index >> 1)}`).join()
  const text = (type: string, rest = ''): string => `${'a-long-name.'.repeat(25)}${type} ${rest}`
  const steps: Step[] = [
    ['client', text('1', table)],
    ['server', text('2', `${table}..`), HANDLER_MS],
    ['client', text('3')],
    ['server', text('4')],
  ]
  return steps.slice(0, count)
}

const withVersion: Wrapping = (steps) => [
  ['client', 'VERSION 1'],
  ['server', 'OK'.repeat(3)],
  ...steps,
]

/** The session tickets come before or after the request. */
function inTls(steps: Step[], index: number, finish: (first: Step) => Step[]): Step[] {
  const [first, ...rest] = steps.map(
    ([end, { length }, afterMs]): Step => [end, record(23, length + 17), afterMs],
  )
  const opening = finish(first)
  return [
    ['client', record(22, 512)],
    ['server', record(22, 900)],
    ...opening.toSpliced(index % 2 || opening.length === 1 ? opening.length : -1, 0, TICKETS),
    ...rest,
    ['client', record(23, 19)],
    ['server', record(23, 19)],
  ]
}
const withTls: Wrapping = (steps, index) =>
  inTls(steps, index, (first) => [['client', CHANGE_CIPHER_SPEC + FINISHED], first])

const OPENINGS: Record<string, Wrapping> = {
  nothing: (steps) => steps,
  'a greeting': (steps) => [['server', '220 ready'], ...steps],
  'a version check': withVersion,
  'a nonce': (steps) => [['client', `HELLO ${noise(16)}`], ['server', noise(32)], ...steps],
  TLS: withTls,
  'TLS and a version check': (steps, index) => withTls(withVersion(steps, index), index),
  'TLS with a write for each record': (steps, index) =>
    inTls(steps, index, (first) => [['client', CHANGE_CIPHER_SPEC], ['client', FINISHED], first]),
  'TLS that shares a write with the request': (steps, index) =>
    inTls(steps, index, ([, content]) => [['client', CHANGE_CIPHER_SPEC + FINISHED + content]]),
}

function observe(script: (index: number) => Step[], areSendersKnown = true) {
  const inference = new CycleInference(true)
  for (let index = 0; index < CONNECTIONS; index++) {
    const target = index + 1 + (Math.floor(index / MEMBERS) % (MEMBERS - 1))
    const [own, other] = [index, target].map((member) => `10.0.0.${1 + (member % MEMBERS)}`)
    const addresses = { client: `${own}:${40_000 + index}`, server: `${other}:9000` }
    const members = { client: areSendersKnown ? own : UNKNOWN_MEMBER, server: other }
    const sequences = { client: 1, server: 1 }
    let sentNs = index * 250e6
    const send = ([end, content, afterMs = 0.1]: Step, flags = PUSH): void => {
      const peer = end === 'client' ? 'server' : 'client'
      const payload = Buffer.from(content, 'latin1')
      const bytes = ipPacket({
        protocol: 'tcp',
        from: addresses[end],
        to: addresses[peer],
        payload,
      })
      bytes.fill(flags, 33, 34).writeUInt32BE(sequences[end], 24)
      sequences[end] += payload.length
      sentNs += afterMs * 1e6
      const ends = { from: members[end], to: members[peer] }
      inference.add({ sentNs, arrivesNs: sentNs, bytes, ends })
    }
    send(['client', ''], SYN)
    for (const step of script(index)) send(step)
    send(['client', ''], FIN)
  }
  const cycles = inference.analyze(CONNECTIONS * 250e6, (host) =>
    host === UNKNOWN_MEMBER ? undefined : host,
  )
  const rttsMs = cycles.flatMap(({ transit, answer }) =>
    answer ? Math.round((answer.atNs - transit.sentNs) / 1e6) : [],
  )
  return [rttsMs.length, [...new Set(rttsMs)], inference.outcomes?.unanswered]
}

for (const [name, wrap] of Object.entries(OPENINGS))
  test(`the first of two, three or four steps is timed after ${name}`, () => {
    for (const [count, areSendersKnown] of [
      [2, true],
      [3, true],
      [3, false],
      [4, true],
      [4, false],
    ] as const)
      assert.deepEqual(
        [count, ...observe((index) => wrap(stepsOf(index, count), index), areSendersKnown)],
        [count, CONNECTIONS, [HANDLER_MS], 0],
      )
  })

test('an offer without an answer counts as unanswered', () => {
  const lossy = (index: number): Step[] => stepsOf(index, index % 5 === 2 ? 1 : 3)
  assert.deepEqual(observe(lossy), [19, [HANDLER_MS], 5])
})

test('a ping is timed although a counter came before it', () => {
  const afterCounter = (index: number): Step[] => [
    ['client', `session ${1000 + index}`],
    ['server', 'welcome'],
    ['client', 'ping'],
    ['server', 'ack', HANDLER_MS],
  ]
  assert.deepEqual(observe(afterCounter), [CONNECTIONS, [HANDLER_MS], 0])
})

test('requests that recur on a short connection are all timed', () => {
  const twice = (index: number): Step[] => [...stepsOf(index, 2), ...stepsOf(index, 2)]
  assert.deepEqual(observe(twice), [2 * CONNECTIONS, [HANDLER_MS], 0])
})
