/** Sends invalid datagrams to every port of a test cluster throughout a run. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readdir } from 'node:fs/promises'
import { connect } from 'node:net'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import * as fc from 'fast-check'
import { configFrom } from '../../agent/protocol/presets.ts'
import { clusterKeys } from '../../agent/wire/cluster-keys.ts'
import { encodeMessage } from '../../agent/wire/codec.ts'
import { registerScenario } from '../../harness/run/scenarios/find-scenario.ts'
import { readRunData } from '../../harness/store/read-run.ts'
import { message } from '../support/arbitrary-messages.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { quietPorts } from '../support/quiet-ports.ts'
import { runShort, shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedHeap)

const SEED = 7
const STRANGER = '127.0.0.1:1'
const NODES = 3
const DATAGRAMS_PER_BURST = 20
const BURST_EVERY_MS = 10
const MEASURED_DATAGRAMS_MIN = 3000

/** Corrupted messages, and well-formed ones from a sender that knows the cluster's name but not its key. */
async function junk(clusterName: string): Promise<Uint8Array[]> {
  const key = clusterKeys(clusterName).datagrams
  const encoded = message.map((value) => {
    const buffer = new Uint8Array(65_536)
    return buffer.slice(0, encodeMessage(value, key, buffer, STRANGER))
  })
  const damaged = fc.oneof(
    encoded,
    fc.uint8Array({ maxLength: 1500 }),
    fc.tuple(encoded, fc.nat()).map(([bytes, cut]) => bytes.subarray(0, cut % bytes.length)),
    fc.tuple(encoded, fc.nat(), fc.integer({ min: 1, max: 255 })).map(([bytes, at, flip]) => {
      const mutated = bytes.slice()
      mutated[at % bytes.length] = (mutated[at % bytes.length] as number) ^ flip
      return mutated
    }),
    fc.tuple(encoded, fc.uint8Array({ minLength: 1, maxLength: 40 })).map(([bytes, more]) => {
      return Uint8Array.from([...bytes, ...more])
    }),
  )
  return (await fc.sample(damaged, { seed: SEED, numRuns: 2000 })).filter(
    (bytes) => bytes.length <= 1500,
  )
}

/** Sends and counts datagrams until it is aborted. */
async function attack(
  ports: readonly number[],
  name: string,
  signal: AbortSignal,
  count: { sent: number },
): Promise<void> {
  const socket = createSocket('udp4')
  socket.bind(0, '127.0.0.1')
  await once(socket, 'listening')
  const ammunition = await junk(name)
  let sent = 0
  while (!signal.aborted) {
    for (let shot = 0; shot < DATAGRAMS_PER_BURST; shot++) {
      const bytes = ammunition[sent % ammunition.length] ?? new Uint8Array()
      socket.send(bytes, ports[sent % ports.length] ?? 0, '127.0.0.1')
      sent += 1
    }
    count.sent = sent
    const stream = connect(ports[sent % ports.length] ?? 0, '127.0.0.1')
    stream.on('error', () => {}).on('data', () => {})
    stream.end(ammunition[(sent * 31) % ammunition.length] ?? '')
    setTimeout(() => stream.destroy(), 500)
    await sleep(BURST_EVERY_MS)
  }
  await new Promise<void>((resolve) => socket.close(resolve))
}

test('invalid datagrams on every port throughout a run affect only the malformed-message counts', async () => {
  await using base = await temporaryFolder()
  const basePort = await quietPorts(NODES)
  const ports = Array.from({ length: NODES }, (_, index) => basePort + index)
  const count = { sent: 0 }
  using scenario = registerScenario({
    summary: 'Lasts until enough junk has been sent.',
    async run({ wait }) {
      const enough = count.sent + MEASURED_DATAGRAMS_MIN
      while (count.sent < enough) await wait(100)
    },
  })
  const options = shortRun(base.path, {
    nodes: NODES,
    basePort,
    scenario: scenario.key,
    durationMs: 3000,
    // No stall of a busy machine gets a member declared dead. A forged death would take effect at once.
    protocol: configFrom('default', { probeIntervalMs: 150, suspicionMs: 60_000, leaveMs: 200 }),
  })
  const controller = new AbortController()
  const running = runShort(options)
  const [name = ''] = await firstNames(options.tracesDir)
  const attacking = attack(ports, name, controller.signal, count)
  const record = await running
  controller.abort()
  await attacking

  assert.equal(record.outcome, 'complete')
  assert.equal(record.id, name)
  assert.deepEqual(
    record.perAgent.map(({ outcome, exit }) => [outcome, exit?.code]),
    Array(NODES).fill(['stopped', 0]),
  )
  assert.equal(record.falsePositives.deaths, 0)
  const { views } = await readRunData(`${options.resultsDir}/${record.id}`)
  assert.deepEqual(
    views.filter(({ atS, status }) => atS >= 0 && status !== 'alive' && status !== 'suspect'),
    [],
  )
  assert.deepEqual(
    [...new Set(views.map(({ member }) => member))].sort(),
    record.perAgent.map(({ agent }) => agent).sort(),
  )

  for (const { agent, messages } of record.perAgent) {
    const malformed = Object.values(messages?.malformed ?? {}).reduce(
      (sum, count) => sum + count,
      0,
    )
    assert.ok(malformed > 100, `${agent} counted ${malformed} of ${count.sent}`)
    // Junk must not stop an agent from probing or answering.
    assert.ok((messages?.received['ack']?.count ?? 0) > 0, `${agent} got no ack`)
  }
  assert.ok(
    Object.keys(record.messages.malformed).length >= 3,
    JSON.stringify(record.messages.malformed),
  )
  assert.ok(record.warnings.some(({ code }) => code === 'malformed-datagrams'))
})

async function firstNames(folder: string): Promise<string[]> {
  for (;;) {
    const names = await readdir(folder).catch(() => [])
    if (names.length > 0) return names
    await sleep(10)
  }
}
