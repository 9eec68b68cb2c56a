import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shortName } from '../../../../analysis/judgement/cost/describe-change.ts'

test('a short name keeps the type and the function', () => {
  const names = {
    'github.com/grafana/dskit/ring.(*Desc).RingCompare': 'ring.(*Desc).RingCompare',
    'slices.Sort[go.shape.[]uint32,go.shape.uint32]': 'slices.Sort[…]',
    '<foca::WrappedBuf<B> as postcard::Flavor>::try_extend': 'foca::WrappedBuf<B>::try_extend',
    'foca::Foca<T,C>::handle_data': 'foca::Foca<T,C>::handle_data',
  }
  assert.deepEqual(Object.keys(names).map(shortName), Object.values(names))
})
