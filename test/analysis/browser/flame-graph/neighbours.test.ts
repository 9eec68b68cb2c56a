import assert from 'node:assert/strict'
import { test } from 'node:test'
import { arrange } from '../../../../analysis/browser/flame-graph/arrangement.ts'
import { type Direction, neighbourOf } from '../../../../analysis/browser/flame-graph/neighbours.ts'
import { nameAt } from '../../../../analysis/browser/flame-graph/node-text.ts'
import { graphView } from '../../../support/graph-view.ts'

test('the arrow keys move to the caller, the heaviest callee and siblings', () => {
  const view = graphView({ 'main;a;b': 3, 'main;a;c': 2, 'main;a;d': 1, 'main;e': 1 })
  const arrangement = arrange(view, { thread: 0, showsWaiting: false, widths: 'after' })
  const walk = (...directions: Direction[]) => {
    const end = directions.reduce((node, way) => neighbourOf(arrangement, node, way), 0)
    return end < 0 ? 'nowhere' : nameAt(arrangement, end)
  }
  assert.equal(walk('called'), 'a')
  assert.equal(walk('called', 'called'), 'b')
  assert.equal(walk('called', 'called', 'right'), 'c')
  assert.equal(walk('called', 'called', 'right', 'right', 'caller'), 'a')
  assert.equal(walk('called', 'right', 'left'), 'a')
  assert.equal(walk('called', 'right', 'called'), 'nowhere')
  assert.equal(walk('called', 'left'), 'nowhere')
  assert.equal(walk('caller'), 'nowhere')
})
