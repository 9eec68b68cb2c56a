import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  arrange,
  type Choice,
  pathTo,
} from '../../../../analysis/browser/flame-graph/arrangement.ts'
import { diffView, graphView } from '../../../support/graph-view.ts'

const choice: Choice = { thread: 0, showsWaiting: false, widths: 'after' }

describe('the arrangement of a view', () => {
  const view = graphView({ 'main;run;f': 3, 'main;run;(idle)': 90, 'other;(idle)': 5 })

  test('omits waiting time unless it is requested', () => {
    assert.equal(arrange(view, choice).layout.totals[0], 3)
    assert.equal(arrange(view, { ...choice, showsWaiting: true }).layout.totals[0], 93)
  })

  test('shows waiting time if the thread only waited', () => {
    const { layout, isAllWaiting, hidesWaiting } = arrange(view, { ...choice, thread: 1 })
    assert.deepEqual([layout.totals[0], isAllWaiting, hidesWaiting], [5, true, false])
  })

  test('merges all threads for the index after the last thread', () => {
    const together = arrange(view, { ...choice, thread: 2, showsWaiting: true })
    assert.equal(together.threadLabel, 'all threads')
    assert.equal(together.layout.totals[0], 98)
    assert.deepEqual(
      together.frames.slice(-2).map(({ name }) => name),
      ['main', 'other'],
    )
  })

  test('takes its widths from the chosen side of a diff', () => {
    const diff = diffView({ 'main;f': 1, 'main;g': 3 }, { 'main;f': 2, 'main;g': 2 })
    const widthsOf = (widths: Choice['widths']) =>
      arrange(diff, { ...choice, widths }).self.slice(1)
    assert.deepEqual(widthsOf('before').toSorted(), [0.25, 0.75])
    assert.deepEqual(widthsOf('after'), [0.5, 0.5])
    assert.equal(arrange(diff, choice).difference?.changeMax, 0.25)
  })
})

test('a node is reached through its callers', () => {
  const arrangement = arrange(graphView({ 'main;a;b;c': 1, 'main;d': 1 }), choice)
  const last = arrangement.frames.findIndex(({ name }) => name === 'c')
  const path = pathTo(arrangement, arrangement.tree.frames.indexOf(last))
  const names = path.map((node) => arrangement.frames[arrangement.tree.frames[node] ?? -1]?.name)
  assert.deepEqual(names, [undefined, 'a', 'b', 'c'])
})
