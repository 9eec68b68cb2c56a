import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commonAddresses } from '../../../../harness/cluster/hosts/common-network.ts'

const bridge = { address: '172.17.0.1', network: '172.17.0.0/255.255.0.0' }
const inside = (last: number) => ({ address: `10.0.0.${last}`, network: '10.0.0.0/255.255.255.0' })
const outside = (address: string) => ({ address, network: `${address}/255.255.255.255` })

test('each host gets its address in the network that all hosts share', () => {
  const chosen = commonAddresses(
    new Map([
      ['a', [bridge, outside('203.0.113.7'), inside(1)]],
      ['b', [inside(2), bridge]],
    ]),
  )
  assert.deepEqual(Object.fromEntries(chosen), { a: '10.0.0.1', b: '10.0.0.2' })
})

test('without a shared network, each host gets its first address that no other host has', () => {
  const chosen = commonAddresses(
    new Map([
      ['a', [bridge, outside('203.0.113.7')]],
      ['b', [bridge, outside('198.51.100.9')]],
    ]),
  )
  assert.deepEqual(Object.fromEntries(chosen), { a: '203.0.113.7', b: '198.51.100.9' })
})

test('a host that is listed under two names is refused', () => {
  const twice = new Map([
    ['a', [inside(1)]],
    ['also-a', [inside(1)]],
  ])
  assert.throws(() => commonAddresses(twice), /host a has no IPv4 address/)
})
