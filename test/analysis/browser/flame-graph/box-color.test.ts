import assert from 'node:assert/strict'
import { test } from 'node:test'
import { arrange } from '../../../../analysis/browser/flame-graph/arrangement.ts'
import { boxColor, type Scheme } from '../../../../analysis/browser/flame-graph/box-color.ts'
import { GREW, NEUTRAL, SHRANK } from '../../../../analysis/stacks/graph/graph-colors.ts'
import type { GraphSheet } from '../../../../analysis/stacks/graph/graph-sheet.ts'
import { LAYERS } from '../../../../analysis/stacks/layers.ts'
import { diffView, graphView } from '../../../support/graph-view.ts'

const colorsOf = (view: GraphSheet, scheme: Scheme, thread = 0) => {
  const arrangement = arrange(view, { thread, showsWaiting: true, widths: 'after' })
  return arrangement.layout.nodes.map((node) => boxColor(arrangement, node, scheme))
}
const rgb = (color: string) =>
  `rgb(${[1, 3, 5].map((at) => Number.parseInt(color.slice(at, at + 2), 16)).join(',')})`

test('boxes have the colour of their layer, and the root and thread boxes are neutral', () => {
  const view = graphView({
    'main;f@agent/wire/codec.ts': 2,
    'main;(idle);f@agent/wire/codec.ts': 1,
  })
  const { wire, waiting } = LAYERS
  assert.deepEqual(colorsOf(view, 'dark'), [NEUTRAL.dark, wire.dark, waiting.dark, waiting.dark])
  assert.deepEqual(colorsOf(view, 'light', 1).slice(0, 3), [
    NEUTRAL.light,
    NEUTRAL.light,
    wire.light,
  ])
})

test('in a diff, the largest increase is red and an equal decrease is blue', () => {
  const view = diffView({ 'main;f': 100, 'main;g': 900 }, { 'main;f': 900, 'main;g': 100 })
  assert.deepEqual(colorsOf(view, 'light'), [NEUTRAL.light, rgb(GREW), rgb(SHRANK)])
  const unsure = diffView({ 'main;f': 1, 'main;g': 2 }, { 'main;f': 2, 'main;g': 1 })
  const [, pale] = colorsOf(unsure, 'light')
  assert.ok(pale !== rgb(GREW) && pale !== NEUTRAL.light)
})
