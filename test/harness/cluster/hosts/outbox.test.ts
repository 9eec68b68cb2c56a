import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { test } from 'node:test'
import { Outbox } from '../../../../harness/cluster/hosts/outbox.ts'

test('a stalled connection drops member lines and reports their number, but never drops replies', async () => {
  const stream = new PassThrough()
  const outbox = new Outbox(stream, 20_000)
  for (let line = 0; line < 1000; line++) outbox.line(7, 'x'.repeat(100), line)
  outbox.send({ call: 1, value: 'here' })
  const first = `${await read(stream)}`.trim().split('\n')
  assert.equal(first.at(-1), '{"call":1,"value":"here"}')
  const told = first.length - 1
  assert.ok(told < 1000, `${told} lines were held back`)
  outbox.line(7, 'now there is room', 1000)
  const [said, last] = `${await read(stream)}`.trim().split('\n')
  assert.deepEqual(JSON.parse(said ?? ''), { process: 7, leftOut: 1000 - told })
  assert.deepEqual(JSON.parse(last ?? ''), { process: 7, line: 'now there is room', atNs: 1000 })
})

async function read(stream: PassThrough): Promise<string> {
  let text = ''
  while (stream.readableLength > 0 || stream.writableLength > 0) {
    text += stream.read() ?? ''
    await new Promise(setImmediate)
  }
  return text
}
