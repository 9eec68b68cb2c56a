/** The table of exchanges of scripted traffic, whose counts are known. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rememberSecrets } from '../../../../harness/machine/credentials.ts'
import { noise, observe, type Script, type Step, typed } from '../../../support/scripted-traffic.ts'

/** A probe, a sync, the sync's reply and gossip. */
type Format = (type: 'ping' | 'ack' | 'sync' | 'state' | 'news', tick: number) => string

const NUMBERS = { ping: 1, ack: 2, sync: 3, state: 4, news: 5 }
const SIZES = { ping: 32, ack: 20, sync: 300, state: 500, news: 90 }
const http = (start: string, body: string): string =>
  `${start}\r\nContent-Length: ${body.length}\r\n\r\n${body}`
const FORMATS: Readonly<Record<string, readonly [Format, readonly string[]]>> = {
  binary: [(type, tick) => typed(NUMBERS[type], tick, SIZES[type]), ['0x01', '0x03', '0x05']],
  json: [(type, seq) => JSON.stringify({ seq, key: 'swordfish', type }), ['ping', 'sync', 'news']],
  words: [(type, tick) => `SWIM/1 ${type} ${tick}`, ['ping', 'sync', 'news']],
  framed: [
    (type, tick) =>
      String.fromCharCode(SIZES[type] >> 8, SIZES[type] & 255) +
      typed(NUMBERS[type], tick, SIZES[type]),
    ['0x01', '0x03', '0x05'],
  ],
  'a byte before text': [
    (type, tick) => `${String.fromCharCode(NUMBERS[type])}9f3a1c0e;seq=${tick};version=0;entries=0`,
    ['0x01', '0x03', '0x05'],
  ],
  encrypted: [(type) => noise(SIZES[type]), ['32 B', '300 B', '90 B']],
}

/** A sync follows every `syncEvery`th probe, and is answered if `isAnswered` says so. */
function protocol(format: Format, syncEvery = 2, isAnswered = (_tick: number) => true): Script {
  return (tick) => {
    const sync: Step[] = [
      [400, 'out', format('sync', tick)],
      [404, 'back', format('state', tick)],
    ]
    return [
      [0, 'out', format('ping', tick)],
      [1, 'back', format('ack', tick)],
      [50 + 37 * (tick % 9), 'third', format('news', 0)],
      ...sync.slice(0, tick % syncEvery > 0 ? 0 : 1 + Number(isAnswered(tick))),
    ]
  }
}

function rowsOf({ exchanges }) {
  return exchanges.map((one) => [one.name, one.count, one.answeredShare, one.rtt?.p50])
}

for (const [name, [format, [ping, sync, news]]] of Object.entries(FORMATS))
  test(`each kind has its name, count, share and RTT, and --probe takes that name: ${name}`, () => {
    const rows = [
      [`UDP ${ping}`, 120, 1, 0.001],
      [`UDP ${sync}`, 60, 1, 0.004],
      [`UDP ${news}`, 120, undefined, undefined],
    ]
    const seen = observe(protocol(format))
    assert.deepEqual(rowsOf(seen), rows)
    assert.doesNotMatch(JSON.stringify(seen.exchanges), /sword/)
    const chosen = observe(protocol(format), { choice: `UDP ${sync}` })
    assert.deepEqual(
      [chosen.timed, rowsOf(chosen)],
      [
        [60, 4],
        [rows[1], rows[0], rows[2]],
      ],
    )
  })

const [BINARY] = FORMATS.binary

test('no other kind is timed in place of a name that no request has', () => {
  for (const choice of ['0x05', '0x09', 'TCP 0x01'])
    assert.deepEqual(observe(protocol(BINARY), { choice, ticks: 12 }).timed, [0, 0], choice)
})

test('an untimed kind has its losses, is paired however rare, and is one-way without replies', () => {
  const syncOf = (script) =>
    rowsOf(observe(script))
      .find(([name]) => name === 'UDP 0x03')
      .slice(1)
  assert.deepEqual(syncOf(protocol(BINARY, 2, (tick) => tick % 10 > 0)), [60, 0.8, 0.004])
  assert.deepEqual(syncOf(protocol(BINARY, 30)), [4, 1, 0.004])
  assert.deepEqual(syncOf(protocol(BINARY, 2, () => false)), [60, undefined, undefined])
})

