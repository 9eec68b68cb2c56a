import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { diagnose } from '../../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../../analysis/explain/observation-store.ts'
import { diagnosisDocument } from '../../../analysis/explain/report/diagnosis-document.ts'
import { explainResult } from '../../../analysis/explain/report/explain-result.ts'
import { COLLECTORS, ENCODINGS, INVENTED, RUNTIMES, START_S } from '../../support/log-formats.ts'
import { readLogs } from '../../support/read-logs.ts'

function explained(files: Record<string, string | Uint8Array>) {
  const { observations, coverage } = readLogs(files, 2 ** 16)
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  const diagnosis = diagnose(store, coverage)
  const result = explainResult(diagnosis)
  const { verdict } = diagnosisDocument(diagnosis, { label: 'logs' })
  return { ...result, unread: result.coverage.unread ?? [], headline: verdict?.text ?? '' }
}

const at = (afterS: number, text: string): string =>
  `${new Date((START_S + afterS) * 1000).toISOString()} ${text}`
const JOINS = ['ash', 'elm'].map((name, index) =>
  at(index, `[INFO]  agent.server.serf.lan: serf: EventMemberJoin: ${name} 192.0.2.${index + 1}`),
)
const log = (...lines: string[]): string => `${[...JOINS, ...lines].join('\n')}\n`

test("every warning in the products' gossip code is understood, harmless or quoted", () => {
  const rows = readFileSync(new URL('../../fixtures/product-warnings.txt', import.meta.url), 'utf8')
    .split('\n')
    .filter((row) => row.includes(' => '))
  const actual = rows.map((row) => {
    const [line = ''] = row.split(' => ')
    const { observations, coverage } = readLogs({ log: line })
    const [quoted] = coverage[0]?.unread ?? []
    if (quoted !== undefined) return `${line} => ${quoted.isGossip ? 'gossip' : 'other'}`
    assert.equal(coverage[0]?.understood, 1, line)
    return `${line} => ${observations.length > 0 ? 'understood' : 'harmless'}`
  })
  assert.deepEqual(actual, rows)
})

describe('an unread warning', () => {
  test('prevents "healthy" if it is about gossip, the ring or membership', () => {
    for (const line of [
      '[WARN]  agent.client: server has joined the wrong cluster: wrong datacenter: server=fir',
      'level=warn caller=basic_lifecycler.go:1 msg="failed to heartbeat instance in the ring"',
      '{"@level":"error","@module":"nomad","@message":"peer has bootstrap mode. Expect disabled"}',
      'E0309 10:00:09.000000 1 main.go:1] the gossip thread is stuck',
    ]) {
      const { status, unread } = explained({ ash: log(at(9, line)) })
      assert.equal(status, 'inconclusive', line)
      assert.partialDeepStrictEqual(unread, [{ count: 1, line: 3, isGossip: true }])
    }
  })

  test('of another component is redacted, and only qualifies the headline', () => {
    const { status, unread, headline, coverage } = explained({
      ash: log(
        ...Array.from({ length: 600 }, (_, n) => at(n + 2, '[INFO]  agent: Synced')),
        at(700, '[WARN]  agent: Request failed: token=hunter2 error="connection reset by peer"'),
        at(701, '[WARN]  agent: ring buffer overrun'),
        at(702, '[WARN]  agent: ring buffer overrun'),
      ),
    })
    assert.equal(status, 'healthy')
    assert.deepEqual(
      unread.map(({ count, member }) => [count, member]),
      [
        [2, 'ash'],
        [1, 'ash'],
      ],
    )
    assert.match(headline, /\b3 other warnings/)
    assert.doesNotMatch(JSON.stringify(coverage), /hunter2/)
  })

  test('of the gossip layer is also classified by its inner error', () => {
    const failures = [10, 20, 30].map((atS) =>
      at(
        atS,
        '[ERR] memberlist: Novel failure: no installed keys could decrypt it from=192.0.2.2:5',
      ),
    )
    assert.partialDeepStrictEqual(explained({ ash: log(...failures) }), {
      findings: [{ cause: 'key-mismatch' }],
      unread: [{ count: 3 }],
    })
  })

  test("of any component is a finding if the member's own process has run out of files", () => {
    const causes = (program: string, error: string): string[] =>
      explained({
        all: [
          ...JOINS.map((line) => at(1, `ash consul[7]: ${line}`)),
          at(9, `ash ${program}[7]: [ERROR] agent.http: failed: error="${error}"`),
        ].join('\n'),
      }).findings.map(({ cause }) => cause)
    const error = 'accept tcp [::]:8500: accept4: too many open files'
    assert.deepEqual(causes('consul', error), ['overload'])
    assert.deepEqual(causes('consul', `rpc error making call: ${error}`), [])
    assert.deepEqual(causes('backup', error), [])
  })

  test('includes errors of a closed gossip port that outlast a shutdown', () => {
    const closed = (atS: number): string =>
      at(
        atS,
        '[ERR] memberlist: Failed to send ping: write udp 192.0.2.1:8301->192.0.2.2:8301: use of closed network connection',
      )
    const restart = at(50, '[INFO] serf: EventMemberJoin: ash 192.0.2.1')
    assert.equal(explained({ ash: log(closed(9), closed(69)) }).status, 'healthy')
    assert.equal(explained({ ash: log(closed(9), closed(70)) }).status, 'inconclusive')
    assert.equal(explained({ ash: log(closed(9), restart, closed(70)) }).status, 'healthy')
  })

  test('includes Raft errors that last and that no problem explains', () => {
    const errors = (count: number): string[] =>
      Array.from({ length: count }, (_, n) =>
        at(5 + n * 20, '[ERROR] agent: Coordinate update error: error="No cluster leader"'),
      )
    const end = at(300, '[INFO]  agent: Synced')
    assert.partialDeepStrictEqual(explained({ ash: log(...errors(9), end) }).unread, [{ count: 9 }])
    assert.deepEqual(explained({ ash: log(...errors(2), end) }).unread, [])
  })
})

