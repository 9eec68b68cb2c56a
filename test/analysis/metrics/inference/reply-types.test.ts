import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isOtherReply, replyTypesIn } from '../../../../analysis/metrics/inference/reply-types.ts'

/** `#` stands for a counter in text, and `%` for one in a byte. */
type Exchange = readonly [request: string, reply: string]

function describedOf([request, reply]: Exchange, first: number) {
  const messageOf = (text: string, id: number) => {
    const content = text.replace('#', String(id)).replace('%', String.fromCharCode(id % 256))
    return { from: 'a', to: 'b', sentNs: id, arrivesNs: id, bytes: content.length, content }
  }
  const pairs = Array.from({ length: 40 }, (_, at) => ({
    request: messageOf(request, first + at),
    reply: messageOf(reply, first + at),
  }))
  return replyTypesIn(pairs)(pairs[0])
}

const differ = (base: Exchange, candidate: Exchange): boolean =>
  isOtherReply(describedOf(base, 1).type, describedOf(candidate, 5000).type)

const JSON_PING = '{"seq":#,"type":"ping"}'
/** A request, its reply, a reply of another type, and a longer one of the same. */
const FORMATS = [
  ['ping #', 'ack #', 'error #', 'ack # alive since yesterday'],
  ['Q#', 'R#', 'E#', 'R# more'],
  [
    JSON_PING,
    '{"seq":#,"type":"ack"}',
    '{"error":"busy","seq":#}',
    '{"load":1,"seq":#,"type":"ack"}',
  ],
  [JSON_PING, '{"seq":#,"ok":true}', '{"seq":#,"ok":false}', '{"seq":#,"ok":true,"load":1}'],
  [
    '{"id":#,"method":"check"}',
    '{"id":#,"result":1}',
    '{"id":#,"error":1}',
    '{"id":#,"result":[1,2]}',
  ],
  ['{"id":#,"t":1}', '{"id":#,"t":2}', '{"id":#,"t":3}', '{"id":#,"t":2,"load":1}'],
  ['\x01\0%\0', '\x02\0%\0', '\x03\0%\0', '\x02\0%\0some text'],
  ['\0\x03\x01%\0', '\0\x05\x02%\0\0\0', '\0\x03\x07%\0', '\0\x07\x02%\0\0\0\0\0'],
] as const

for (const [request, ack, error, longer] of FORMATS)
  test(`another type is told from a longer or shorter reply: ${JSON.stringify(ack)}`, () => {
    const changes = [
      [ack, error],
      [ack, ack],
      [ack, longer],
      [longer, ack],
    ] as const
    assert.deepEqual(
      changes.map(([before, after]) => differ([request, before], [request, after])),
      [true, false, false, false],
    )
  })

test('a new format of both messages is no other type of reply', () => {
  const formats: Exchange[] = [
    ['ping #', 'ack #'],
    [JSON_PING, '{"seq":#,"type":"pong"}'],
    ['\x01\0%\0', '\x02\0%\0'],
    ['\x05%\0\0', '\x06%\0\0'],
  ]
  for (const base of formats) for (const candidate of formats) assert.ok(!differ(base, candidate))
})

test('a description holds no payload', () => {
  assert.doesNotMatch(
    JSON.stringify(describedOf(['ping # hunter', 'swordfish #'], 1)),
    /hunter|sword/,
  )
})