test('two requests that share the mark of a request are told apart by the next type', () => {
  const marked: Format = (type, tick) =>
    String.fromCharCode(NUMBERS[type] % 2) + typed((NUMBERS[type] + 1) >> 1, tick, SIZES[type])
  assert.deepEqual(
    observe(protocol(marked)).exchanges.map(({ name }) => name),
    ['UDP 0x01 0x01', 'UDP 0x01 0x02', 'UDP 0x01 0x03'],
  )
})

test('HTTP calls are named by their path without ids, and their replies by status and type', () => {
  const calls: Script = (tick) => [
    [0, 'out', http('POST /v1/ping?key=swordfish HTTP/1.1', `{"type":"ping","seq":${tick}}`)],
    [1, 'back', http('HTTP/1.1 200 OK', `{"type":"${tick % 5 ? 'ack' : 'error'}","seq":${tick}}`)],
    [100, 'out', http(`PUT /state/key${tick}swordfish HTTP/1.1`, '{}')],
    [102, 'back', http(`HTTP/1.1 ${tick % 3 ? 200 : 500} `, '{"error":null}')],
    ...(tick === 7 ? [[200, 'out', http('POST /rpc HTTP/1.1', '{"method":"join"}')] as const] : []),
  ]
  const { exchanges } = observe(calls, { protocol: 'tcp' })
  assert.deepEqual(
    exchanges.map(({ name, replies, unanswered }) => [
      name,
      ...replies.map((one) => `${one.count} ${one.status ?? one.name}`),
      unanswered,
    ]),
    [
      ['POST /v1/ping', '96 200 ack', '24 error', 0],
      ['PUT /state/*', '80 200', '40 HTTP 500', 0],
      ['POST /rpc join', 4],
    ],
  )
  assert.doesNotMatch(JSON.stringify(exchanges), /sword/)
})

test('neither a member’s state nor a password passes for a type', () => {
  const namesOf = (request: string, reply: string) => {
    const [{ name, replies }] = observe(
      (tick) => [
        [0, 'out', request.replace('#', String(tick))],
        [1, 'back', reply.replace('#', String(tick))],
      ],
      { ticks: 10 },
    ).exchanges
    return `${name}: ${replies[0].name}`
  }
  const typed = '{"auth_type":"bearer","type":"ping","seq":#}'
  assert.deepEqual(
    [
      namesOf('swordfish ping #', 'ack #'),
      namesOf(
        typed,
        '{"type":"ack","seq":#,"failure":6,"peers":[{"status":"failed"}],"error":null}',
      ),
      namesOf(typed, '{"type":"ack","seq":#,"error":"full"}'),
      namesOf(typed, '{"seq":#,"status":"error"}'),
    ],
    ['UDP 16 B: ack', 'UDP ping: ack', 'UDP ping: error', 'UDP ping: error'],
  )
})

test('a credential of the command is masked in a name', () => {
  rememberSecrets('./member --token=hunterhunter')
  const calls: Script = () => [
    [0, 'out', http('POST /hunterhunter/ping HTTP/1.1', '')],
    [1, 'back', http('HTTP/1.1 200 OK', '')],
  ]
  assert.equal(observe(calls, { protocol: 'tcp', ticks: 4 }).exchanges[0].name, 'POST /***/ping')
})

test('an echo is seen in a body too, and so is its absence', () => {
  const isEchoed = (echoOf) =>
    observe(
      (tick) => [
        [0, 'out', http('POST /ping HTTP/1.1', `{"seq":${100 + tick}}`)],
        [1, 'back', http('HTTP/1.1 200 OK', `{"seq":${echoOf(100 + tick)}}`)],
      ],
      { protocol: 'tcp' },
    ).exchanges[0].isEchoed
  assert.deepEqual([isEchoed((seq) => seq), isEchoed(() => 0)], [true, false])
})

test('a run that outlasts the window counts each message once, and keeps its early losses', () => {
  const seen = observe(
    protocol(BINARY, 2, (tick) => tick >= 20),
    { ticks: 200 },
  )
  assert.deepEqual(rowsOf(seen), [
    ['UDP 0x01', 800, 1, 0.001],
    ['UDP 0x03', 400, 0.9, 0.004],
    ['UDP 0x05', 800, undefined, undefined],
  ])
  const [{ links, perSecond }] = seen.exchanges
  assert.deepEqual([links.length, perSecond], [12, 4])
})
