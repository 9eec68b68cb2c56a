import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  type FoldedOptions,
  foldedStacks,
  parseFolded,
  parseFoldedSides,
} from '../../../../analysis/profiles/readers/folded.ts'
import type { Profile } from '../../../../analysis/stacks/profile.ts'
import { arbitraryProfile, profileFrom } from '../../../support/arbitrary-profile.ts'

const OPTIONS: FoldedOptions = { title: 'x', kind: 'on-cpu', counts: 'samples', hasThreads: true }

function readBack(profile: Profile): Profile {
  const counts = profile.kind === 'off-cpu' ? 'microseconds' : 'samples'
  return parseFolded(foldedStacks(profile), { ...OPTIONS, kind: profile.kind, counts })
}

describe('folded stacks', () => {
  test('contain the thread, functions, files and sample count', () => {
    const profile = profileFrom({ 'protocol;#run;handle@agent/protocol/swim.ts': 4, 'main;gc': 1 })
    assert.equal(
      foldedStacks(profile),
      'protocol;#run;handle (agent/protocol/swim.ts) 4\nmain;gc 1\n',
    )
  })

  test('are read back unchanged for any names', async () => {
    await fc.assert(
      fc.property(arbitraryProfile(), (profile) => {
        const back = readBack(profile)
        assert.deepEqual(back.problems, [])
        assert.deepEqual(stacksOf(back), stacksOf(profile))
        assert.equal(foldedStacks(back), foldedStacks(profile))
      }),
    )
  })

  test('with two fractional weights keep both as they are', () => {
    const sides = parseFoldedSides('main;f 0.5 2\n', { ...OPTIONS, hasThreads: false })
    assert.deepEqual(
      [sides.before, sides.after].map((side) => side?.threads[0]?.tree.self.at(-1)),
      [0.5, 2],
    )
  })

  test('are not differential if only a number tells their functions apart', () => {
    const text = 'main;worker 1 10\nmain;worker 2 20\nmain;worker 3 30\n'
    const { before, after } = parseFoldedSides(text, { ...OPTIONS, hasThreads: false })
    assert.deepEqual([before, after.frames.at(-1)?.name], [undefined, 'worker 3'])
  })

  test('count microseconds for off-CPU time', () => {
    const profile = profileFrom({ 'main;wait': 5 }, { kind: 'off-cpu' })
    assert.equal(foldedStacks(profile), 'main;wait 5000\n')
    assert.equal(readBack(profile).threads[0]?.tree.self[1], 0.005)
  })

  test('are weighted in seconds if the sampling frequency is known', () => {
    const { unit, threads } = parseFolded('main;f 50\n', { ...OPTIONS, frequencyHz: 100 })
    assert.equal(unit, 'seconds')
    assert.deepEqual(threads[0]?.tree.self, [0, 0.5])
  })

  test('from other tools are parsed', () => {
    const text = [
      'node-4711;LazyCompile:*handle /srv/agent/protocol/swim.ts:20;entry_[k] 3',
      'node-4711;*handle file:///srv/agent/protocol/swim.ts:20:1;std::map<int>::at_[i] 2',
      'node-4711;~(anonymous) node:fs:1 1',
    ].join('\n')
    const { frames, threads } = parseFolded(text, OPTIONS)
    assert.deepEqual(
      frames.map(({ name, file, line, layer }) => [name, file, line, layer]),
      [
        ['handle', 'agent/protocol/swim.ts', 20, 'protocol'],
        ['entry', '[kernel]', 0, 'kernel'],
        ['std::map<int>::at', '', 0, 'stdlib'],
        ['(anonymous)', 'node:fs', 1, 'node'],
      ],
    )
    assert.deepEqual(frames[0]?.tiers, { turbofan: 5 })
    assert.deepEqual([threads[0]?.name, threads[0]?.tid, threads.length], ['node', 4711, 1])
  })

  test('without thread names belong to one thread', () => {
    const { threads } = parseFolded('a;b 1\nc;d 2', { ...OPTIONS, hasThreads: false })
    assert.deepEqual(
      threads.map(({ tree }) => tree.parents),
      [[-1, 0, 1, 0, 3]],
    )
  })

  test('have their invalid lines counted instead of being rejected', async () => {
    const { problems, threads } = parseFolded('nonsense\n\na;b x\na;b 1\n', OPTIONS)
    assert.deepEqual(problems, [
      { what: 'lines skipped: not a stack followed by a number', count: 2 },
    ])
    assert.equal(threads.length, 1)
    await fc.assert(
      fc.property(fc.string({ unit: 'binary-ascii' }), (text) => void parseFolded(text, OPTIONS)),
    )
  })
})

/** Every stack with its count, unordered. Layers and waiting are omitted, as they follow from name, file and kind. */
function stacksOf({ threads, frames, kind }: Profile): string[] {
  return threads
    .flatMap(({ name, tid, tree }) =>
      tree.frames.flatMap((_, node) => {
        const count =
          kind === 'off-cpu' ? Math.round((tree.self[node] ?? 0) * 1e6) : tree.samples[node]
        if (count === 0) return []
        const stack: unknown[] = []
        for (let at = node; at > 0; at = tree.parents[at] ?? 0) {
          const frame = frames[tree.frames[at] ?? -1]
          stack.unshift([frame?.name, frame?.file, frame?.line, frame?.layer, frame?.isWaiting])
        }
        return JSON.stringify([name, tid, stack, count])
      }),
    )
    .sort()
}

test('Austin has one function for all its lines, and its process and thread are none', () => {
  const { kind, frames } = parseFolded(
    `# austin: 3.7.0
# mode: wall

P7;T0:7;/app/m.py:<module>:11;/app/m.py:Member.merge:5 2000
P7;T0:7;/app/m.py:<module>:11;/app/m.py:Member.merge:6 2100
P7;T0:7;<frozen site>:main:79 1900`,
    { title: '', kind: 'on-cpu', counts: 'unstated', hasThreads: false },
  )
  assert.equal(kind, 'wall')
  assert.deepEqual(
    frames.map(({ name, file, layer }) => [name, file, layer]),
    [
      ['<module>', '/app/m.py', 'own'],
      ['Member.merge', '/app/m.py', 'own'],
      ['main', '<frozen site>', 'stdlib'],
    ],
  )
})
