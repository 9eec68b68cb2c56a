import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  RESOLVER_ERROR,
  unresolvedName,
} from '../../../../harness/cluster/recipe/unresolved-name.ts'

const ERROR = 'Error: getaddrinfo EAI_AGAIN ring-1'

const quoteOf = (command, error) =>
  unresolvedName(command, error)?.problem.message.match(/\((.*)\)/)[1]

test('the errors of resolvers are recognized, and those of build tools are not', () => {
  for (const line of [
    'socket.gaierror: [Errno -3] Temporary failure in name resolution',
    'failed to lookup address information: Name or service not known',
    'ring-1: Host name lookup failure',
    'getaddrinfo: Name does not resolve',
    'lookup ring-1 on 127.0.0.53:53: read: connection refused',
    'Post "http://ring-1:7000/gossip": dial tcp: lookup ring-1: no such host',
    'java.net.UnknownHostException: ring-1',
    'java.nio.channels.UnresolvedAddressException',
    'cannot resolve ring-1',
    ERROR,
  ])
    assert.match(line, RESOLVER_ERROR)
  for (const line of [
    'npm error request to https://registry.npmjs.org/tsx failed, reason: getaddrinfo EAI_AGAIN',
    'Could not resolve dependencies for project ring',
    'error[E0433]: failed to resolve: use of undeclared crate',
    "ModuleNotFoundError: No module named 'ring'",
    'resolved ring-1 to 10.77.0.1',
  ])
    assert.doesNotMatch(line, RESOLVER_ERROR)
})

test('a failed lookup is the cause only if the members were given no address of a peer', () => {
  assert.equal(quoteOf('./mine {address}', ERROR), ERROR)
  assert.equal(quoteOf('./mine {address} ring-1:{seedPort}', ERROR), ERROR)
  assert.equal(quoteOf('./mine {address} {seed}', ERROR), undefined)
})

test('without an error, only a seed in the command counts', () => {
  assert.equal(quoteOf('./mine {address} --join ring-1:7000,ring-2:7000'), 'ring-1')
  assert.equal(quoteOf('SEEDS=ring-0.ring.svc:7946 ./mine'), 'ring-0.ring.svc')
  for (const option of [
    '--join localhost:7000',
    '--join 10.77.0.1:7000',
    '--metrics statsd:8125',
    '--cluster-token abcdefgh:12345',
  ])
    assert.equal(quoteOf(`./mine {address} ${option}`), undefined, option)
  assert.equal(quoteOf(undefined), undefined)
})
