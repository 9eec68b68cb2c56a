import assert from 'node:assert/strict'
import { test } from 'node:test'
import { diagnoseNetwork } from '../../../../harness/cluster/members/network-diagnosis.ts'

const HOSTS = ['10.77.0.1', '10.77.0.2', '10.77.0.3']

/** `senders` have reached another host. */
function kindOf({ host = '0.0.0.0', port = 9000, loopbackPackets = 0, senders = [], ...rest }) {
  const sockets = HOSTS.map((own) => ({
    address: `${own}:9000`,
    listening: [{ protocol: 'udp', host, port }, ...(rest.more ?? [])],
    loopbackPackets,
  }))
  const contacts = HOSTS.map((own, index) => ({
    host: own,
    peers: senders.includes(index) ? [HOSTS[index === 0 ? 1 : 0]] : [],
    unknown: rest.unknown ?? [],
    closed: [],
  }))
  return diagnoseNetwork({ sockets, contacts, isCalledLocally: rest.isCalledLocally ?? false })
    ?.kind
}

const API = [{ protocol: 'tcp', host: '127.0.0.1', port: 8500 }]

for (const [name, scene, kind] of [
  ['bind 127.0.0.1', { host: '127.0.0.1', senders: [1, 2] }, 'binds-localhost'],
  ['bind ::1', { host: '::1' }, 'binds-localhost'],
  ['send only to their own host', { loopbackPackets: 4 }, 'dials-localhost'],
  ['answer an advertised 127.0.0.1', { loopbackPackets: 4, senders: [1, 2] }, 'dials-localhost'],
  ['ignore their port', { port: 7946, senders: [1, 2] }, 'other-port'],
  ['never send', {}, 'silent'],
  ['never send, and have a local API', { more: API }, 'silent'],
  ['never send, and are polled', { loopbackPackets: 4, isCalledLocally: true }, 'silent'],
  ['all send, also to themselves', { loopbackPackets: 4, senders: [0, 1, 2] }, undefined],
  ['all send, on a port of their own', { port: 7946, senders: [0, 1, 2] }, undefined],
  ['send to an outside address', { unknown: ['192.0.2.1'] }, undefined],
  ['get no answer from their seed', { senders: [1, 2] }, undefined],
]) {
  test(`members that ${name}: ${kind}`, () => assert.equal(kindOf(scene), kind))
}

test('on a loopback, members are silent only if their packets are captured', () => {
  const sockets = [9000, 9001].map((port) => ({
    address: `127.0.0.1:${port}`,
    listening: [{ protocol: 'udp', host: '127.0.0.1', port }],
    loopbackPackets: undefined,
  }))
  const kind = (contacts) => diagnoseNetwork({ sockets, contacts, isCalledLocally: false })?.kind
  const row = (host, peers) => ({ host, peers, unknown: [], closed: [] })
  const quiet = sockets.map(({ address }) => row(address, []))
  assert.deepEqual(
    [kind([]), kind(quiet), kind([...quiet, row('unknown', ['127.0.0.1:9000'])])],
    [undefined, 'silent', undefined],
  )
})
