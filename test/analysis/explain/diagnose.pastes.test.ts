/** A few lines without a start banner, as people paste them into a bug report. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { explained, verdict } from '../../support/explained.ts'
import { START_S } from '../../support/log-formats.ts'

const time = (afterS) => new Date((START_S + afterS) * 1000).toISOString()
const kit = (afterS, rest, caller = 'tcp_transport.go:1') =>
  `ts=${time(afterS)} level=warn caller=${caller} ${rest}`
const bare = (afterS, text) => `${time(afterS)} [INFO] ${text}`
const wan = (text) => `${time(0)} [ERROR] agent.server.memberlist.wan: memberlist: ${text}`
const alloy = (afterS, rest) =>
  `ts=${time(afterS)} level=warn ${rest} service=cluster subsystem=memberlist`
const cluster = (afterS, rest) => kit(afterS, `component=cluster ${rest}`, 'cluster.go:1')

const empty = (afterS) =>
  kit(afterS, 'msg="failed to read message type" err=EOF remote=10.9.0.1:5000')
const queue = (current) =>
  cluster(0, `msg="dropping messages because too many are queued" current=${current} limit=4096`)
const size = (count) => [cluster(0, `msg="gossip not settled" polls=0 before=0 now=${count}`)]
const unhealthy = (hosts) =>
  `at least 2 live replicas required, could only find 0 - unhealthy instances: ${hosts}`
const sync = (afterS, name = 'fig') =>
  bare(afterS, `memberlist: Initiating push/pull sync with: ${name} 10.0.0.3:7000`)
const bridged = (host) => [
  bare(0, `memberlist: Push/Pull with fig failed: dial tcp ${host}:8301: i/o timeout`),
  bare(20, `serf: EventMemberFailed: fig ${host}`),
  bare(30, `serf: EventMemberJoin: fig ${host}`),
]
const TIMEOUT = kit(
  0,
  'msg="WriteTo failed" addr=10.0.0.3:7946 err="dial tcp 10.0.0.3:7946: i/o timeout"',
)
const joined = (count) => bare(0, `memberlist fast-join finished joined_nodes=${count}`)
const other = (afterS) => kit(afterS, 'msg="compaction done"', 'compactor.go:1')
const REFUSED = '* Failed to join 10.0.0.2: dial tcp 10.0.0.2:8301: connect: connection refused'
const LOOKUP = cluster(
  0,
  'msg="failed to join cluster" err="* Failed to resolve am-0:9094: lookup am-0: no such host"',
)
const OWN_JOIN = bare(0, 'serf: EventMemberJoin: oak 10.0.0.1')
const NO_SERVERS = bare(1, 'agent: failed to sync remote state: No known Consul servers')
const TEMPO_SUSPECT = kit(
  0,
  'msg="Suspect tempo-ingester-1-0a1b2c3d has failed"',
  'memberlist_logger.go:1',
)
const OVER_TCP = 'Was able to connect to NAME but other probes failed, network may be misconfigured'
const refresh = (seed) =>
  [0, 15, 30].map((atS) => cluster(atS, `msg=refresh result=failure addr=${seed}:9094`))
const oldName = (...times) => [
  kit(0, 'msg="Using memberlist cluster node name" name=oak-0a1b2c3d'),
  joined(3),
  ...times.map((atS) => kit(atS, `msg="Got ping for unexpected node 'oak-ffff0000'"`)),
]
const refused = (seed) => `* Failed to join ${seed}: dial tcp ${seed}: connect: connection refused`
const alloyJoins = (seed, own = 12345) => [
  alloy(0, `msg="starting cluster node" peers=${seed} advertise_addr=10.0.0.1:${own}`),
  ...[1, 60, 120].map((atS) =>
    alloy(atS, `msg="failed to rejoin list of peers" err="${refused(seed)}"`),
  ),
]
const ALLOY_PEERS = alloy(0, 'msg="peers changed" peers_count=2 peers=oak,fig').replace(
  'warn',
  'info',
)
const dockerd = (afterS, text) => `time="${time(afterS)}" level=info msg="${text}"`
const afterManager = (afterS) => [
  dockerd(0, 'Manager shut down'),
  dockerd(afterS, 'Node 0a1b2c3d4e5f change state NodeActive --> NodeFailed'),
]
const BACKLOG = bare(900, 'serf: Event queue depth: 200')

/** The input, its verdict, and optionally the member that the first finding is about. */
const CASES = {
  'GET as a letter': [
    [kit(0, 'msg="unknown message type" msgType=G remote=10.9.0.1:5000')],
    'stray-traffic',
    '10.9.0.1',
  ],
  'GET in base64, from no address': [
    ['{"caller":"tcp_transport.go:1","msg":"TCPTransport: unknown message type","msgType":"Rw=="}'],
    'stray-traffic',
    null,
  ],
  'a TLS handshake in base64': [
    [kit(0, 'msg="unknown message type" msgType="Fg==" remote=10.9.0.1:5000')],
    'key-mismatch?',
  ],
  'empty connections at even intervals': [[0, 10, 22].map(empty), 'stray-traffic?'],
  'those at uneven intervals': [[0, 10, 23].map(empty), 'inconclusive'],
  'those in one burst': [[0, 0.1, 0.2].map(empty), 'inconclusive'],
  'a Consul with several addresses': [
    ['==> Multiple private IPv4 addresses found. Please configure one.'],
    'wrong-address',
  ],
  'a Nomad without an address': [
    ['error="Failed to resolve Serf advertise address \\":4648\\": lookup <nil>: no such host"'],
    'wrong-address',
  ],
  'an Alloy that falls back to localhost': [
    [
      alloy(
        0,
        'msg="could not find advertise address using network interfaces" err="no useable address found for interfaces [eth0]"',
      ),
    ],
    'wrong-address?',
  ],
  'a port that may not be opened': [
    [
      'Could not set up network transport: Failed to start TCP listener on "::" port 81: listen tcp [::]:81: bind: permission denied',
    ],
    'bind-failure',
  ],
  'the error of a join to an HTTP port': [
    ['==> received invalid msgType (72), expected pushPullMsg (6) from=10.0.0.2:8500'],
    'bad-seed',
  ],
  'a join that an RPC port resets': [
    [
      '* Failed to join 10.0.0.2:8300: read tcp 10.0.0.1:40000->10.0.0.2:8300: read: connection reset by peer',
    ],
    'bad-seed?',
  ],
  'a join that the gossip port resets': [
    [
      '* Failed to join 10.0.0.2:8301: read tcp 10.0.0.1:40000->10.0.0.2:8301: read: connection reset by peer',
    ],
    'inconclusive',
  ],
  'gossip on the RPC port': [
    [bare(0, 'agent.server.rpc: unrecognized RPC byte: byte=9')],
    'bad-seed?',
    null,
  ],
  'HTTP on the RPC port': [
    [bare(0, 'agent.server.rpc: unrecognized RPC byte: byte=71')],
    'inconclusive',
  ],
  "dskit's lookup of a gossip service": [
    [
      kit(
        0,
        'msg="failed to lookup IP addresses" host=logs-memberlist err="no such host"',
        'resolver.go:1',
      ),
    ],
    'bad-seed?',
  ],
  'its lookup of another service': [
    [
      kit(
        0,
        'msg="failed to lookup IP addresses" host=logs-memcached err="no such host"',
        'resolver.go:1',
      ),
    ],
    'inconclusive',
  ],
  'a refused join': [[REFUSED], 'unreachable?', '10.0.0.2:8301'],
  'a refused join at a start': [['==> Starting Consul agent...', bare(0, REFUSED)], 'inconclusive'],
  'a join that reached one seed of two': [[bare(0, REFUSED), joined(1)], 'inconclusive'],
  'one that reached two of three': [[bare(0, REFUSED), joined(2)], 'healthy'],
  'one connect timeout': [[TIMEOUT, other(10)], 'unreachable?'],
  'one that did not recur': [[TIMEOUT, other(11)], 'inconclusive'],
  'a queue that fills slowly': [[queue(4596)], 'alone?'],
  'a queue that fills quickly': [[queue(4597)], 'overload?'],
  'two Alertmanagers that list only themselves': [{ oak: size(1), yew: size(1) }, 'alone? alone?'],
  'one that another joined later': [{ oak: size(1), yew: size(2) }, 'inconclusive'],
  'a Consul client without a server': [[OWN_JOIN, NO_SERVERS], 'alone?'],
  'one that then joins': [
    [OWN_JOIN, NO_SERVERS, bare(1, 'serf: EventMemberJoin: yew 10.0.0.2')],
    'healthy',
  ],
  'one state sync each of three members': [
    { oak: [sync(0)], yew: [sync(1)], elm: [sync(2)] },
    'inconclusive',
  ],
  'a lookup that Alertmanager may still be retrying': [[LOOKUP, other(60)], 'bad-seed?'],
  'one that it stopped warning about': [[LOOKUP, other(61)], 'inconclusive'],
  'a cloud query that finds no seed': [
    [bare(0, 'agent: Join cluster failed, will retry: error="No servers to join"')],
    'alone?',
  ],
  'the expected size before an old banner': [
    [
      'bootstrap_expect > 0: expecting 3 servers',
      OWN_JOIN,
      bare(1, 'serf: EventMemberJoin: yew 10.0.0.2'),
    ],
    'healthy',
  ],
  'a server that waits for others': [
    [bare(0, 'agent: bootstrap_expect > 0: expecting 3 servers'), OWN_JOIN],
    'alone?',
  ],
  "an older version's unhealthy ring": [['err="too many failed ingesters"'], 'stale-member?', null],
  'a ring without a live replica': [
    ['at least 1 live replicas required, could only find 0'],
    'stale-member?',
    null,
  ],
  'a write to an empty ring': [['err="DoBatch: InstancesCount <= 0"'], 'alone?'],
  'one unhealthy instance': [[unhealthy('10.0.0.7:9095')], 'stale-member'],
  'one view in which all are unhealthy': [
    [unhealthy('10.0.0.7:9095,10.0.0.8:9095')],
    'stale-member? stale-member?',
  ],
  'a single binary that finds itself unhealthy': [
    ['at least 1 live replica required, could only find 0 - unhealthy instances: 127.0.0.1:9095'],
    'stale-member?',
  ],
  "Tempo's ingester in Loki's ring": [
    ['autoforget removed ingester tempo-ingester-4 from the ring'],
    'merged-clusters?',
  ],
  "Loki's own": [['autoforget removed ingester loki-ingester-4 from the ring'], 'inconclusive'],
  'a Loki that probes Tempo': [
    [kit(0, 'msg="Loki started"', 'loki.go:1'), TEMPO_SUSPECT],
    'merged-clusters?',
  ],
  'a Tempo log in a file named after Loki': [{ loki: [TEMPO_SUSPECT] }, 'unreachable?'],
  'gossip that a mesh gateway resets': [
    [
      wan(
        'Push/Pull with fig.dc2 failed: read tcp 10.0.0.1:40000->10.0.0.9:8443: read: connection reset by peer',
      ),
    ],
    'proxy?',
  ],
  'an incompatible member in a state sync': [
    [
      "[ERR] memberlist: Failed push/pull merge: Node 'fig' protocol version (0) is incompatible: [1, 5]",
    ],
    'foreign-cluster?',
    'fig',
  ],
  'a member that rejoins from a Docker bridge': [bridged('172.17.0.4'), 'wrong-address?'],
  'failed probes of one peer, whose errors have no address': [
    [0, 2].flatMap((atS) => [
      alloy(atS, 'msg="Failed fallback TCP ping: timeout 1s: i/o timeout"'),
      alloy(atS, 'msg="Suspect fig has failed, no acks received"'),
    ]),
    'unreachable?',
    'fig',
  ],
  'a TCP-only ack in Alloy': [[alloy(0, `msg="${OVER_TCP}"`)], 'unreachable?'],
  'one from a dskit pod': [[OVER_TCP.replace('NAME', 'loki-write-0-0a1b2c3d')], 'unreachable?'],
  'one from a host named loki': [[OVER_TCP.replace('NAME', 'loki-01')], 'udp-blocked?'],
  'failed refreshes of a name, without a reason': [refresh('am-1.peers'), 'bad-seed'],
  'those of an address': [refresh('10.0.0.2'), 'unreachable?', '10.0.0.2:9094'],
  'pings for its previous name after a restart': [[...oldName(5, 30, 60), sync(120)], 'healthy'],
  'those at the end of the log': [oldName(5, 30, 60), 'inconclusive'],
  'those that go on for minutes': [oldName(5, 100, 200, 300), 'wrong-address?'],
  'refused joins at a port that no member has': [alloyJoins('10.0.0.2:7000'), 'bad-seed?'],
  'those at its own port': [alloyJoins('10.0.0.2:7000', 7000), 'unreachable?'],
  'those at the default port': [alloyJoins('10.0.0.2:12345', 7000), 'unreachable?'],
  'an Alloy with peers': [[ALLOY_PEERS], 'healthy'],
  'one with an unknown cluster warning': [
    [ALLOY_PEERS, `ts=${time(9)} level=warn msg="state is odd" service=cluster`],
    'inconclusive',
  ],
  "dockerd's own leave": [afterManager(0.1), 'inconclusive'],
  'a failure after its demotion': [afterManager(30), 'unreachable?'],
  'a Serf backlog without peers': [[OWN_JOIN, BACKLOG], 'alone?'],
  'one whose start is missing': [[BACKLOG], 'overload?'],
}

