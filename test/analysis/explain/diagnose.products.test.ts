import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { explained, verdict } from '../../support/explained.ts'
import { START_S } from '../../support/log-formats.ts'

const time = (afterS) => new Date((START_S + afterS) * 1000).toISOString()
const kit = (afterS, level, rest, caller = 'memberlist_client.go:1') =>
  `ts=${time(afterS)} caller=${caller} level=${level} ${rest}`
const hc = (afterS, text, pool = 'lan') =>
  `${time(afterS)} [INFO]  agent.server.memberlist.${pool}: ${text}`
const every = (stepS, count, line, fromS = 100) =>
  Array.from({ length: count }, (_, index) => line(fromS + index * stepS))

const dskit = (name, seeds = 'dns+ring:7946') => [
  kit(
    0,
    'info',
    `msg="Using memberlist cluster label and node name" cluster_label= node=${name}-0a1b2c3d`,
  ),
  kit(0, 'info', `msg="joining memberlist cluster" join_members=${seeds}`),
]
const JOINED = kit(1, 'info', 'msg="joining memberlist cluster succeeded" reached_nodes=3')
const IDLE = kit(900, 'info', 'msg="compaction done"', 'compactor.go:1')
const ringError = (error) => (atS) =>
  kit(atS, 'warn', `msg="request failed" err="${error}"`, 'push.go:1')
const CONSUL = ['oak 10.0.0.1', 'yew 10.0.0.2', 'fig 10.0.0.3'].map((member) =>
  hc(0, `serf: EventMemberJoin: ${member}`),
)
const CONFLICT =
  'memberlist: Conflicting address for fig. Mine: 10.0.0.3:8301 Theirs: 10.0.0.9:8301'
const PLAINTEXT = (atS) =>
  hc(
    atS,
    'memberlist: failed to receive: Encryption is configured but remote state is not encrypted from=10.0.0.3:40001',
  )
const alertmanager = (size) => [
  kit(0, 'info', 'msg="Starting Alertmanager"', 'main.go:1'),
  kit(
    2,
    'info',
    `component=cluster msg="gossip not settled" polls=0 before=0 now=${size}`,
    'cluster.go:1',
  ),
]
const QUEUE = (atS) =>
  kit(
    atS,
    'warn',
    'component=cluster msg="dropping messages because too many are queued"',
    'delegate.go:1',
  )
const alloy = (atS, level, rest) => `ts=${time(atS)} level=${level} ${rest} service=cluster`
const BOOTSTRAP = alloy(0, 'warn', 'msg="failed to connect to peers; bootstrapping a new cluster"')
const peers = (count) => alloy(5, 'info', `msg="peers changed" peers_count=${count} peers=a`)

