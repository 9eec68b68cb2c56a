import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hostNamed, peerName } from '../../../../harness/peers/formats/peer-names.ts'

const RANDOM_NAME = '01MB14HQD02CVPX0QF6HBXPJYH'

test('a peer has a random name only if the member has one, and it leads back to the peer', () => {
  const hosts = ['10.77.64.0', '10.77.223.255']
  const names = hosts.map((host) => peerName(`${host}:9000`, RANDOM_NAME))
  assert.deepEqual(
    names.map(({ length }) => length),
    [26, 26],
  )
  assert.deepEqual([...names, RANDOM_NAME].map(hostNamed), [...hosts, undefined])
  assert.equal(peerName('10.77.64.0:9000', 'member-1'), '10.77.64.0:9000')
})
