import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { MemberLogParser, OWN } from '../../../../analysis/compat/member-log/parse-member-log.ts'

function logOf(...lines: readonly string[]) {
  const parser = new MemberLogParser()
  for (const line of lines) parser.take(line)
  return parser.end()
}

/** The same line in the format of each program. */
const WRITERS: Readonly<Record<string, (said: string) => string>> = {
  Serf: (said) => `    2026/12/17 16:24:39 [INFO] ${said}`,
  Consul: (said) => `2026-12-17T16:24:39.250Z [INFO]  agent.client.memberlist.lan: ${said}`,
  'Consul in JSON': (said) =>
    JSON.stringify({
      '@level': 'info',
      '@message': said,
      '@timestamp': '2026-12-17T16:24:39.250Z',
    }),
  Nomad: (said) => `    2026-12-17T17:24:39.250+0100 [INFO]  nomad: ${said}`,
  Alertmanager: (said) =>
    `ts=2026-12-17T16:24:39.250Z caller=cluster.go:684 level=debug component=cluster memberlist="2026/12/17 16:24:39 [INFO] ${said}\\n"`,
  Loki: (said) =>
    `ts=2026-12-17T16:24:39.250Z caller=memberlist_logger.go:74 level=info msg="${said.replace('memberlist: ', '')}"`,
  'the journal': (said) => `Dec 17 16:24:39 db-3 consul[812]: ${said}`,
}

