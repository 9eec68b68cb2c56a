import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { AgentEvent } from '../../../../agent/contract.ts'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import {
  LaunchedProcess,
  type LaunchOptions,
} from '../../../../harness/cluster/processes/launched-process.ts'
import { PlainLogError } from '../../../../harness/cluster/processes/startup-advice.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { takePorts } from '../../../../harness/machine/ports.ts'
import { commandLine } from '../../../../harness/subjects/command-line.ts'
import { builtIn } from '../../../../harness/subjects/from-adapter.ts'
import { ownAgent } from '../../../../harness/subjects/own-agent.ts'
import { FFI_MISSING } from '../../../support/bare-echo.ts'
import { untunedAgents, useMocks } from '../../../support/mocks.ts'

useMocks(untunedAgents)

const ODD_AGENT = fileURLToPath(new URL('../../../support/odd-agent.ts', import.meta.url))
const PATIENCE_MS = 120_000
const NOBODY = { line() {}, event() {}, ended() {} }

async function options(mode?: string): Promise<LaunchOptions> {
  const [port] = await takePorts('127.0.0.1', 0, 1)
  return {
    number: 0,
    addresses: [`127.0.0.1:${port}`],
    join: [],
    clusterName: 'test',
    seed: 1,
    protocol: configFrom('default', { probeIntervalMs: 50, leaveMs: 0 }),
    spans: false,
    transport: 'auto',
    environment: {},
    program: ownAgent(mode && { file: process.execPath, args: [ODD_AGENT, mode] }),
  }
}

test('an agent becomes ready, obeys commands and shuts down cleanly', async () => {
  const events: AgentEvent[] = []
  const lines: string[] = []
  const asked = await options()
  const agent = await LaunchedProcess.start(asked, {
    line: (_, text) => void lines.push(text),
    event: (_, event) => events.push(event),
    ended: () => {},
  })
  assert.equal(agent.condition, 'starting')
  await agent.ready(PATIENCE_MS)
  assert.equal(agent.condition, 'running')
  agent.send({ command: 'report' })
  await agent.stop()
  assert.equal(agent.condition, 'stopped')
  assert.equal(agent.exit?.code, 0)
  assert.equal(agent.problemCount, 0)
  assert.equal(lines.length, events.length)
  const kinds = events.map(({ event }) => event)
  for (const kind of ['ready', 'joined', 'stats', 'summary'] as const) {
    assert.ok(kinds.includes(kind), kind)
  }
})

test('an exit before ready is an error with the exit code and the last output', async () => {
  const agent = await LaunchedProcess.start(await options('dies'), NOBODY)
  await assert.rejects(agent.ready(PATIENCE_MS), (error) => {
    assert.ok(error instanceof UserError)
    assert.match(error.message, /during startup \(exit code 3: the reason why\)/)
    return true
  })
  await agent.finished
  assert.equal(agent.condition, 'died')
})

test('the error of a process with several agents names the agent that failed', async () => {
  const alone = await options('stranded')
  const addresses = [...alone.addresses, '127.0.0.1:1']
  const told = Promise.withResolvers<void>()
  const agent = await LaunchedProcess.start(
    { ...alone, addresses },
    {
      ...NOBODY,
      event(_, { event }) {
        if (event === 'error') told.resolve()
      },
    },
  )
  await told.promise
  await agent.kill()
  assert.equal(agent.describeEnd(), 'signal SIGKILL: 127.0.0.1:1: nobody answered')
})

test('an agent that never becomes ready is an error at the deadline', async () => {
  const agent = await LaunchedProcess.start(await options('silent'), NOBODY)
  await assert.rejects(agent.ready(100), /was not ready within 0\.1 s/)
  await agent.kill()
  assert.equal(agent.condition, 'killed')
})

test('another implementation that prints nothing on stdout gets advice on the likely cause', async () => {
  for (const [mode, advice] of [
    ['silent', /flush/],
    ['whispers', /events to stderr/],
  ] as const) {
    const text = `${process.execPath} ${ODD_AGENT} ${mode} {address} {seeds}`
    const program = await commandLine(text).open('lan', () => {})
    const agent = await LaunchedProcess.start({ ...(await options()), program }, NOBODY)
    while (mode === 'whispers' && agent.stderrTail === '') await setImmediate()
    await assert.rejects(agent.ready(1), ({ suggestion }: UserError) =>
      advice.test(`${suggestion}`),
    )
    await agent.kill()
  }
})

