/** Real members among scripted peers. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { startCommand } from '../../harness/machine/command.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { peerHost } from '../../harness/network/lan.ts'
import { VirtualNetwork } from '../../harness/network/virtual-network.ts'
import { planRun } from '../../harness/run/perform-run.ts'
import { recordRun } from '../../harness/run/run.ts'
import { memberlist } from '../../harness/subjects/memberlist/memberlist.ts'
import { serfAgent } from '../../harness/subjects/serf/agent.ts'
import { serf } from '../../harness/subjects/serf/serf.ts'
import { registerAdapter } from '../../harness/subjects/user/find-adapter.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedHeap)

const KEY = Buffer.alloc(32, 'peers').toString('base64')
const ROLLOUT = {
  peers: 300,
  scenario: 'churn',
  every: '500ms',
  awayFor: '1s',
  duration: '2s',
  warmup: 0,
  seed: 1,
}
const [noNetwork, noMemberlist, noSerf] = await Promise.all([
  networkMissing(),
  ...[memberlist, serf].map(implementationMissing),
])

async function rollOut(subject, more = {}) {
  await using folder = await temporaryFolder()
  const quiet = { signal: NEVER, note() {}, progress() {} }
  const options = await planRun(subject, { ...ROLLOUT, ...more, out: folder.path }, quiet)
  const record = await recordRun({ ...options, report: false }, quiet)
  const { count, known, changes, samples, script } = record.peers
  assert.deepEqual(
    [record.outcome, record.rtt, record.exits, script.unreadable],
    ['complete', null, undefined, 0],
  )
  assert.ok(count === 300 && known >= count)
  assert.ok(changes.joins >= 4 && changes.joins === changes.leaves + changes.crashes)
  const [first, last] = [samples.find(({ atS }) => atS === 0), samples.at(-1)]
  assert.equal(last.missing, 0)
  const { probes, gossip } = record.peers.sentByKind
  assert.ok(probes > 0 && gossip > 0)
  assert.ok(last.cpuS > first.cpuS && last.received.bytes > first.received.bytes)
  return record
}

/** A user's adapter for the installed Serf agent. */
function serfWith(program) {
  const { ready, patterns, publish, decoder, command } = serfAgent
  return registerAdapter({
    name: 'mine',
    ready,
    patterns,
    publish,
    decoder,
    command: (member) => command({ ...member, program }),
  })
}

describe('a rollout among 300 peers', { concurrency: true }, () => {
  test('our agent, with updates', { skip: noNetwork }, async () => {
    const { peers } = await rollOut('swimbench', { updates: 20, spans: false })
    assert.ok(peers.updatesReceived > 0 && peers.sentByKind.application > 0)
    assert.equal(peers.backlogS, null)
  })

  test('two members of memberlist, through the switch', { skip: noMemberlist }, async () => {
    const { convergenceS, traffic } = await rollOut('memberlist', { nodes: 2, delay: '1ms' })
    assert.deepEqual([convergenceS > 0, traffic.members.length], [true, 2])
  })

  test("a user's program with encryption, whose key stays out of the record", {
    skip: noSerf,
  }, async () => {
    using adapter = serfWith(['serf', 'agent', `-encrypt=${KEY}`])
    assert.ok(!JSON.stringify(await rollOut(adapter.key)).includes(KEY))
  })

  test('a key that the adapter does not show is named as the cause', { skip: noSerf }, async () => {
    using adapter = serfWith(['sh', '-c', 'exec serf agent -encrypt=$(serf keygen) "$@"', 'sh'])
    await assert.rejects(rollOut(adapter.key), /unknown key/)
  })
})

for (const forwarding of ['kernel', 'switch']) {
  test(`a departed host drops or refuses connections, through the ${forwarding}`, {
    skip: noNetwork,
  }, async () => {
    await using network = await VirtualNetwork.open({ seed: 1, forwarding })
    const [member, peers] = [await network.addHost(), await network.addPeersHost()]
    const inHost = (host, code) => {
      const { file, args } = host.enter(process.execPath, ['-e', code])
      return startCommand(file, args, { bound: true })
    }
    const server = await inHost(
      peers,
      "net.createServer((one) => one.destroy()).listen(1234, '0.0.0.0', () => console.log())",
    )
    await server.lines().next()
    await network.setPresence([peerHost(0), peerHost(2)], 'silent')
    await network.setPresence([peerHost(1)], 'vacant')
    await network.setPresence([peerHost(2)], 'running')
    // The silent host is dialled first, so any answer from it would come before those of the others.
    const client = await inHost(
      member,
      `const ends = []
      for (const [index, host] of ${JSON.stringify([0, 1, 2].map(peerHost))}.entries()) {
        const end = (how) => ends.push(index + ' ' + how) === 2 && console.log(ends.sort().join())
        net.connect(1234, host).on('connect', () => end('open')).on('error', ({ code }) => end(code))
      }`,
    )
    const { value } = await client.lines().next()
    await Promise.all([server, client].map((command) => command.endWithin(0)))
    assert.equal(value, '1 ECONNREFUSED,2 open')
  })
}
