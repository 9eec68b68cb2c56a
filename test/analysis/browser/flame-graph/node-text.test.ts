import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { arrange } from '../../../../analysis/browser/flame-graph/arrangement.ts'
import { factsAt, labelFor, nameAt } from '../../../../analysis/browser/flame-graph/node-text.ts'
import type { GraphSheet } from '../../../../analysis/stacks/graph/graph-sheet.ts'
import { diffView, graphView } from '../../../support/graph-view.ts'

const textsOf = (view: GraphSheet, thread = 0) => {
  const arrangement = arrange(view, { thread, showsWaiting: true, widths: 'after' })
  return arrangement.layout.nodes.map((node) =>
    [nameAt(arrangement, node), ...factsAt(arrangement, node)].join(' | '),
  )
}

describe('a node is described', () => {
  test('with its source location, layer and time', () => {
    const view = graphView({
      'main;(anonymous)@agent/protocol/swim.ts': 10,
      'main;(anonymous)@agent/protocol/swim.ts;(idle)': 30,
    })
    assert.deepEqual(textsOf(view), [
      'main | total 40 samples, 100 % | self 0 samples, 0 %',
      '(anonymous) swim.ts | agent/protocol/swim.ts | Protocol | total 40 samples, 100 % | self 10 samples, 25 %',
      '(idle) | Waiting | total 30 samples, 75 % | self 30 samples, 75 %',
    ])
    assert.equal(textsOf(view, 1)[1], 'main | total 40 samples, 100 % | self 0 samples, 0 %')
  })

  test('without shares if the samples are too few', () => {
    assert.doesNotMatch(textsOf(graphView({ 'main;f': 4, 'main;g': 1 })).join(), /%/)
  })

  test('with its JIT tier, if known', () => {
    const view = graphView({ 'main;f': 4 })
    const frames = view.frames.map((frame) => ({
      ...frame,
      tiers: { interpreted: 1, turbofan: 3 },
    }))
    assert.match(textsOf({ ...view, frames })[1] ?? '', /tier: turbofan 75 %, interpreted 25 % /)
  })

  test('with both sides of a diff and the significance of the change', () => {
    const view = diffView({ 'main;f': 500, 'main;g': 500 }, { 'main;f': 900, 'main;g': 100 })
    assert.deepEqual(textsOf(view), [
      'main | before 100 %, after 100 % | unchanged',
      'f | Other code | before 50.0 %, after 90.0 % | +40.0 %, beyond sampling error',
      'g | Other code | before 50.0 %, after 10.0 % | −40.0 %, beyond sampling error',
    ])
  })
})

test('a narrow box drops qualifiers before it cuts the function name', () => {
  const go = 'github.com/hashicorp/memberlist.(*Memberlist).probeNode.func3'
  assert.deepEqual(
    [80, 45, 30, 15, 6].map((room) => labelFor(go, room)),
    [
      go,
      'memberlist.(*Memberlist).probeNode.func3',
      '(*Memberlist).probeNode.func3',
      'probeNode.func3',
      'probe…',
    ],
  )
  assert.equal(
    labelFor('<&mut R as foca::Runtime<T>>::send_to::{{closure}}', 30),
    'send_to::{{closure}}',
  )
  assert.equal(labelFor('(anonymous) probing.ts:12', 16), '(anonymous) pro…')
})