test('the groups are the same however the log is wrapped, ordered or encoded', () => {
  const texts = (host: string): string[] => [
    ...JOINS,
    ...[3, 4, 5].map((n) => at(n, `[WARN]  agent: Check ${n} failed: error="EOF"`)),
    ...(host === 'elm' ? [6, 7] : []).map((n) =>
      at(n, `[WARN]  agent: Check ${n} failed: error="EOF"`),
    ),
    ...(host === 'ash' ? [8] : []).map((n) =>
      at(n, '[ERROR] agent: Check 1 failed: error="timeout"'),
    ),
  ]
  const lines = ['ash', 'elm'].flatMap((host) =>
    texts(host).map(
      (text, n) => ({ atS: START_S + n, host, level: 'info', message: '', text }) as const,
    ),
  )
  const plain = COLLECTORS['kubectl'] as (typeof COLLECTORS)[string]
  const { headings, xml } = INVENTED
  const files = [
    ...Object.entries({ ...COLLECTORS, headings, xml }).map(([name, write]) => [
      name,
      write?.(lines),
    ]),
    ...Object.entries(RUNTIMES).map(([name, wrap]) => [
      name,
      plain(lines.map((line) => ({ ...line, text: wrap(line) }))),
    ]),
    ...Object.entries(ENCODINGS).map(([name, encode]) => [name, encode(plain(lines.toReversed()))]),
  ] as [string, string | Uint8Array][]
  for (const [name, all] of files)
    assert.deepEqual(
      explained({ all }).unread.map(({ message, count, member }) => [message, count, member]),
      [
        ['Check 3 failed: error="EOF"', 8, 'elm'],
        ['Check 1 failed: error="timeout"', 1, 'ash'],
      ],
      name,
    )
})

test('a frequent message and a rare gossip warning survive among very many distinct messages', () => {
  const word = (n: number): string => `${n}`.replace(/\d/g, (digit) => 'abcdefghij'[+digit] ?? '')
  const lines = Array.from({ length: 20_000 }, (_, n) =>
    at(9, `[WARN]  agent: ${n % 1000 === 999 ? 'Frequent' : word(n)} problem`),
  )
  const { unread, coverage, status } = explained({ ash: log(at(5, '[WARN] serf: Odd'), ...lines) })
  assert.partialDeepStrictEqual(unread[0], { message: 'Frequent problem', count: 20 })
  assert.deepEqual([status, unread.length, coverage.unreadCount], ['inconclusive', 101, 20_001])
})

describe('a fatal error', () => {
  const noise = [3, 4].map((atS) => at(atS, '[WARN]  agent: Check is now critical'))

  test('at the end of a log comes first, and prevents "healthy"', () => {
    for (const line of [
      'panic: runtime error: index out of range',
      'Killed',
      '==> Error starting agent: listen tcp :8500: bind: address already in use',
      at(9, 'level=fatal msg="cannot open the database"'),
      at(9, 'level=error caller=log.go:1 msg="error running loki" err="mkdir /wal: denied"'),
    ]) {
      const { status, unread, headline } = explained({ ash: log(...noise, line) })
      assert.equal(status, 'inconclusive', line)
      assert.partialDeepStrictEqual(unread, [{ isFatal: true, member: 'ash' }, { count: 2 }])
      assert.ok(headline.endsWith(unread[0]?.message ?? '?'), headline)
    }
  })

  test('comes before an unconfirmed incident', () => {
    const death = at(5, '[INFO] serf: EventMemberFailed: elm 192.0.2.2')
    const { status, headline } = explained({ ash: log(death, 'panic: out of range') })
    assert.equal(status, 'problems')
    assert.match(headline, /panic: out of range$/)
  })

  test('is only quoted if the log goes on, or if it is from another program on the host', () => {
    const syslog = (program: string, text: string): string => at(9, `ash ${program}[7]: ${text}`)
    const joins = JOINS.map((line) => syslog('consul', line))
    const endsWith = (line: string) => explained({ all: [...joins, line].join('\n') })
    for (const result of [
      explained({ ash: log('panic: out of range', at(90, '[INFO]  agent: Synced')) }),
      endsWith(syslog('backup', 'panic: out of range')),
    ])
      assert.partialDeepStrictEqual(result, { status: 'healthy', unread: [{ isFatal: false }] })
    const killed = 'consul.service: Main process exited, code=killed, status=9/KILL'
    assert.equal(endsWith(syslog('systemd', killed)).unread[0]?.isFatal, true)
  })

  test('includes a failed exit under systemd, unless the member was told to stop', () => {
    const statusAfter = (last: string, exit: string): string =>
      explained({
        all: [
          ...[...JOINS, at(8, last)].map((line) => at(8, `ash consul[7]: ${line}`)),
          at(9, `ash systemd[1]: consul.service: Main process exited, code=exited, status=${exit}`),
        ].join('\n'),
      }).status
    assert.equal(statusAfter('[INFO]  agent: Synced', '1/FAILURE'), 'inconclusive')
    assert.equal(statusAfter('[INFO]  agent: Synced', '0/SUCCESS'), 'healthy')
    assert.equal(statusAfter('[WARN] serf: Shutdown without a Leave', '1/FAILURE'), 'healthy')
  })
})

