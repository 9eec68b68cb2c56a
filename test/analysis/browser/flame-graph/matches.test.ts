import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { arrange } from '../../../../analysis/browser/flame-graph/arrangement.ts'
import {
  findMatches,
  isPattern,
  type Search,
} from '../../../../analysis/browser/flame-graph/matches.ts'
import { nameAt } from '../../../../analysis/browser/flame-graph/node-text.ts'
import { graphView } from '../../../support/graph-view.ts'

describe('a search', () => {
  const view = graphView({
    'main;run;send@agent/transport/linux/send-batch.ts': 30,
    'main;run;handle@agent/protocol/swim.ts;send@agent/transport/linux/send-batch.ts': 50,
    'main;run;handle@agent/protocol/swim.ts': 20,
  })
  const arrangement = arrange(view, { thread: 0, showsWaiting: false, widths: 'after' })
  const found = (search: Partial<Search>) => {
    const matches = findMatches(arrangement, { text: '', layer: undefined, ...search })
    return matches && [matches.summary, ...matches.nodes.map((node) => nameAt(arrangement, node))]
  }

  test('finds names and files in any case, the heaviest first, and counts no time twice', () => {
    assert.deepEqual(found({ text: ' SEND ' }), [
      '80 % in 1 function, including callees',
      'send',
      'send',
    ])
    assert.deepEqual(found({ text: 'agent/' }), [
      '100 % in 2 functions, including callees',
      'handle',
      'send',
      'send',
    ])
  })

  test('finds layers, and both at once', () => {
    assert.equal(found({ layer: 'protocol' })?.[0], '70 % in 1 function, including callees')
    assert.deepEqual(found({ text: 'send', layer: 'protocol' }), ['nothing matches'])
  })

  test('is a regular expression only if it has special characters and occurs in no frame', () => {
    const { frames } = graphView({ 'main;(*List).probe;[unknown];encode': 1 })
    const texts = ['encode|decode', '^en', '(', 'missing', '(*List).probe', '[unknown]', '']
    assert.deepEqual(
      texts.filter((text) => isPattern(frames, text)),
      ['encode|decode', '^en'],
    )
  })

  test('returns undefined when it is empty', () => {
    assert.equal(found({ text: ' ' }), undefined)
  })
})
