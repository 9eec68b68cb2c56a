/** The parts of `flamegraph --memory` that need no member. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { foldedStacks, parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { parseJvmAllocations } from '../../../../analysis/profiles/readers/jvm-stacks.ts'
import type { Target } from '../../../../harness/capture/target/target.ts'
import { watchReadings } from '../../../../harness/profiles/memory/memory-profiler.ts'
import { withBuiltInsCharged } from '../../../../harness/profiles/memory/node-heap.ts'
import {
  checkedAgainstTotal,
  mayRepeat,
} from '../../../../harness/profiles/memory/profile-memory.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'

function readings(isAlive: boolean) {
  const target = { isAlive: () => isAlive } as Target
  return watchReadings(target, async (isLast) => ({
    profiles: (['heap', 'allocations'] as const).map((kind) =>
      parseFolded(`;f ${isLast ? 700 : 300}\n`, {
        title: '',
        kind,
        counts: 'bytes',
        hasThreads: true,
      }),
    ),
    raw: [],
    warnings: [],
    intervalBytes: 1,
    atMs: isLast ? 3500 : 1000,
  }))
}

test('live memory is that at the end, and allocations are those during the capture', async () => {
  const { profiles } = await (await readings(true)).stop()
  assert.deepEqual(profiles.map(foldedStacks), [';f 700\n', ';f 400\n'])
  assert.equal(profiles[1]?.durationS, 2.5)
})

test('the first reading does not stand in for a member that has exited', async () => {
  assert.deepEqual((await (await readings(false)).stop()).profiles, [])
})

test("a JVM's small live samples stand for an interval each, and large ones for themselves", () => {
  const stacks = (small: number, large: number) =>
    `M.small_[j];byte[] ${small}\nM.large_[j];long[] ${large}\n`
  const live = { samples: stacks(100, 2), intervalBytes: 32_768 }
  const { threads } = parseJvmAllocations({ bytes: stacks(1600, 8_000_000), live })
  assert.deepEqual(threads[0]?.tree.self, [0, 100 * (32_768 + 8), 8_000_000])
})

test("what V8's built-in functions allocate counts for their caller, but not what they call back", () => {
  const node = (functionName: string, url: string, selfSize: number, children = []) => ({
    id: 0,
    callFrame: { functionName, url },
    selfSize,
    children,
  })
  assert.deepEqual(
    withBuiltInsCharged(
      node('keep', 'a.js', 1, [node('map', '', 20, [node('each', 'a.js', 300)])]),
    ),
    node('keep', 'a.js', 21, [node('map', '', 0, [node('each', 'a.js', 300)])]),
  )
})

test('the flags of time profiles are refused', async () => {
  for (const flags of [['--off-cpu'], ['--backend', 'perf'], ['--frequency', '99']]) {
    const { code, stderr } = await cliInProcess(['flamegraph', '--memory', ...flags])
    assert.deepEqual([code, stderr.includes(flags[0] ?? '')], [2, true], stderr)
  }
})

test("memory in use is kept, loses its sizes or is left out, by the runtime's own total", () => {
  const options = { title: '', kind: 'heap', counts: 'bytes', hasThreads: false } as const
  const profiles = [parseFolded('leak 10000000', options)]
  const check = (bytes: number, unsampledBytes: number, mayCountGarbage = false) => {
    const heapTotal = { bytes, unsampledBytes }
    const seen = { profiles, raw: [], warnings: [], intervalBytes: 1, heapTotal, mayCountGarbage }
    const checked = checkedAgainstTotal(seen)
    return [
      ...checked.profiles.map(({ unit }) => unit),
      ...checked.warnings.map(({ code }) => code),
    ]
  }
  assert.deepEqual(check(11e6, 0), ['bytes'])
  assert.deepEqual(check(16e6, 6e6), ['bytes'])
  assert.deepEqual(check(8e6, 6e6), ['unknown', 'sizes-withheld'])
  assert.deepEqual(check(16e6, 0, true), ['sizes-withheld'])
})

test('a capture is repeated only if nothing went wrong in it', () => {
  assert.deepEqual([mayRepeat('complete', {}), mayRepeat('interrupted', {})], [true, false])
  for (const field of ['exits', 'crashes', 'violations'])
    assert.equal(mayRepeat('complete', { [field]: [{}] }), false, field)
})