describe('a memberlist log', () => {
  for (const [program, written] of Object.entries(WRITERS)) {
    test(`in the format of ${program} shows the members that its writer suspected`, () => {
      const { changes, told, untimed } = logOf(
        written('memberlist: Suspect node-3 has failed, no acks received'),
      )
      assert.deepEqual([told, untimed], [1, 0])
      const [{ atS = 0, ...change } = {}] = changes
      const known = { incarnation: null, why: null }
      assert.deepEqual(change, {
        agent: OWN,
        member: 'node-3',
        status: 'suspect',
        by: OWN,
        ...known,
      })
      assert.match(new Date(atS * 1000).toISOString(), /-12-17T16:24:39/)
    })
  }

  const at = (seconds: number, said: string) =>
    `${new Date(Date.UTC(2026, 11, 17) + seconds * 1000).toISOString()} [INFO] ${said}`
  const suspect = (member: string) => `memberlist: Suspect ${member} has failed, no acks received`
  const statuses = (...lines: readonly string[]) =>
    logOf(...lines).changes.map(({ status }) => status)

  const marked = 'memberlist: Marking a as failed, suspect timeout reached (2 peer confirmations)'

  test('has a line for every unanswered ping of one suspicion', () => {
    const lines = [at(0, suspect('a')), at(3, suspect('a')), at(4, marked)]
    // The last ping was in flight when the member was declared dead.
    assert.deepEqual(statuses(...lines, at(7, suspect('a'))), ['suspect', 'suspect', 'dead'])
    assert.deepEqual(statuses(...lines, at(70, suspect('a'))).slice(-2), ['dead', 'suspect'])
  })

  test('implies a refutation if the suspect is not declared dead in time', () => {
    const later = at(900, 'serf: EventMemberJoin: b 10.0.0.2')
    assert.deepEqual(statuses(at(0, suspect('a')), later), ['suspect', 'alive', 'alive'])
    assert.deepEqual(statuses(at(0, suspect('a')), at(9, suspect('a')), later), [
      ...['suspect', 'alive', 'suspect', 'alive'],
      'alive',
    ])
    assert.deepEqual(statuses(at(0, suspect('a'))), ['suspect'])
  })

  test('shows deaths, including those learned from peers', () => {
    const failed = (member: string) => `serf: EventMemberFailed: ${member} 10.0.0.1`
    const { changes } = logOf(
      at(0, suspect('a')),
      at(5, marked),
      at(5, failed('a')),
      at(6, failed('b')),
    )
    assert.deepEqual(
      changes.map(({ member, status }) => `${member} ${status}`),
      ['a suspect', 'a dead', 'a dead', 'b dead'],
    )
    // The log does not state which member suspected b.
    assert.equal(changes.at(-1)?.by, '')
  })

  test('shows which member suspected its writer', () => {
    const refuted = at(0, 'memberlist: Refuting a suspect message (from: node-17)')
    const [accusation] = logOf(refuted).changes
    assert.deepEqual(
      [accusation?.agent, accusation?.member, accusation?.by],
      ['node-17', OWN, 'node-17'],
    )
  })

  test('from Loki states the name of its writer at start-up', () => {
    const { name } = logOf(
      'level=info ts=2026-05-23T19:54:26.83Z caller=memberlist_client.go:484 msg="Using memberlist cluster label and node name" cluster_label= node=loki-0-69a569b2',
    )
    assert.equal(name, 'loki-0-69a569b2')
  })

  test('from Docker shows joins, failures and leaves, with ids that change at each start', () => {
    const { name, ids, addresses, changes } = logOf(
      at(
        0,
        'New memberlist node - Node:web1 will use memberlist nodeID:058c59170c87 with config:&{',
      ),
      at(1, 'Node ae506f0f77ff/10.0.0.2, joined gossip cluster'),
      at(1, 'Node ae506f0f77ff/10.0.0.2, added to nodes list'),
      at(9, 'Node ae506f0f77ff/10.0.0.2, left gossip cluster'),
      at(9, 'Node ae506f0f77ff change state NodeActive --> NodeFailed'),
      at(20, 'Node 93912f135c9c/10.0.0.2, joined gossip cluster'),
      at(20, 'Node ae506f0f77ff change state NodeFailed --> NodeLeft'),
      at(300, 'NetworkDB stats web1(89c0024a8775) - healthscore:4 (connectivity issues)'),
      at(400, 'Node 93912f135c9c change state NodeActive --> NodeLeft'),
    )
    assert.equal(name, 'web1')
    assert.deepEqual([...ids], ['058c59170c87', '89c0024a8775'])
    assert.equal(addresses.get('93912f135c9c'), '10.0.0.2')
    assert.deepEqual(
      changes.map(({ member, status }) => `${member} ${status}`),
      ['ae506f0f77ff alive', 'ae506f0f77ff dead', '93912f135c9c alive', '93912f135c9c left'],
    )
  })

  test('from MetalLB names its writer by the first join, and shows departures', () => {
    const event = (name: string, what: string, time: string) =>
      `{"caller":"speakerlist.go:310","level":"info","msg":"node event - forcing sync","node addr":"10.0.0.1","node event":"${what}","node name":"${name}","ts":"2026-12-17T${time}Z"}`
    const { name, changes, unclear } = logOf(
      '{"caller":"main.go:99","msg":"MetalLB speaker starting version 0.14.9","ts":"2026-12-17T10:00:00Z"}',
      event('worker-1', 'NodeJoin', '10:00:01'),
      event('worker-2', 'NodeJoin', '10:00:02'),
      event('worker-2', 'NodeLeave', '10:00:09'),
    )
    assert.equal(name, 'worker-1')
    assert.deepEqual(
      changes.map(({ member, status }) => `${member} ${status}`),
      ['worker-1 alive', 'worker-2 alive', 'worker-2 left'],
    )
    assert.equal(unclear, 1)
  })

  test('from Nomad names its writer by the first join after start-up', () => {
    const joined = (name: string) => at(0, `nomad: serf: EventMemberJoin: ${name}.global 10.0.0.1`)
    const started = '==> Starting Nomad agent...'
    assert.equal(logOf(started, joined('srv1'), joined('srv2')).name, 'srv1.global')
    assert.equal(logOf(joined('srv2')).name, undefined)
  })

  test('shows the name of its writer, and the peers that were reachable only over TCP', () => {
    const { name, withoutUdp } = logOf(
      "                      Node name: 'node-1'",
      at(
        0,
        'memberlist: Was able to connect to node-4 over TCP but UDP probes failed, network may be misconfigured',
      ),
      at(
        1,
        'memberlist: Was able to reach node-4 via TCP but not UDP, network may be misconfigured',
      ),
    )
    assert.equal(name, 'node-1')
    assert.deepEqual([...withoutUdp], ['node-4'])
  })

  test('shows unreachable peers by name, even if the line has only an address', () => {
    const { unreached } = logOf(
      at(0, 'serf: EventMemberJoin: node-5 10.0.0.5'),
      at(1, 'memberlist: Failed ping: node-4 (timeout reached)'),
      at(2, 'memberlist: Failed fallback ping: dial tcp 10.0.0.5:7946: i/o timeout'),
      at(3, 'memberlist: Push/Pull with node-6 failed: dial tcp 10.0.0.6:7946: i/o timeout'),
    )
    assert.deepEqual(
      unreached.map(({ member }) => member),
      ['node-4', 'node-5', 'node-6'],
    )
  })

  test('may contain unrelated lines', () => {
    const { changes, told } = logOf('', 'GET /v1/health 200', 'I suspect that this is nothing')
    assert.deepEqual([changes.length, told], [0, 0])
  })
})