test('advice for failed joins names the port of the seeds, and not CPU', () => {
  for (const seeds of [['10.0.0.2:7000'], ['10.0.0.2:7000', '10.0.0.3:7000', '10.0.0.4:7000']]) {
    const error = seeds.map(refused).join(' ')
    const [{ cause, advice }] = explained(
      [0, 20, 40].map((atS) =>
        kit(
          atS,
          `msg="joining memberlist cluster failed" err="${error}"`,
          'memberlist_client.go:1',
        ),
      ),
    ).findings
    assert.equal(cause, 'unreachable')
    assert.match(advice.fix, /address or port in memberlist.join_members/)
    assert.doesNotMatch(advice.fix, /CPU/)
  }
})

describe('a paste of', () => {
  for (const [name, [files, expected, member]] of Object.entries(CASES)) {
    test(`${name} is ${expected}`, () => {
      const result = explained(files)
      assert.equal(verdict(result), expected)
      if (member !== undefined) assert.equal(result.findings[0].member ?? null, member)
    })
  }
})

test('a member that rejoins from a routed network has no wrong address', () => {
  assert.doesNotMatch(verdict(explained(bridged('172.18.0.4'))), /wrong-address/)
})

test("Alloy's list of attempts to read a seed is a failed lookup, and not a missing port", () => {
  const error =
    'failed to find any valid join addresses: address peers: missing port in address\\nfailed to resolve SRV records: lookup peers on 10.0.0.53:53: no such host'
  const { findings } = explained([alloy(0, `msg="failed to refresh list of peers" err="${error}"`)])
  assert.match(findings[0].advice.confirm, /nslookup peers$/)
})

