import assert from 'node:assert/strict'
import { test } from 'node:test'
import { addressingOf } from '../../../../harness/cluster/recipe/recipe.ts'
import { sharesHost, tableOf } from '../../../../harness/cluster/recipe/table.ts'
import { joinCommands } from '../../../../harness/subjects/typed-commands.ts'

const subjectOf = (args) => joinCommands([args].flat().map((one) => `./mine ${one}`))

/** Such as `one 7000+1` for one host with the ports from 7000, or `each ?` for a host each with ports of their own. */
function placements(args, needs = {}) {
  return tableOf(subjectOf(args), { nodes: 4, ...needs })
    .filter(({ firstSeed }) => firstSeed === undefined)
    .map(({ place, ports, ownAddresses }) => {
      const layout = ownAddresses ? '?' : `${ports.first ?? ''}+${ports.step}`
      return `${place === 'one-host' ? 'one' : 'each'} ${layout}`
    })
    .join(', ')
}

for (const [args, expected, needs] of [
  ['{port} {seed}', 'one +10, each +0, each +1'],
  ['{port} {seed}', 'each +0, each +1, one +10', { prefersHosts: true }],
  ['{port} {seed}', 'each +0, each +1', { network: 'virtual' }],
  ['{port} {seed}', 'each +0', { hasOnePort: true }],
  ['{port} {seed}', 'one +10, one +1', { network: 'loopback' }],
  ['{port} {seed}', 'one 7000+1, each 7000+0, each 7000+1', { basePort: 7000 }],
  ['{address} {seed}', 'each +0, each +1, one +10'],
  ['node{port} {address} {seed}', 'each +1, each +0, one +10'],
  ['-p{port} {host} {seed}', 'each +0, each +1, one +10'],
  ['{port} {seedHost}', 'each +0, one +10'],
  ['{port} {seedPort}', 'one +10, one +1, each +0'],
  ['{address}', 'each +0, each +1, one +1'],
  ['{address} 127.0.0.1:7000', 'one 7000+1'],
  ['udp://{address} udp://127.0.0.1:7000', 'one 7000+1'],
  ['--port {port} --join=localhost:7000,localhost:7001', 'one 7000+1, one +1'],
  ['{port} -m 127.0.0.1:8125 127.0.0.1:7000', 'one 7000+1, one +1, one 8125+1'],
  ['{port} --statsd 127.0.0.1:8125', 'one +1, one 8125+1, each +0'],
  ['{port} --join 127.0.0.1:9001', 'one 9000+1'],
  ['{address} --join 10.77.0.1:7946', 'each 7946+0, one +1'],
  ['{host} {seedHost}', 'each ?'],
  ['{host} {seedHost}', '', { network: 'loopback' }],
  ['{host} 10.77.0.1', 'each ?'],
  ['{name}', 'each ?'],
  ['{index} --join 127.0.0.1:9001', 'one 9000+1, each ?'],
  ['{index} {host} {seeds}', 'one 9000+1, each ?'],
  [['1.json', '2.json'], 'one ?, each ?'],
  [['init {address}', 'join {address} {seed}'], 'each +0, each +1, one +10'],
]) {
  test(`${args} is tried as "${expected}" for the needs ${JSON.stringify(needs)}`, () => {
    assert.equal(placements(args, needs), expected)
  })
}

test('only members that are told no host of a peer have to share one', () => {
  const shared = ['{port}', '{port} {seedPorts}', '{index}', '{address} localhost:7000', ['a', 'b']]
  const apart = ['{port} {seed}', '{address} {seeds}', '{host} {seedHost}', '{name}']
  assert.deepEqual(
    [...shared, ...apart].filter((args) => sharesHost(subjectOf(args))),
    shared,
  )
})

test('an option that may be a switch is left out only after every other seed', () => {
  const seedsOf = (args) =>
    tableOf(subjectOf(args), { nodes: 4, hasOnePort: true }).map((row) => row.firstSeed ?? 'typed')
  assert.deepEqual(seedsOf('{address} --join {seed}'), ['typed', 'none', 'peer'])
  assert.deepEqual(seedsOf('{address} --in-memory {seed}'), ['typed', 'empty', 'peer', 'none'])
  assert.deepEqual(seedsOf('{address} {seeds}'), ['typed', 'itself', 'peer'])
  assert.deepEqual(seedsOf('{address} {peers}'), ['typed'])
  assert.deepEqual(seedsOf(['init {address}', 'join {address} {seed}']), ['typed'])
})

test('members beyond those whose ports were read continue their sequence', () => {
  const portsOf = (...own) => {
    const ownAddresses = own.map((port) => `127.0.0.1:${port}`)
    const { ports, toldPorts } = addressingOf({ ports: { step: 10 }, ownAddresses })
    return [ports(0), ports(3), toldPorts(3)]
  }
  assert.deepEqual(portsOf(1337), [1337, 1337, 9030])
  assert.deepEqual(portsOf(7000, 9010, 9020), [7000, 9030, 9030])
  assert.deepEqual(portsOf(65_000, 33_000, 60_000), [65_000, 60_001, 9030])
})
