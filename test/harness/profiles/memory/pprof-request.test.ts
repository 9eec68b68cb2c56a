import assert from 'node:assert/strict'
import { test } from 'node:test'
import { maskLog } from '../../../../harness/machine/credentials.ts'
import { pprofRequest } from '../../../../harness/profiles/memory/pprof-request.ts'

function partsOf(named: number | string): unknown[] {
  const { at, pathOf, headers } = pprofRequest(named, '10.0.0.4')
  return [at, pathOf('heap?gc=1'), headers['authorization']]
}

test('a port or a socket serves the standard path', () => {
  assert.deepEqual(partsOf(6060), [6060, '/debug/pprof/heap?gc=1', undefined])
  assert.deepEqual(partsOf('/run/p.sock'), ['/run/p.sock', '/debug/pprof/heap?gc=1', undefined])
})

test('a URL adds a prefix, a query and credentials', () => {
  assert.deepEqual(partsOf('http://q7Zr%2Fw41xk@10.0.0.4:8500/admin/'), [
    8500,
    '/admin/debug/pprof/heap?gc=1',
    'Bearer q7Zr/w41xk',
  ])
  assert.deepEqual(partsOf('http://Aladdin:open%20sesame@localhost:81/-/pprof?org=1'), [
    81,
    '/-/pprof/heap?gc=1&org=1',
    'Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==',
  ])
  assert.equal(maskLog('refused q7Zr/w41xk'), 'refused ***')
})

test('another host or a broken URL is refused without being quoted', () => {
  for (const url of ['http://n0tThisOne@example.invalid:6060', 'http://n0tThisOne@localhost:x'])
    assert.throws(
      () => partsOf(url),
      ({ message }: Error) => !message.includes('n0tThisOne'),
    )
})
