import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { measureOverhead, type OverheadOptions } from '../../../harness/overhead/overhead.ts'
import { mockContext, SHORT_OF_CPU, withRtt } from '../../support/mock-executor.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

function options(some: Partial<OverheadOptions> = {}): OverheadOptions {
  return {
    arms: ['spans-off', 'spans-on'],
    rounds: 1,
    nodes: 2,
    durationMs: 600,
    warmupMs: 0,
    preset: 'default',
    protocol: configFrom('default', { probeIntervalMs: 50, leaveMs: 100 }),
    transport: 'auto',
    seed: 3,
    keepDir: undefined,
    ...some,
  }
}

const silent = { signal: new AbortController().signal, observer: mockContext().observer }

describe('measuring overhead', () => {
  test('runs every arm in every round, with the options of that arm', async () => {
    const context = mockContext(() => withRtt(100e-6))
    const arms = ['spans-off', 'spans-on', 'context-on-wire']
    const measured = await measureOverhead(options({ arms, rounds: 2 }), context)
    assert.equal(measured.outcome, 'complete')
    assert.deepEqual(
      measured.arms.map(({ name, runs }) => [name, runs.map(({ round }) => round)]),
      arms.map((name) => [name, [1, 2]]),
    )
    assert.ok(measured.warnings.some(({ code }) => code === 'few-rounds'))
    assert.equal(context.measured().length, 6)
    for (const { name, spans, protocol, tool, bareRtt } of context.measured()) {
      assert.deepEqual(
        [spans, protocol.contextOnWire, tool, bareRtt],
        [!name.endsWith('spans-off'), name.endsWith('context-on-wire'), undefined, false],
      )
    }
  })

  test('counts invalid runs, and leaves out an arm that never has a valid one', async () => {
    const context = mockContext(({ name }) => (name.includes('spans-on') ? SHORT_OF_CPU : {}))
    const { arms, invalidRuns, warnings } = await measureOverhead(
      options({ arms: ['spans-on'], rounds: 5 }),
      context,
    )
    assert.deepEqual(
      arms.map(({ runs }) => runs.length),
      [5, 0],
    )
    assert.deepEqual(invalidRuns, { cpuShortage: 6, notConverged: 0 })
    assert.ok(warnings.some(({ code }) => code === 'short-of-cpu'))
  })

  test('has no result if it is interrupted before any run has finished', async () => {
    const controller = new AbortController()
    controller.abort()
    await assert.rejects(
      measureOverhead(options(), { ...silent, signal: controller.signal }),
      (error) => error instanceof UserError && error.exitCode === 130,
    )
  })

  test('does not mix its runs with those of an earlier measurement', async () => {
    await using folder = await temporaryFolder()
    const first = options({ keepDir: folder.path })
    await measureOverhead(first, mockContext())
    await assert.rejects(
      measureOverhead({ ...first, rounds: 9 }, silent),
      /run overhead-3-1-.* already exists/,
    )
  })

  test('needs something to compare', async () => {
    await assert.rejects(
      measureOverhead(options({ arms: ['spans-off'] }), silent),
      (error) => error instanceof UserError && /nothing to compare/.test(error.message),
    )
  })
})
