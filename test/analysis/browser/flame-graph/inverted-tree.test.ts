import assert from 'node:assert/strict'
import { test } from 'node:test'
import { arrange } from '../../../../analysis/browser/flame-graph/arrangement.ts'
import { layerShares } from '../../../../analysis/browser/flame-graph/node-layers.ts'
import { labelFor, nameAt } from '../../../../analysis/browser/flame-graph/node-text.ts'
import { parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { sheetOf } from '../../../../analysis/stacks/graph/graph-sheet.ts'

const STACKS = `t-1;main.main;main.probe;runtime.mallocgc 30
t-1;main.main;main.gossip;runtime.mallocgc 20
t-1;main.main;main.gossip 10
t-1;(idle);runtime.mallocgc 500
`
const sheet = sheetOf(
  parseFolded(STACKS, { title: '', kind: 'wall', counts: 'samples', hasThreads: true }),
)
const inverted = (choice) =>
  arrange(sheet, { thread: 0, showsWaiting: false, widths: 'after', isInverted: true, ...choice })

function row(arrangement, depth) {
  const { nodes, depths, totals } = arrangement.layout
  return nodes
    .filter((_, box) => depths[box] === depth)
    .map((node) => `${nameAt(arrangement, node)} ${totals[node]}`)
}

test('an inverted graph starts with self time, and divides it among the callers', () => {
  assert.deepEqual(row(inverted({}), 1), ['runtime.mallocgc 50', 'main.gossip 10'])
  assert.deepEqual(row(inverted({}), 2), ['main.probe 30', 'main.gossip 20', 'main.main 10'])
})

test('idle time stays apart in an inverted graph', () => {
  assert.deepEqual(row(inverted({ showsWaiting: true }), 1), [
    '(idle) 500',
    'runtime.mallocgc 50',
    'main.gossip 10',
  ])
})

test('inverting keeps the shares of the layers, for one thread and for all', () => {
  for (const thread of [0, 1])
    assert.deepEqual(layerShares(inverted({ thread })), [
      { layer: 'own', share: 10 / 60 },
      { layer: 'stdlib', share: 50 / 60 },
    ])
})

test('a label has at least four letters of its name, by their measured width', () => {
  const widthOf = (text) => 5 * text.length
  assert.deepEqual(
    [50, 25, 24].map((width) => labelFor('runtime.scanobject', width, widthOf)),
    ['scanobject', 'scan…', ''],
  )
})
