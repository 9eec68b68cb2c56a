import assert from 'node:assert/strict'
import { test } from 'node:test'
import { arrange } from '../../../../analysis/browser/flame-graph/arrangement.ts'
import { parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { diffProfiles } from '../../../../analysis/stacks/diff-profiles.ts'
import { diffSheetOf } from '../../../../analysis/stacks/graph/graph-sheet.ts'

/** The weights before and after, of each box that the first thread shows. Stacks begin with their thread. */
function boxes(before: string, after: string, widths = 'after') {
  const read = (text: string) =>
    parseFolded(text, { title: '', kind: 'on-cpu', counts: 'samples', hasThreads: true })
  const { diff } = diffProfiles(read(before), read(after), { title: '', measure: 'work' })
  const { tree, frames, difference, layout } = arrange(diffSheetOf(diff), { thread: 0, widths })
  return Object.fromEntries(
    tree.frames.flatMap((frame, node) =>
      node > 0 && layout.totals[node] > 0
        ? [[frames[frame].name, [difference.before[node], difference.after[node]]]]
        : [],
    ),
  )
}

test('work that has other callers or another thread is compared with itself', () => {
  const after = 'm;inline;ack;send 40\nm;inline;ack 10\nm;inline;log 20'
  const expected = { inline: [80, 70], ack: [80, 50], send: [50, 40], log: [0, 20] }
  const before = 'm;pool;ack;send 50\nm;pool;ack;lock 30\nm;pool;park 20'
  assert.deepEqual(boxes(before, after), expected)
  assert.deepEqual(boxes(before.replaceAll('m;', 'worker;'), after), expected)
  assert.deepEqual(boxes(before, after, 'before').ack, [80, 50])
})

test('a caller that both sides have is compared with all the work that it has taken over', () => {
  const { main } = boxes('m;main;park 10\nm;worker;ack 90', 'm;main;park 10\nm;main;ack 60')
  assert.deepEqual(main, [100, 70])
})

test('new work stays new, although it calls a function that a rare stack had', () => {
  const before = 'm;ack 90\nm;rare;memcpy 10'
  assert.deepEqual(boxes(before, 'm;ack 90\nm;copy;memcpy 200').copy, [0, 200])
})
