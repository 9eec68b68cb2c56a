import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { plainAttributes, spansOf } from '../../../../harness/cluster/telemetry/otlp.ts'

const KIND = fc.constantFrom('stringValue', 'intValue', 'doubleValue', 'boolValue', 'bytesValue')
const span = {
  traceId: '0af7651916cd43dd8448eb211c80319c',
  spanId: 'b7ad6b7169203331',
  name: 'x',
  startTimeUnixNano: '1',
  endTimeUnixNano: '2',
}

function requestOf(...spans: unknown[]): object {
  return { resourceSpans: [{ scopeSpans: [{ spans }] }] }
}

test('spans are found in every resource and scope', () => {
  const request = {
    resourceSpans: [
      { scopeSpans: [{ spans: [span, span] }, {}] },
      { scopeSpans: [{ spans: [{ ...span, name: 'y' }] }] },
      {},
    ],
  }
  assert.deepEqual(
    spansOf(request)?.map(({ name }) => name),
    ['x', 'x', 'y'],
  )
})

test('a value that is not a trace request has no spans', () => {
  for (const request of [
    {},
    { resourceSpans: {} },
    { resourceSpans: [null] },
    { resourceSpans: [{ scopeSpans: 'x' }] },
    { resourceSpans: [{ scopeSpans: [{ spans: [{ name: 1 }] }] }] },
    { resourceSpans: [{ scopeSpans: [{ spans: [null] }] }] },
  ]) {
    assert.equal(spansOf(request), undefined, JSON.stringify(request))
  }
})

describe('a span is accepted', () => {
  const right: Record<string, object> = {
    'with times as numbers': { startTimeUnixNano: 1.7e18, endTimeUnixNano: 0 },
    'with nothing where there may be nothing': { parentSpanId: null, attributes: null },
    'with an empty parent': { parentSpanId: '' },
    'with attributes that are not read': { attributes: [{ key: 'a', value: { arrayValue: {} } }] },
  }
  for (const [what, some] of Object.entries(right)) {
    test(what, () => assert.equal(spansOf(requestOf({ ...span, ...some }))?.length, 1))
  }
})

describe('a span is refused', () => {
  const value = (one: unknown) => ({ attributes: [{ key: 'a', value: one }] })
  const wrong: Record<string, object> = {
    'with a time between two nanoseconds': { endTimeUnixNano: 1.5 },
    'with a time that no clock shows': { endTimeUnixNano: '9'.repeat(400) },
    'with a time before all times': { startTimeUnixNano: '-1' },
    'with a number for a parent': { parentSpanId: 7 },
    'with an id of another length': { spanId: 'b7ad' },
    'with an id that is none': { traceId: 'g'.repeat(32) },
    'with a list for a name': { name: ['x'] },
    'with an attribute without end': value({ doubleValue: Number.POSITIVE_INFINITY }),
    'with an attribute of the wrong type': value({ stringValue: { a: 1 } }),
    'with half a whole number': value({ intValue: 0.5 }),
    'with an attribute without a name': { attributes: [{ value: {} }] },
    'with attributes that are no list': { attributes: {} },
  }
  for (const [what, some] of Object.entries(wrong)) {
    test(what, () => assert.equal(spansOf(requestOf(span, { ...span, ...some })), undefined))
  }
})

test('every accepted span can be used in calculations and stored in a record', async () => {
  const scalar = fc.oneof(fc.string(), fc.double(), fc.bigInt().map(String), fc.boolean())
  const odd = fc.oneof(scalar, fc.constant(null), fc.jsonValue())
  const attribute = fc.tuple(KIND, odd).map(([kind, value]) => {
    return { attributes: [{ key: 'a', value: { [kind]: value } }] }
  })
  const time = odd.map((startTimeUnixNano) => ({ startTimeUnixNano }))
  let taken = 0
  await fc.assert(
    fc.property(fc.oneof(attribute, time), (some) => {
      for (const one of spansOf(requestOf({ ...span, ...some })) ?? []) {
        taken += 1
        assert.ok(BigInt(one.startTimeUnixNano) >= 0n)
        for (const value of Object.values(plainAttributes(one.attributes))) {
          assert.ok(['string', 'boolean'].includes(typeof value) || Number.isFinite(value))
        }
      }
    }),
  )
  assert.ok(taken > 0)
})

test('looking for spans never throws', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const found = spansOf({ resourceSpans: value })
      assert.ok(found === undefined || Array.isArray(found))
    }),
  )
})

test('attributes become plain values, including integers that are sent as strings', () => {
  const plain = plainAttributes([
    { key: 's', value: { stringValue: '' } },
    { key: 'i', value: { intValue: '9007199254740991' } },
    { key: 'j', value: { intValue: 0 } },
    { key: 'd', value: { doubleValue: 0.5 } },
    { key: 'b', value: { boolValue: false } },
    { key: 'list', value: {} },
  ])
  assert.deepEqual(plain, { s: '', i: 9007199254740991, j: 0, d: 0.5, b: false })
})
