import assert from 'node:assert/strict'
import { test } from 'node:test'
import { placementOf } from '../../../harness/subjects/command-placement.ts'

/** `third` is the fixed port of the third member on loopback. */
function placed(args: string) {
  const text = `./mine ${args}`
  const { ports, ...others } = placementOf(text, text.split(' '))
  return { ...others, ...(ports && { third: ports(2) }) }
}

const undecided = (all, likely) => ({ network: 'loopback', namedPorts: { all, likely } })

for (const [args, expected] of [
  ['{address} {seed}', {}],
  ['{host} {port} {seedHost} {seedPort}', {}],
  ['{port} {seedPort}', { network: 'loopback' }],
  ['{address} 127.0.0.1:7000', { third: 7002 }],
  ['--port {port} --join=localhost:7000,localhost:7001', undecided([7000], 7000)],
  ['udp://{address} udp://127.0.0.1:7000', { third: 7002 }],
  ['--bind 127.0.0.1:{port} -s 127.0.0.1:7000', undecided([7000], 7000)],
  ['{port} -m 127.0.0.1:8125 127.0.0.1:7000', undecided([7000, 8125], 7000)],
  ['{port} -m 127.0.0.1:8125', undecided([8125])],
  ['{port} --statsd 127.0.0.1:8125', undecided([8125])],
  ['{port} --otlp=http://127.0.0.1:4318', { network: 'loopback' }],
  ['{address} {seeds} 127.0.0.1:8125', {}],
  ['{address} --join 10.77.0.1:7946', { port: 7946 }],
  ['{host} {seedHost}', { port: 'unknown' }],
  ['{host} 10.77.0.1', { port: 'unknown' }],
  ['{index} -m 127.0.0.1:8125', { third: 9002 }],
  ['{index} --join 127.0.0.1:9001', { third: 9002 }],
  ['{index} {host} {seeds}', { third: 9002 }],
]) {
  test(`the members of ${args} are placed where they find each other`, () => {
    assert.deepEqual(placed(args), expected)
  })
}

test('a literal seed that no member can have is refused', () => {
  assert.throws(() => placed('{address} 192.0.2.7:7946'), { exitCode: 2, suggestion: /\{seed\}/ })
  assert.throws(() => placed('{host} 127.0.0.1'), { exitCode: 2, suggestion: /\{seedHost\}/ })
})
