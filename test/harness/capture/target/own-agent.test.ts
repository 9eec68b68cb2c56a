import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { type StartAgent, startOwnAgent } from '../../../../harness/capture/target/own-agent.ts'
import { takePorts } from '../../../../harness/machine/ports.ts'
import { descendantsOf, readProcess } from '../../../../harness/machine/process-info.ts'
import { untunedAgents, useMocks } from '../../../support/mocks.ts'

useMocks(untunedAgents)

/** A wrapper that starts its arguments as a child process, as profilers do, and waits for it to exit. */
const WRAPPER = `
  const [node, ...args] = process.argv.slice(1)
  const options = { stdio: process.env.WRAPPED_STDIN === 'ignore' ? ['ignore', 1, 2] : 'inherit' }
  require('node:child_process').spawn(node, args, options).on('exit', (code) => process.exit(code ?? 1))
`
const { signal } = new AbortController()
/** A process that was killed is gone once it gets a turn on a CPU. */
const PATIENCE_MS = 20_000

async function freeAddress(): Promise<string> {
  return `127.0.0.1:${(await takePorts('127.0.0.1', 0, 1))[0]}`
}

function wrapped(more: Partial<StartAgent> = {}): StartAgent {
  return { join: [], nodeOptions: ['-e', WRAPPER, process.execPath], signal, ...more }
}

describe('an agent of ours', () => {
  test('takes extra options, and reports on request', async () => {
    const options = { join: [], agentOptions: ['--metadata', 'seen'], signal }
    await using agent = await startOwnAgent(await freeAddress(), options)
    const stats = await agent.report()
    assert.equal(stats?.event, 'stats')
    assert.equal(agent.process.condition, 'running')
  })

  test('under a profiler shuts down cleanly with it', async () => {
    const agent = await startOwnAgent(await freeAddress(), wrapped())
    const [child] = descendantsOf(agent.process.pid)
    assert.ok(child)
    await agent.stop()
    assert.equal(agent.process.exit?.code, 0)
    assert.equal(readProcess(child.pid), undefined)
  })

  test('under a profiler that does not forward stdin is killed', async () => {
    const start = wrapped({
      environment: { WRAPPED_STDIN: 'ignore' },
      agentOptions: ['--ignore-stdin'],
    })
    const agent = await startOwnAgent(await freeAddress(), start)
    const [child] = descendantsOf(agent.process.pid)
    assert.ok(child)
    await agent.stop(0)
    const isLeft = () => {
      const left = readProcess(child.pid)
      return left?.startTicks === child.startTicks && !left.isZombie
    }
    const deadlineMs = performance.now() + PATIENCE_MS
    while (isLeft() && performance.now() < deadlineMs) await sleep(5)
    assert.equal(isLeft(), false)
  })

  test('does not answer when it is gone', async () => {
    const agent = await startOwnAgent(await freeAddress(), { join: [], signal })
    await agent.stop()
    assert.equal(await agent.report(), undefined)
  })
})
