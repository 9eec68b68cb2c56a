/** Faults that differ from a normal start, or from another fault, only in their duration, rhythm or names. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { areSeparateInstallations } from '../../../analysis/explain/products/installations.ts'
import { explained, verdict } from '../../support/explained.ts'
import { START_S } from '../../support/log-formats.ts'

const time = (afterS) => new Date((START_S + afterS) * 1000).toISOString()
const every = (stepS, fromS, toS, line) =>
  Array.from({ length: Math.floor((toS - fromS) / stepS) + 1 }, (_, at) => line(fromS + at * stepS))
const consul = (afterS, text) => `${time(afterS)} [INFO] agent.server.${text}`
const join = (afterS, name, host, event = 'Join') =>
  consul(afterS, `serf.lan: serf: EventMember${event}: ${name} 10.0.0.${host}`)
const JOINS = [join(0, 'oak', 1), join(0, 'fig', 2), join(1, 'yew', 3)]
const kit = (afterS, text, rest = '', caller = 'memberlist_client.go:1') =>
  `ts=${time(afterS)} level=info caller=${caller} msg=${JSON.stringify(text)} ${rest}`
const app = (afterS, text, rest = '') => kit(afterS, text, rest, 'app.go:1')
const idle = (afterS) => app(afterS, 'uploading tables')
const STARTED = kit(
  0,
  'Using memberlist cluster label and node name',
  'node=a-loki-read-0-0a1b2c3d',
)
const joined = (afterS) => kit(afterS, 'joining memberlist cluster succeeded', 'reached_nodes=3')
const LOKI = [STARTED, joined(1)]
const alloy = (afterS, text, rest = '') => app(afterS, text, `service=cluster ${rest}`)
const alloyWith = (seeds, peers) => [
  alloy(0, 'starting cluster node', `peers=${seeds} advertise_addr=10.0.0.1:12345`),
  alloy(1, 'peers changed', `peers=${peers}`),
  alloy(120, 'rejoining peers'),
]
const heartbeats = (toS, address = '10.0.0.3:8300') =>
  every(10, 60, toS, (atS) =>
    consul(atS, `raft: failed to heartbeat to: peer=${address} error="i/o timeout"`),
  )
const leaderless = (toS) =>
  every(10, 10, toS, (atS) => consul(atS, 'rpc: request failed: error="No cluster leader"'))
const joining = (toS) =>
  every(60, 30, toS, (atS) =>
    app(
      atS,
      'found instance(s) with a problem in the ring',
      'err="instance 10.0.0.4:9095 in state JOINING"',
    ),
  )
const checks = (toS) =>
  every(15, 30, toS, (atS) =>
    app(atS, 'removing ingester failing healthcheck', 'addr=10.0.0.4:9095'),
  )
const inbound = (stepS, count, error) => [
  ...JOINS,
  ...every(stepS, stepS, count * stepS, (atS) =>
    consul(atS, `memberlist.lan: memberlist: ${error} from=10.9.0.1:5000`),
  ),
]
const PLAINTEXT = 'failed to receive: Encryption is configured but remote state is not encrypted'
const empty = (afterS) => app(afterS, 'error getting addresses from ring', 'err="empty ring"')
const pingFrom = (host) =>
  consul(
    40,
    `memberlist.lan: memberlist: Got ping for unexpected node 'b1' from=10.0.0.${host}:8301`,
  )
const httpAnswer = (port) =>
  kit(
    1,
    'joining memberlist cluster',
    `err="* Failed to join 10.0.0.2:${port}: received invalid msgType (72), expected pushPullMsg (6)"`,
  )
const overBridge = (seed) => [
  kit(0, 'joining memberlist cluster', `join_members=${seed}:7946`),
  joined(1),
  ...every(5, 5, 90, (atS) =>
    kit(atS, 'WriteTo failed', 'addr=172.18.0.2:7946 err="dial tcp 172.18.0.2:7946: i/o timeout"'),
  ),
]

const UNHEALTHY = app(20, 'query failed', 'err="too many unhealthy instances in the ring"')
const syncs = (peer) =>
  every(30, 0, 120, (atS) =>
    consul(atS, `memberlist.lan: memberlist: Initiating push/pull sync with: ${peer}10.9.0.1:8301`),
  )
const ownConflict = (untilS) => [
  '==> Starting Consul agent...',
  join(0, 'oak', 5),
  ...every(30, 1, untilS, (atS) =>
    consul(
      atS,
      'memberlist.lan: memberlist: Conflicting address for oak. Mine: 10.0.0.5:8301 Theirs: 10.0.0.1:8301',
    ),
  ),
  join(300, 'fig', 2),
]
const listed = (row) => ['oak 10.0.0.1:7946 alive', 'fig 10.0.0.2:7946 alive', row]

const CASES = {
  'the quorum of an old version has grown': [
    [app(0, 'at least 3 live replicas required, could only find 2')],
    'stale-member?',
  ],
  'three members are listed at one loopback port': [
    ['a 127.0.0.1:7946 alive', 'b 127.0.0.1:7946 failed', 'c 127.0.0.1:7946 failed'],
    'wrong-address? wrong-address?',
  ],
  'two VirtualBox guests have its NAT address': [
    ['oak', 'fig'].map((name) => join(0, name, 15).replace('10.0.0', '10.0.2')),
    'wrong-address?',
  ],
  'the only suspect follows failures of the only address': [
    [...LOKI, ...overBridge('172.20.4.2').slice(2), kit(42, 'Suspect fig-0a1b2c3d has failed')],
    'unreachable?',
  ],
  'an old version logs syncs without a name': [syncs(''), 'healthy'],
  'it logs one join': [syncs('').slice(0, 1), 'inconclusive'],
  'a Loki without seeds becomes ready': [[STARTED, app(1, 'Loki started')], 'healthy'],
  'the ring fails after a join that reached one member': [
    [STARTED, joined(1).replace('nodes=3', 'nodes=1'), UNHEALTHY],
    'alone?',
  ],
  'it fails after one that reached three': [[...LOKI, UNHEALTHY], 'stale-member?'],
  'syncs work with a host that also sends plain text': [
    [...syncs('elm '), ...inbound(30, 4, PLAINTEXT).slice(3)],
    'stray-traffic?',
  ],
  "a member's host is probed at even intervals": [
    [join(0, 'elm', 1).replace('10.0.0', '10.9.0'), ...inbound(10, 6, 'failed to receive: EOF')],
    'stray-traffic?',
  ],
  'a conflict ceases after the start': [ownConflict(1), 'address-change?'],
  'a conflict goes on after the start': [ownConflict(280), 'name-conflict'],
  'a failed member is listed at a loopback address': [
    listed('yew 127.0.0.1:7946 failed'),
    'wrong-address?',
  ],
  'a member is listed as leaving': [listed('yew 10.0.0.3:7946 leaving'), 'inconclusive'],
  'Raft dials a server long after its leave': [
    [...JOINS, join(60, 'yew', 3, 'Leave'), ...heartbeats(100)],
    'stale-member?',
  ],
  'Raft dials it just after its leave': [
    [...JOINS, join(60, 'yew', 3, 'Leave'), ...heartbeats(90)],
    'healthy',
  ],
  'Raft dials a server that never joined': [
    [...JOINS, ...heartbeats(100, '10.0.0.9:8300')],
    'stale-member?',
  ],
  'Raft dials a live member': [[...JOINS, ...heartbeats(100)], 'healthy'],
  "another program's Raft fails": [[...JOINS, ...heartbeats(100, '10.0.0.9:8201')], 'healthy'],
  'the only server has no leader for long': [[JOINS[0], ...leaderless(80)], 'alone?'],
  'its log is not named after it': [{ server: [JOINS[0], ...leaderless(80)] }, 'alone?'],
  'it has none yet when the log ends': [[JOINS[0], ...leaderless(70)], 'inconclusive'],
  'it then elects itself': [
    [JOINS[0], ...leaderless(20), consul(25, 'raft: election won')],
    'healthy',
  ],
  'servers that gossip have no leader': [[...JOINS, ...leaderless(80)], 'inconclusive'],
  'a single Mimir starts': [[STARTED, kit(3, 'Application started', '', 'mimir.go:1')], 'healthy'],
  'another program starts beside it': [[STARTED, app(3, 'Application started')], 'inconclusive'],
  'an instance stays in JOINING': [[...LOKI, ...joining(630)], 'stale-member'],
  'an instance is in JOINING for a while': [[...LOKI, ...joining(570), idle(690)], 'healthy'],
  'it is still in JOINING when the log ends': [[...LOKI, ...joining(570)], 'inconclusive'],
  'the log ends before two reports are missing': [
    [...LOKI, ...joining(570), idle(689)],
    'inconclusive',
  ],
  'only the log of another member goes on': [
    { oak: [...LOKI, ...joining(570)], fig: [joined(1), idle(900)] },
    'inconclusive',
  ],
  "a single binary's ring is empty while it starts": [
    [STARTED, empty(1), app(3, 'Loki started'), idle(60)],
    'healthy',
  ],
  "a single binary's ring stays empty": [
    [STARTED, app(3, 'Loki started'), ...every(30, 4, 200, empty)],
    'alone',
  ],
  'an instance keeps failing ring health checks': [[...LOKI, ...checks(150)], 'unreachable?'],
  'an instance fails them in a rollout': [[...LOKI, ...checks(135), idle(195)], 'healthy'],
  'it still fails them when the log ends': [[...LOKI, ...checks(135), idle(194)], 'inconclusive'],
  'the ring is empty until the join': [[STARTED, empty(1), empty(4), joined(6)], 'healthy'],
  'the ring stays empty after the join': [[...LOKI, empty(3), empty(6)], 'alone'],
  'the ring is in a Consul that does not run': [
    [
      app(
        0,
        'error getting path',
        'err="Get http://localhost:8500/v1/kv/collectors/ring: connection refused"',
      ),
    ],
    'alone',
  ],
  'plain text arrives at a scrape interval': [inbound(15, 8, PLAINTEXT), 'stray-traffic?'],
  'it does so only a few times': [inbound(15, 4, PLAINTEXT), 'key-mismatch?'],
  'it arrives at the interval of join retries': [inbound(30, 8, PLAINTEXT), 'key-mismatch?'],
  'TLS arrives at a product without TLS': [
    inbound(1, 1, 'Received invalid msgType (22)'),
    'stray-traffic',
  ],
  'a stranger pings, and joins with another': [
    [...JOINS, pingFrom(7), join(50, 'b2', 7), join(50, 'b3', 8)],
    'merged-clusters?',
  ],
  'a stranger pings, and joins alone': [
    [...JOINS, pingFrom(7), join(50, 'b2', 7)],
    'wrong-address?',
  ],
  'a peer pings, and two members join': [
    [...JOINS, pingFrom(2), join(50, 'b2', 7), join(50, 'b3', 8)],
    'wrong-address?',
  ],
  'a Loki syncs with another release': [
    [...LOKI, kit(30, 'Initiating push/pull sync with: b-loki-read-0-ffff0000 10.0.0.7:7946')],
    'merged-clusters?',
  ],
  'an Alloy lists two charts': [
    alloyWith('10.0.0.2:12345', 'alloy-logs-x7k2p,alloy-metrics-0'),
    'merged-clusters?',
  ],
  'an Alloy has other seeds and no peers': [alloyWith('10.0.0.2:12345', 'alloy-0'), 'alone?'],
  'an Alloy is its own only seed': [alloyWith('10.0.0.1:12345', 'alloy-0'), 'inconclusive'],
  'an Alloy has no seeds': [alloyWith('', 'alloy-0'), 'healthy'],
  'the gossip port of a seed answers in HTTP': [[STARTED, httpAnswer(7946)], 'proxy?'],
  'its HTTP port does': [[STARTED, httpAnswer(3100)], 'bad-seed'],
  'a peer is on a Compose bridge, and the seed is not': [overBridge('10.0.0.2'), 'wrong-address'],
  'both are in that range': [overBridge('172.20.4.2'), 'unreachable?'],
  'Serf gets the state of another program': [
    [...JOINS, consul(9, 'serf.lan: serf: Remote state has bad type prefix: 8')],
    'foreign-cluster?',
  ],
  'the key has a wrong length': [
    ['Failed to create keyring: key size must be 16, 24 or 32 bytes'],
    'key-mismatch',
  ],
  'a forum replaced the quotes': [
    [...LOKI, empty(3), empty(6)].map((line) => line.replace(/"([^"]*)"/g, '“$1”')),
    'alone',
  ],
}

for (const [name, [lines, expected]] of Object.entries(CASES))
  test(`${name}: ${expected}`, () => assert.equal(verdict(explained(lines)), expected))

test('the components and zones of one release are one installation', () => {
  const pods = ['write-0', 'pattern-ingester-0', 'ingester-zone-a-0', 'hot-ingester-1', '0']
  assert.equal(areSeparateInstallations(pods.map((pod) => `a-loki-${pod}`)), false)
  assert.equal(areSeparateInstallations(['alloy-east-1', 'alloy-west-1', 'web-1']), false)
  assert.equal(areSeparateInstallations(['dc1-ingester-1', 'dc2-ingester-1']), false)
  assert.equal(areSeparateInstallations(['loki-prod-write-0', 'loki-test-write-0']), true)
  assert.equal(areSeparateInstallations(['pyroscope-0', 'mimir-ingester-0']), true)
})

test('an Alertmanager that gossips over TLS is not told to allow UDP', () => {
  const line = (afterS, text) => kit(afterS, text, 'component=cluster', 'cluster.go:1')
  const probes = every(1, 5, 20, (atS) =>
    line(atS, 'memberlist: Was able to connect to fig over TCP but UDP probes failed'),
  )
  const fixOf = (lines) => explained(lines).findings[0].advice.fix
  assert.match(fixOf(probes), /allow UDP/)
  assert.doesNotMatch(fixOf([line(0, 'using TLS for gossip'), ...probes]), /UDP/)
})

test('a fix ends with the pitfalls of the product only', () => {
  const stale = app(90, 'push failed', 'err="instance 10.0.0.4:9095 past heartbeat timeout"')
  const fixOf = (name) => explained([STARTED.replace('loki', name), stale]).findings[0].advice.fix
  assert.match(fixOf('loki'), /readiness_check_ring_health/)
  assert.doesNotMatch(fixOf('mimir'), /readiness_check_ring_health/)
})

test("a dskit member's socket errors tie its log to the address that its peers complain about", () => {
  const started = (name) => kit(0, 'Using memberlist cluster node name', `name=${name}-0a1b2c3d`)
  const stalled = (afterS, own, from) =>
    kit(
      afterS,
      `memberlist: failed to receive: read tcp 10.0.0.${own}:7946->10.0.0.${from}:4000: i/o timeout`,
    )
  const { findings } = explained({
    a: [started('oak'), stalled(10, 1, 2), stalled(70, 1, 2)],
    b: [started('fig'), stalled(20, 2, 1), stalled(50, 2, 3)],
    c: [started('yew'), stalled(40, 3, 2), stalled(90, 3, 2)],
  })
  assert.deepEqual(
    findings.map(({ cause, member }) => [cause, member]),
    [['mtu', 'fig-0a1b2c3d']],
  )
})

test('two Alertmanagers with one name are told its flag', () => {
  const conflict = kit(
    0,
    'Found conflicting peer IDs',
    'component=cluster peer=am',
    'delegate.go:1',
  )
  assert.match(explained([conflict]).findings[0].advice.fix, /--cluster\.peer-name/)
})

test('members fail together only if none is back before the last one fails', () => {
  const summaryOf = (backAfterS) => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']
    const lines = names
      .slice(1, 4)
      .flatMap((name, at) => [
        consul(97 + 20 * at, `memberlist.lan: memberlist: Suspect ${name} has failed`),
        join(100 + 20 * at, name, at + 2, 'Failed'),
        join(100 + 20 * at + backAfterS, name, at + 2),
      ])
    const joins = names.map((name, at) => join(0, name, at + 1))
    const logOf = (own) => [joins[own], ...joins, ...lines, join(600, 'z', 99)].sort()
    return explained({ a: logOf(0), h: logOf(7) }).incidents[0].text
  }
  assert.match(summaryOf(5), /one after the other/)
  assert.match(summaryOf(90), /together/)
})

test('ring errors are called harmless only once they have stopped', () => {
  const cut = explained([...LOKI, ...joining(150)])
  assert.deepEqual([cut.reasons.length, cut.harmless.length], [1, 0])
  const whole = explained([...LOKI, ...joining(150), idle(400)])
  assert.deepEqual([whole.reasons.length, whole.harmless.length], [0, 1])
})
