/** Tests how the telemetry thread handles a failure of the protocol thread. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AgentEvent } from '../../../agent/contract.ts'
import { TelemetryThread } from '../../../agent/process/telemetry-thread.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'

test('a crash of the protocol thread is reported, and the exit code is 1', async () => {
  const events: AgentEvent[] = []
  const telemetryThread = new TelemetryThread(
    {
      agents: [{ host: '127.0.0.1', port: 0, advertise: undefined }],
      seeds: [],
      cluster: 'test',
      secret: undefined,
      config: PRESETS.default,
      // The command line rejects metadata of this size, so the protocol treats it as a bug.
      metadata: 'x'.repeat(513),
      seed: 1,
      transport: 'dgram',
      isRealtime: false,
      isCold: true,
      reportMs: 1000,
      isTelemetryOn: false,
      isOneThread: false,
    },
    { environment: {}, processId: 1, write: (line) => events.push(JSON.parse(line)) },
  )
  assert.equal(await telemetryThread.finished, 1)
  const last = events.at(-1)
  assert.ok(last?.event === 'error')
  assert.equal(last.code, 'protocol-thread-crashed')
  assert.ok(last.fatal)
  assert.match(last.message, /metadata is 513 bytes/)
})