const CASES = {
  'a port in use': [
    [
      ...dskit('oak'),
      kit(
        0,
        'error',
        'msg="module failed" err="failed to create transport: failed to start TCP listener on x port 7946: listen tcp 0.0.0.0:7946: bind: address already in use"',
      ),
    ],
    'bind-failure',
  ],
  'an HTTP port in use': [
    [
      ...dskit('oak'),
      JOINED,
      kit(2, 'error', 'err="listen tcp :3100: bind: address already in use"', 'server.go:1'),
    ],
    'healthy',
  ],
  'a seed without a port': [
    [
      ...dskit('oak'),
      kit(
        1,
        'warn',
        'msg="failed to resolve members" addrs=dns+ring err="missing port in address given for dns lookup: ring"',
      ),
    ],
    'bad-seed',
  ],
  'a seed that does not resolve': [
    every(30, 3, (atS) =>
      hc(
        atS,
        'memberlist: Failed to resolve seeds.example: lookup seeds.example on 10.0.0.53:53: no such host',
      ),
    ),
    'bad-seed',
  ],
  'a seed that resolves a moment later': [
    [hc(-5, 'memberlist: Failed to resolve s.example: lookup s.example: no such host'), ...CONSUL],
    'healthy',
  ],
  'a seed that answers in HTTP': [
    [
      hc(
        0,
        '* Failed to join 10.0.0.2:8500: received invalid msgType (72), expected pushPullMsg (6)',
      ),
    ],
    'bad-seed',
  ],
  "a seed at a port that its member's log does not have": [
    {
      oak: every(30, 3, (atS) =>
        hc(
          atS,
          '* Failed to join 10.0.0.2:8310: dial tcp 10.0.0.2:8310: connect: connection refused',
        ),
      ),
      yew: ["Node name: 'yew'", 'Cluster Addr: 10.0.0.2 (LAN: 8301, WAN: 8302)', CONSUL[1]],
    },
    'bad-seed?',
  ],
  'one HTTP request on the gossip port': [
    [...CONSUL, hc(60, 'memberlist: Received invalid msgType (71) from=10.9.0.1:5000')],
    'stray-traffic',
  ],
  'three empty connections from outside': [
    [
      ...CONSUL,
      ...every(10, 3, (atS) =>
        hc(
          atS,
          'memberlist: failed to receive: read tcp 10.0.0.1:8301->10.9.0.1:5000: read: connection reset by peer from=10.9.0.1:5000',
        ),
      ),
    ],
    'stray-traffic?',
  ],
  'two of them': [
    [
      ...CONSUL,
      ...every(10, 2, (atS) =>
        hc(
          atS,
          'memberlist: failed to receive: read tcp 10.0.0.1:8301->10.9.0.1:5000: read: connection reset by peer from=10.9.0.1:5000',
        ),
      ),
    ],
    'inconclusive',
  ],
  "plaintext from a healthy member's host": [
    [...CONSUL, ...every(20, 3, PLAINTEXT)],
    'stray-traffic?',
  ],
  'the same, too briefly to be sure of its health': [
    [...CONSUL, ...every(10, 3, PLAINTEXT)],
    'key-mismatch?',
  ],
  'the same from a member that only lists itself': [
    { oak: [...CONSUL.slice(0, 2), ...every(20, 3, PLAINTEXT)], fig: [CONSUL[2]] },
    'key-mismatch?',
  ],
  'the same from a member that is then suspected': [
    [...CONSUL, ...every(20, 3, PLAINTEXT), hc(110, 'memberlist: Suspect fig has failed')],
    'key-mismatch?',
  ],
  'connections that a sidecar closes': [
    [
      ...dskit('oak'),
      JOINED,
      ...every(5, 2, (atS) =>
        kit(
          atS,
          'warn',
          'msg="failed to read message type" err=EOF remote=127.0.0.6:41000',
          'tcp_transport.go:1',
        ),
      ),
    ],
    'proxy',
  ],
  'a state sync that is answered in HTTP': [
    [
      ...CONSUL,
      ...every(30, 2, (atS) =>
        hc(
          atS,
          'memberlist: Push/Pull with fig failed: received invalid msgType (72), expected pushPullMsg (6)',
        ),
      ),
    ],
    'proxy',
  ],
  'a member that returns at a new address': [
    [...CONSUL, hc(60, `${CONFLICT} Old state: 1`), hc(99, 'serf: EventMemberJoin: fig 10.0.0.9')],
    'address-change',
  ],
  'a second live member of one name': [
    [...CONSUL, hc(60, `${CONFLICT} Old state: 0`)],
    'name-conflict',
  ],
  'an unhealthy instance in the ring': [
    [
      ...dskit('oak'),
      JOINED,
      ringError(
        'at least 2 live replicas required, could only find 1 - unhealthy instances: 10.0.0.7:9095',
      )(500),
    ],
    'stale-member',
  ],
  'an empty ring': [[...dskit('oak'), JOINED, ...every(60, 3, ringError('empty ring'))], 'alone'],
  'an empty ring in the first seconds': [
    [...dskit('oak'), JOINED, ...every(25, 3, ringError('empty ring'), 2), IDLE],
    'healthy',
  ],
  'an empty ring for over a minute after the start': [
    [...dskit('oak'), JOINED, ...every(35, 3, ringError('empty ring'), 2), IDLE],
    'alone',
  ],
  'an empty ring behind a bad seed': [
    [
      ...dskit('oak'),
      kit(
        1,
        'warn',
        'msg="failed to resolve members" addrs=dns+ring err="missing port in address"',
      ),
      ...every(60, 3, ringError('empty ring')),
    ],
    'bad-seed',
  ],
  "another product's instance in the ring": [
    [
      ...dskit('oak'),
      JOINED,
      ringError('rpc error: code = Unimplemented desc = unknown service logproto.Pusher')(99),
    ],
    'merged-clusters',
  ],
  'an unknown codec alone': [
    [
      ...dskit('oak'),
      JOINED,
      kit(99, 'error', 'msg="failed to decode received value, unknown codec" codec=x'),
    ],
    'merged-clusters?',
  ],
  'a full queue without peers': [[...alertmanager(1), ...every(900, 2, QUEUE)], 'alone'],
  'a full queue with peers': [[...alertmanager(3), ...every(900, 2, QUEUE)], 'overload'],
  'a single Alertmanager': [alertmanager(1), 'healthy'],
  'a quiet Alertmanager with peers, at info level': [alertmanager(3), 'inconclusive'],
  'a single Consul agent': [CONSUL.slice(0, 1), 'healthy'],
  'an Alloy that fails to join': [[BOOTSTRAP, peers(1)], 'alone?'],
  'an Alloy that others join later': [[BOOTSTRAP, peers(3)], 'healthy'],
  'three state syncs without an error': [
    every(30, 3, (atS) => hc(atS, 'memberlist: Initiating push/pull sync with: fig 10.0.0.3:8301')),
    'healthy',
  ],
  'two of those': [
    every(30, 2, (atS) => hc(atS, 'memberlist: Initiating push/pull sync with: fig 10.0.0.3:8301')),
    'inconclusive',
  ],
  'a message under an unknown key': [
    [
      `T=${START_S} L=WARN M="memberlist: handler queue full, dropping message"`,
      `T=${START_S + 9} L=WARN M="handler queue full, dropping message"`,
    ],
    'overload',
  ],
}

