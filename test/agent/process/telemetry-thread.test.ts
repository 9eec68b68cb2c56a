/** Tests how the telemetry thread handles the end of the protocol thread. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import type { AgentEvent } from '../../../agent/contract.ts'
import {
  ORPHANED_MS_MAX,
  type ProcessOptions,
  TelemetryThread,
} from '../../../agent/process/telemetry-thread.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { socketsIn } from '../../../harness/machine/socket-table.ts'
import { quietPorts } from '../../support/quiet-ports.ts'

function start(some: Partial<ProcessOptions>) {
  const events: AgentEvent[] = []
  const telemetryThread = new TelemetryThread(
    {
      agents: [{ host: '127.0.0.1', port: 0, advertise: undefined }],
      seeds: [],
      cluster: 'test',
      secret: undefined,
      config: PRESETS.default,
      metadata: undefined,
      seed: 1,
      transport: 'dgram',
      isRealtime: false,
      isCold: true,
      reportMs: 1000,
      isTelemetryOn: false,
      isOneThread: false,
      ...some,
    },
    { environment: {}, processId: 1, write: (line) => events.push(JSON.parse(line)) },
  )
  return { telemetryThread, events }
}

test('a crash of the protocol thread is reported, and the exit code is 1', async () => {
  // The command line rejects metadata of this size, so the protocol treats it as a bug.
  const { telemetryThread, events } = start({ metadata: 'x'.repeat(513) })
  assert.equal(await telemetryThread.finished, 1)
  const last = events.at(-1)
  assert.ok(last?.event === 'error')
  assert.equal(last.code, 'protocol-thread-crashed')
  assert.ok(last.fatal)
  assert.match(last.message, /metadata is 513 bytes/)
})

test('a protocol thread that has stopped is not blamed if the telemetry thread missed the deadline', {
  skip: process.platform !== 'linux' && 'open sockets are read from /proc',
}, async () => {
  const port = await quietPorts()
  const { telemetryThread, events } = start({
    agents: [{ host: '127.0.0.1', port, advertise: undefined }],
  })
  while (!events.some(({ event }) => event === 'ready')) await sleep(10)
  const isBound = () =>
    socketsIn(readFileSync('/proc/net/udp', 'utf8'), 'udp').some((one) => one.port === port)
  const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
  // From this phase of the event loop, timers come before messages.
  await nextTurn()
  telemetryThread.shutdown()
  do block(ORPHANED_MS_MAX / 2)
  while (isBound())
  assert.equal(await telemetryThread.finished, 0)
  assert.deepEqual(
    events.slice(-2).map(({ event }) => event),
    ['left', 'summary'],
  )
})
