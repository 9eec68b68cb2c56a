/** Overhead measurements with real agents and tracers. */
import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { parseRunRecord } from '../../analysis/records/run-record.ts'
import { clusterExecutor, type Executor } from '../../harness/measurements/experiment/executors.ts'
import { measureOverhead, type OverheadOptions } from '../../harness/overhead/overhead.ts'
import { mockContext } from '../support/mock-executor.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { PATIENT, withSamples } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { toolMissing } from '../support/tool-missing.ts'

useMocks(untunedHeap)

function options(some: Partial<OverheadOptions> = {}): OverheadOptions {
  return {
    arms: ['spans-off', 'spans-on'],
    rounds: 1,
    nodes: 2,
    durationMs: 600,
    warmupMs: 0,
    preset: 'default',
    protocol: { ...PATIENT, probeIntervalMs: 50, probeTimeoutMs: 40, leaveMs: 100 },
    transport: 'auto',
    seed: 3,
    keepDir: undefined,
    ...some,
  }
}

/** Real clusters, which run until their median RTT is known. No test reads their reports. */
function patientExecutor(): Executor {
  const executor = clusterExecutor()
  return {
    ...executor,
    run: (run, ...rest) => executor.run({ ...run, ...withSamples(10), report: false }, ...rest),
  }
}

const straceMissing = await toolMissing('strace')
const silent = { signal: new AbortController().signal, observer: mockContext().observer }

describe('measuring overhead', { concurrency: 2 }, () => {
  test('runs every arm in every round, and stores the runs in the given folder', async () => {
    await using folder = await temporaryFolder()
    const arms = ['spans-off', 'context-on-wire']
    const { observer, steps } = mockContext()
    const measured = await measureOverhead(options({ arms, rounds: 2, keepDir: folder.path }), {
      ...silent,
      observer,
      executor: patientExecutor(),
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
    // A busy machine may cause additional warnings.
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

  test('records which tool was attached', {
    skip: straceMissing,
  }, async () => {
    await using folder = await temporaryFolder()
    const arms = ['spans-off', 'strace']
    const { arms: measured } = await measureOverhead(options({ arms, keepDir: folder.path }), {
      ...silent,
      executor: patientExecutor(),
    })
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
})
