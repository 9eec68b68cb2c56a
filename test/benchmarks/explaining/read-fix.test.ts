/** Tests how the advice benchmark turns the text of a fix into actions. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { dskit } from '../../../analysis/explain/products/dskit.ts'
import { consul } from '../../../analysis/explain/products/hashicorp.ts'
import { readFix } from './read-fix.ts'

test('the port, protocol and setting come from the text of the fix', () => {
  assert.deepEqual(readFix('allow UDP on port 8302 in both directions', 'consul'), [
    { kind: 'allow', protocols: ['udp'], port: '8302', isInboundOnly: false },
  ])
  const flagsOf = (setting: string, product: 'consul' | 'dskit') =>
    readFix(`set ${setting} to an address that all peers can reach`, product).map(
      (action) => 'flag' in action && action.flag,
    )
  assert.deepEqual(flagsOf('advertise_addr', 'consul'), ['-advertise'])
  assert.deepEqual(flagsOf('advertise_addr_wan', 'consul'), ['-advertise-addr-wan'])
  assert.deepEqual(flagsOf('memberlist.advertise_addr', 'dskit'), ['-memberlist.advertise-addr'])
  assert.deepEqual(readFix('allow UDP on the gossip port', 'serf'), [])
})

test('a file is copied from a peer only where the text asks for the same value', () => {
  const sourceIn = (fix: string) =>
    readFix(fix, 'consul').flatMap((action) => ('with' in action ? action.with : []))
  assert.deepEqual(sourceIn(`give it the same value as its peers in ${consul.settings.key}`), [
    'peer',
  ])
  assert.deepEqual(sourceIn(`give each member a unique ${consul.settings.name}`), ['new'])
})

test('steps keep the order of the text', () => {
  const verification = '-memberlist.cluster-label-verification-disabled'
  assert.deepEqual(readFix(dskit.settings.separate, 'dskit'), [
    { kind: 'roll-out', flag: verification, value: 'true' },
    { kind: 'roll-out', flag: '-memberlist.cluster-label' },
    { kind: 'roll-out', flag: verification, value: 'false' },
    { kind: 'forget', whom: 'foreign' },
  ])
  const reversed = readFix('its own a.b: set the label, then set a.c: true', 'dskit')
  assert.deepEqual(
    reversed.map((action) => 'flag' in action && action.flag),
    ['-a.b', '-a.c'],
  )
})
