import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { configFrom } from '../../../agent/index.ts'
import { parseRunRecord } from '../../../analysis/index.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { measureOverhead, type OverheadOptions } from '../../../harness/measurements/overhead.ts'
import { mockContext, SHORT_OF_CPU } from '../../support/mock-executor.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { toolMissing } from '../../support/tool-missing.ts'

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

const straceMissing = await toolMissing('strace')
const silent = { signal: new AbortController().signal, observer: mockContext().observer }

describe('measuring overhead', () => {
  test('runs every arm in every round, and keeps the runs where it was told to', async () => {
    await using folder = await temporaryFolder()
    const arms = ['spans-off', 'context-on-wire']
    const { observer, steps } = mockContext()
    const measured = await measureOverhead(options({ arms, rounds: 2, keepDir: folder.path }), {
      ...silent,
      observer,
    })
    assert.equal(measured.outcome, 'complete')
    assert.deepEqual(
      measured.arms.map(({ name, runs }) => [name, runs.map(({ round }) => round)]),
      arms.map((name) => [name, [1, 2]]),
    )
    for (const { typical, comparisons } of measured.arms) {
      assert.ok((typical.rttP50S ?? 0) > 0 && (typical.cpuCores ?? 0) > 0)
      for (const { rttP50S } of comparisons) assert.equal(rttP50S.rounds, 2)
    }
    const codes = measured.warnings.map(({ code }) => code)
    // A busy machine may add one of its own.
    for (const code of ['few-rounds', 'no-p99']) assert.ok(codes.includes(code), codes.join())
    assert.equal(steps.length, 4)

    const results = join(folder.path, 'results')
    const kept = await readdir(results)
    assert.equal(kept.length, 4)
    for (const name of kept) {
      const parsed = parseRunRecord(await readFile(join(results, name, 'record.json'), 'utf8'))
      assert.ok(parsed.ok)
      const { spans, contextOnWire, tool } = parsed.record.measuredUnder
      assert.equal(spans, !name.endsWith('spans-off'))
      assert.equal(contextOnWire, name.endsWith('context-on-wire'))
      assert.equal(tool, 'none')
      assert.equal(parsed.record.bareRtt, null)
    }
  })

  test('says in the record which tool was watching', {
    skip: straceMissing,
  }, async () => {
    await using folder = await temporaryFolder()
    const arms = ['spans-off', 'strace']
    const { arms: measured } = await measureOverhead(
      options({ arms, keepDir: folder.path }),
      silent,
    )
    assert.deepEqual(
      measured.map(({ name, comparisons }) => [name, comparisons.map((one) => one.baseline)]),
      [
        ['spans-off', []],
        ['strace', ['spans-off']],
      ],
    )
    const id = 'overhead-3-1-strace'
    const parsed = parseRunRecord(
      await readFile(join(folder.path, 'results', id, 'record.json'), 'utf8'),
    )
    assert.equal(parsed.ok && parsed.record.measuredUnder.tool, 'strace')
    assert.ok((await readdir(join(folder.path, 'traces', id))).includes('strace.txt'))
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

  test('interrupted before any run was finished has nothing to tell', async () => {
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
