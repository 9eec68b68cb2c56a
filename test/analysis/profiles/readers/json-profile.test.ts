import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseJsonProfile } from '../../../../analysis/profiles/readers/json-profile.ts'

const node = (id, functionName, parent) => ({
  id,
  parent,
  callFrame: { functionName, url: 'a.js' },
})
const chunk = (ts, nodes, sample, deltaUs) => ({
  name: 'ProfileChunk',
  ts,
  args: { data: { cpuProfile: { nodes, samples: [sample] }, timeDeltas: [deltaUs] } },
})

test('the chunks of a trace are joined in the order of their times, not of the file', () => {
  const chunks = [
    chunk(
      1,
      [node(1, '(root)'), node(2, 'first', 1), node(3, 'second', 1), node(4, 'third', 1)],
      2,
      0,
    ),
    chunk(2, [], 3, 1000),
    chunk(3, [], 4, 3000),
  ]
  for (const traceEvents of [chunks, chunks.toReversed()]) {
    const [{ frames, threads }] = parseJsonProfile(JSON.stringify({ traceEvents }), {
      thread: '',
      title: '',
    })
    const { tree } = threads[0]
    const msOf = (name) =>
      Math.round(1000 * tree.self[tree.frames.findIndex((at) => frames[at]?.name === name)])
    // A sample lasts until the next one, and the last gets the mean interval.
    assert.deepEqual(['first', 'second', 'third'].map(msOf), [1, 3, 2])
  }
})