describe('the diagnosis of', () => {
  for (const [name, [files, expected]] of Object.entries(CASES)) {
    test(`${name} is ${expected}`, () => assert.equal(verdict(explained(files)), expected))
  }
})

const adviceFor = (...input) => explained(...input).findings[0].advice
const timeouts = (address, pool) =>
  every(60, 6, (atS) =>
    hc(atS, `memberlist: Push/Pull with fig failed: dial tcp ${address}: i/o timeout`, pool),
  )

describe('advice', () => {
  test('has the port that was dialled', () => {
    for (const [address, pool] of [
      ['10.0.0.3:18302', 'wan'],
      ['10.0.0.3:18301', 'lan'],
    ]) {
      const ports = JSON.stringify(adviceFor(timeouts(address, pool))).match(/\d{4,5}/g)
      assert.deepEqual([...new Set(ports)], [address.split(':')[1]])
    }
  })

  test("has the setting of Consul's pool", () => {
    const unresolved = (pool) =>
      every(30, 3, (atS) =>
        hc(atS, 'memberlist: Failed to resolve s.example: lookup s.example: no such host', pool),
      )
    const settings = ['lan', 'wan'].map(
      (pool) => /retry_join\w*/.exec(adviceFor(unresolved(pool)).fix)[0],
    )
    assert.deepEqual(settings, ['retry_join', 'retry_join_wan'])
  })

  test('has the setting of the product that wrote the log, by its name or its own messages', () => {
    const few = every(60, 2, ringError('at least 2 live replicas required, could only find 1'))
    const settingOf = (name, ...more) =>
      /[\w.]*replication_factor/.exec(adviceFor([...more, ...dskit(name), JOINED, ...few]).fix)[0]
    assert.deepEqual(
      [
        settingOf('loki-write-0'),
        settingOf('mimir-ingester-0'),
        settingOf('ingester-0', kit(0, 'info', 'msg="Starting Tempo"', 'main.go:1')),
        settingOf('ingester-0'),
      ],
      [
        'common.replication_factor',
        'ingester.ring.replication_factor',
        'ingester.lifecycler.ring.replication_factor',
        'replication_factor',
      ],
    )
  })

  test('never mentions a protocol that the product does not gossip over', () => {
    const overTcp = every(1, 9, (atS) =>
      alloy(
        atS,
        'warn',
        `msg="Was able to connect to a${atS % 3} over TCP but UDP probes failed" subsystem=memberlist`,
      ),
    )
    assert.doesNotMatch(JSON.stringify(adviceFor([peers(4), ...overTcp])), /UDP/i)
  })

  test("uses kubectl with the member's pod, if the input came from Kubernetes", () => {
    const log = [
      ...dskit('oak'),
      kit(
        1,
        'warn',
        'msg="failed to resolve members" addrs=dns+ring err="missing port in address"',
      ),
    ]
    assert.match(
      adviceFor(log, { namespace: 'logs', pods: ['oak'] }).confirm,
      /kubectl -n logs describe pod oak$/,
    )
    assert.doesNotMatch(adviceFor(log).confirm, /kubectl/)
  })
})

test('failed joins at the start are listed as harmless', () => {
  const early = hc(
    -5,
    '* Failed to join 10.0.0.2:8301: dial tcp 10.0.0.2:8301: connect: connection refused',
  )
  assert.deepEqual(
    [explained([early, ...CONSUL]).harmless.length, explained(CONSUL).harmless.length],
    [1, 0],
  )
})