test('lines that are not events are counted, and otherwise ignored', async () => {
  let lines = 0
  const events: AgentEvent[] = []
  const agent = await LaunchedProcess.start(await options('babbles'), {
    line() {
      lines += 1
    },
    event: (_, event) => events.push(event),
    ended: () => {},
  })
  await agent.ready(PATIENCE_MS)
  await agent.stop()
  assert.deepEqual(
    events.map(({ event }) => event),
    ['ready'],
  )
  assert.equal(agent.problemCount, 8)
  assert.equal(agent.problems.length, 5)
  assert.equal(lines, 9)
  assert.equal(agent.condition, 'stopped')
})

test('a process that ignores the shutdown command is killed', async () => {
  const agent = await LaunchedProcess.start(
    { ...(await options('deaf')), protocol: configFrom('default', { leaveMs: 0 }) },
    NOBODY,
  )
  await agent.ready(PATIENCE_MS)
  await agent.stop(200)
  assert.equal(agent.exit?.signal, 'SIGKILL')
  assert.equal(agent.condition, 'stopped')
})

for (const [transport, skip] of [
  ['dgram', false],
  ['ffi', FFI_MISSING],
] as const) {
  test(`an agent uses the ${transport} transport on request`, { skip }, async () => {
    const events: AgentEvent[] = []
    const agent = await LaunchedProcess.start(
      { ...(await options()), transport },
      { ...NOBODY, event: (_, event) => events.push(event) },
    )
    await agent.ready(PATIENCE_MS)
    await agent.stop()
    const ready = events.find(({ event }) => event === 'ready')
    assert.equal(ready?.event === 'ready' && ready.transport, transport)
  })
}

test("a slow start is blamed on plain logs only for a user's program", async () => {
  const script = String.raw`echo "{\"event\": \"starting\"}"; exec sleep 60`
  const command = () => ['sh', '-c', script]
  for (const [implementation, isBlamed] of [
    [commandLine(`sh -c '${script}' {address} {seeds}`), true],
    [builtIn({ name: 'slow', command, findVersion: async () => undefined }), false],
  ] as const) {
    const program = await implementation.open('lan', () => {})
    const logged = Promise.withResolvers<void>()
    const observer = { ...NOBODY, line: () => logged.resolve() }
    const member = await LaunchedProcess.start({ ...(await options()), program }, observer)
    await logged.promise
    const error = await member.ready(1).catch((error) => error)
    await member.kill()
    assert.ok(error instanceof UserError)
    assert.equal(error instanceof PlainLogError, isBlamed)
  }
})

test('a paused agent can be resumed, and still shuts down cleanly', async () => {
  const agent = await LaunchedProcess.start(await options(), NOBODY)
  await agent.ready(PATIENCE_MS)
  agent.pause()
  assert.equal(agent.condition, 'paused')
  agent.resume()
  assert.equal(agent.condition, 'running')
  agent.pause()
  await agent.stop()
  assert.equal(agent.exit?.code, 0)
})

test('the end of a process is reported after all of its output has been read', async () => {
  let afterEnd = 0
  let isOver = false
  const agent = await LaunchedProcess.start(await options(), {
    line() {},
    event() {
      if (isOver) afterEnd += 1
    },
    ended: () => {
      isOver = true
    },
  })
  await agent.ready(PATIENCE_MS)
  const killedAtNs = await agent.kill()
  assert.equal(isOver, true)
  assert.equal(afterEnd, 0)
  assert.ok(killedAtNs <= (agent.exit?.atNs ?? 0))
})

test('a stall of the harness does not use up the deadline', async () => {
  const agent = await LaunchedProcess.start(await options('silent'), NOBODY)
  const ready = agent.ready(750)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 800)
  const resumedAtMs = performance.now()
  await assert.rejects(ready, /was not ready/)
  assert.ok(performance.now() - resumedAtMs > 400)
  await agent.kill()
})
