import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fragmentOf, parseFragment } from '../../../../analysis/browser/flame-graph/link.ts'
import { graphView } from '../../../support/graph-view.ts'
import { HOSTILE } from '../../../support/hostile-record.ts'

const VIEWS = [graphView({ 'main;f': 1 }), { ...graphView({ 'a;f': 1, 'b;g': 2 }), first: 1 }]

test('a link restores everything that was chosen', () => {
  const linked = {
    view: VIEWS[1],
    choice: { thread: 0, showsWaiting: true, isInverted: true, widths: 'before' },
    search: { text: `a+b &zoom=1#%${HOSTILE}`, layer: 'protocol' },
    isFlame: true,
    zoom: 17,
  }
  const fragment = fragmentOf(linked, VIEWS)
  assert.match(fragment, /^[\w%&=+*.-]+$/)
  assert.deepEqual(parseFragment(fragment, VIEWS), linked)
})

test('an untouched graph has no fragment, and invalid values count as defaults', () => {
  const untouched = parseFragment('', VIEWS)
  assert.equal(fragmentOf(untouched, VIEWS), '')
  for (const value of ['-1', '1.5', 'NaN', '__proto__', 'length', '%', '']) {
    const fragment = ['view', 'thread', 'zoom', 'layer', 'widths'].map((key) => `${key}=${value}`)
    assert.deepEqual(parseFragment(fragment.join('&'), VIEWS), untouched)
  }
  assert.deepEqual(parseFragment('view=2&thread=2', VIEWS), untouched)
})
