import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LocalHosts, parseSubnet, podSubnets } from '../../../harness/watch/local-hosts.ts'

const ROUTES = `Iface Destination Gateway Flags RefCnt Use Metric Mask
eth0 00000000 0100000A 0003 0 0 0 00000000
eth0 0000000A 00000000 0001 0 0 0 00FFFFFF
eth1 0001000A 00000000 0001 0 0 0 00FFFFFF
cni0 0001F40A 00000000 0001 0 0 0 00FFFFFF
cali1 0703F40A 00000000 0005 0 0 0 FFFFFFFF
flannel.1 0002F40A 0002F40A 0003 0 0 0 00FFFFFF
`

test('pods behind a bridge or a veth are local; the LAN and remote pods are not', () => {
  const subnets = podSubnets(ROUTES, (device) => device === 'eth1')
  assert.deepEqual(subnets, ['10.244.1.0/24', '10.244.3.7'].map(parseSubnet))
  const hosts = new LocalHosts(['fd00::1'], subnets)
  assert.equal(hosts.sideOf('10.244.1.5:1', '10.244.2.5:1'), 'made')
  assert.equal(hosts.sideOf('10.244.2.5:1', '10.244.3.7:1'), 'got')
  assert.equal(hosts.sideOf('[fd00::2]:1', '[fd00::1]:1'), 'got')
  assert.equal(hosts.sideOf('10.0.0.9:1', 'a name'), 'elsewhere')
})

test('an invalid subnet is a usage error', () => {
  for (const text of ['', 'pods', '10.0.0.0/33', '10.0.0.0/'])
    assert.throws(() => parseSubnet(text), { exitCode: 2 })
})