describe('missing evidence prevents "healthy"', () => {
  test('if the kubelet sent an error in place of a log', () => {
    const elm = '[pod/elm/app] unable to retrieve container logs for containerd://0a1b'
    assert.equal(explained({ ash: log() }).status, 'healthy')
    assert.equal(explained({ ash: log(), elm }).status, 'inconclusive')
  })

  test('if a member may have joined only itself', () => {
    const alone = (name: string): string =>
      `${at(0, `[INFO] serf: EventMemberJoin: ${name}`)}\n${at(1, '[INFO] agent: (LAN) joined: number_of_nodes=1')}`
    assert.equal(explained({ a: alone('ash'), b: alone('elm') }).status, 'inconclusive')
    assert.equal(explained({ a: log(), b: alone('fir') }).status, 'inconclusive')
    assert.equal(explained({ a: log(), b: alone('elm') }).status, 'healthy')
    const leaderless = [
      '[INFO] agent: (LAN) joined: 1 Err: <nil>',
      '[ERR] agent: No cluster leader',
    ]
    assert.equal(
      explained({ a: leaderless.map((line) => at(0, line)).join('\n') }).status,
      'inconclusive',
    )
  })
})

test('a failed lookup is a problem only once Alertmanager has retried it', () => {
  const start = at(0, 'level=info caller=main.go:1 msg="Starting Alertmanager"')
  const failure = (atS: number): string =>
    at(
      atS,
      'level=warn component=cluster msg="failed to join cluster" err="lookup am-0: no such host"',
    )
  assert.equal(explained({ am: [start, failure(0)].join('\n') }).status, 'inconclusive')
  assert.equal(explained({ am: [start, failure(0), failure(10)].join('\n') }).status, 'problems')
})

test('failed connections are harmless only if their target is known to have left', () => {
  const refused = at(
    20,
    '[ERR] memberlist: Push/Pull with elm failed: dial tcp 192.0.2.2:8301: connect: connection refused',
  )
  const harmless = (departure: string): number =>
    explained({ ash: log(at(19, departure), refused) }).harmless?.length ?? 0
  assert.equal(harmless('[INFO] serf: EventMemberLeave: elm 192.0.2.2'), 1)
  assert.equal(harmless('level=debug component=cluster received=NotifyLeave node=elm'), 0)
})

test('the lines of a private key are not quoted', () => {
  const body = Buffer.from(Array.from({ length: 110 }, (_, at) => (at * 89 + 7) % 256)).toString(
    'base64',
  )
  const lines = body.match(/.{1,64}/g) ?? []
  const [begin, end] = ['BEGIN', 'END'].map((word) => `-----${word} RSA PRIVATE KEY-----`)
  const [full = '', last = ''] = [lines[0], lines.at(-1)]
  const encrypted = [begin, 'Proc-Type: 4,ENCRYPTED', last, end].join('\n')
  const [info, error] = ['INFO', 'ERROR'].map((level) => (text) => `[${level}] agent: ${text}`)
  for (const entries of [
    [info(begin), info(full), error(last), info(end)],
    [info(end), error(last), info(full), info(begin)],
    [info(begin), JSON.stringify({ level: 'error', msg: 'bad key', err: last }), info(end)],
    [JSON.stringify({ level: 'error', msg: encrypted })],
    // A filter kept one line and neither marker.
    [error(full)],
  ]) {
    const text = log(...[...entries, error('cannot reach DiskCache')].map((entry) => at(5, entry)))
    const quotes = explained({ log: text })
      .unread.map(({ message }) => message)
      .join('\n')
    assert.ok(!quotes.includes(full) && !quotes.includes(last), quotes)
    assert.match(quotes, /\[redacted\]/)
    assert.match(quotes, /cannot reach DiskCache/)
  }
})