test('the port or the form of a name selects the settings of a product', () => {
  const fixOf = (peer, port) =>
    explained([
      `[ERR] memberlist: Push/Pull with ${peer} failed: dial tcp 10.0.0.3:${port}: i/o timeout`,
    ]).findings[0].advice
  const keyOf = (port) =>
    explained([
      `[ERR] memberlist: Decrypt packet failed: No installed keys could decrypt the message from=10.0.0.3:${port}`,
    ]).findings[0].advice.fix
  assert.deepEqual(
    [8301, 4648, 7000].map((port) => /\w+(?= keyring| operator)/.exec(keyOf(port))?.[0]),
    ['consul', 'nomad', undefined],
  )
  assert.doesNotMatch(JSON.stringify(fixOf('mimir-ingester-0-0a1b2c3d', 7946)), /UDP/)
})

test("every seed in dockerd's list of errors counts", () => {
  const errors = [2, 3, 4].map(
    (host) => `\\n* Failed to join 10.0.0.${host}: No installed keys could decrypt the message`,
  )
  const { findings } = explained([
    `time="${time(0)}" level=error msg="Failed to join memberlist [10.0.0.2] on retry: 3 error(s) occurred:\\n${errors.join('')}"`,
  ])
  assert.deepEqual(
    findings.map(({ cause, member }) => [cause, member]),
    [['key-mismatch', 'oak']],
  )
  assert.match(findings[0].advice.fix, /dockerd/)
})

test('a server that suspects its namesake in another datacenter is not that server', () => {
  const lines = [
    wan('Suspect web.east has failed, no acks received'),
    wan('Marking web.east as failed, suspect timeout reached (2 peer confirmations)'),
  ]
  assert.deepEqual(
    explained({ web: lines }).findings.map(({ member }) => member),
    ['web.east'],
  )
})
