import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { explained } from '../../support/explained.ts'

const line = (afterS: number, text: string): string =>
  `${new Date(Date.UTC(2026, 0, 5, 9, 0, afterS)).toISOString()} [WARN] memberlist: ${text}`
const every = (stepS: number, count: number, text: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => line(index * stepS, text(index)))

const SUSPECT = 'Suspect fig has failed, no acks received'
const DEAD = 'Marking fig as failed, suspect timeout reached (2 peer confirmations)'
const REFUTE = 'Refuting a suspect message (from: oak)'
const TIMEOUT = 'Push/Pull with fig failed: dial tcp 10.0.0.3:8301: i/o timeout'
const tcpOnly = (peer: string): string => `Was able to connect to ${peer} but other probes failed`

/** The first finding's cause, followed by its candidates. */
function causes(files: string[] | Record<string, string[]>): string[] {
  const [finding] = explained(files).findings
  return finding === undefined ? [] : [finding.cause, ...(finding.candidates ?? [])]
}

describe('candidates', () => {
  test('include a stall only if no peer would have logged its accepted connection', () => {
    assert.deepEqual(causes([line(0, DEAD)]), ['unreachable', 'down', 'partition', 'stalled'])
    assert.deepEqual(causes([line(0, SUSPECT), line(4, DEAD)]), [
      'unreachable',
      'down',
      'partition',
      'wrong-address',
    ])
  })

  test('omit a stopped process if the failures are its own', () => {
    const log = every(3, 5, (index) => `Suspect peer-${index} has failed, no acks received`)
    assert.deepEqual(causes(log), ['unreachable', 'partition', 'stalled', 'packet-loss'])
  })

  test('of a failed join follow from its error', () => {
    const join = (error: string) =>
      causes(every(30, 4, () => `Failed to join 10.0.0.3: dial tcp 10.0.0.3:8301: ${error}`)).slice(
        1,
      )
    assert.deepEqual(join('connect: connection refused'), ['down', 'bad-seed'])
    assert.deepEqual(join('i/o timeout'), ['partition', 'down', 'bad-seed'])
  })

  test('of blocked UDP depend on which end wrote the only log', () => {
    assert.deepEqual(causes(every(1, 6, (index) => tcpOnly(`peer-${index}`))).slice(1), [
      'udp-blocked',
      'wrong-address',
      'packet-loss',
    ])
    assert.deepEqual(causes(every(5, 6, () => tcpOnly('fig'))).slice(1), [
      'udp-blocked',
      'send-failure',
      'packet-loss',
    ])
  })

  test('omit a stopped process if most missed acks led to no suspicion', () => {
    const missed = (count: number) => [
      ...every(10, count, () => 'Failed ping: fig (timeout reached)'),
      line(10 * count - 9, SUSPECT),
    ]
    assert.deepEqual(causes(missed(3)).slice(1), ['down', 'partition', 'wrong-address'])
    assert.deepEqual(causes(missed(4)).slice(1), ['packet-loss', 'stalled'])
  })

  test('of one stalled sync include a scraper only if the connection was inbound', () => {
    const error = 'read tcp 10.0.0.1:8301->10.0.0.3:4711: i/o timeout'
    const inbound = line(0, `failed to receive: ${error} from=10.0.0.3:4711`)
    assert.deepEqual(causes([line(0, `Push/Pull with fig failed: ${error}`)]).slice(1), [
      'mtu',
      'stalled',
      'packet-loss',
    ])
    assert.deepEqual(causes([inbound]).slice(1), ['mtu', 'stalled', 'stray-traffic'])
    assert.deepEqual(causes([inbound, line(301, 'Stream connection from=10.0.0.4:4712')]), [])
  })

  test('include blocked TCP instead of loss if gossip uses only TCP', () => {
    const log = every(30, 3, () => 'Refuting a suspect message (from: loki-read-0-0a1b2c3d)')
    const suspicions = [1, 2].map((peer) =>
      line(peer, `Suspect loki-write-${peer}-0a1b2c3d has failed, no acks received`),
    )
    assert.deepEqual(causes([...log, ...suspicions].sort()).slice(1), [
      'stalled',
      'tcp-blocked',
      'wrong-address',
    ])
  })

  test('are absent if the evidence shows the cause', () => {
    const refused = line(
      2,
      'Push/Pull with fig failed: dial tcp 10.0.0.3:8301: connect: connection refused',
    )
    assert.deepEqual(causes([line(0, SUSPECT), refused, line(4, DEAD)]), ['down'])
  })
})

test('a member that fails its probes and logs ring errors is not the stale entry', () => {
  const findings = explained([
    ...every(5, 4, (index) => `Suspect peer-${index} has failed, no acks received`),
    'level=warn ts=2026-01-05T09:01:00Z msg="push failed" err="too many unhealthy instances in the ring"',
  ]).findings
  assert.deepEqual(
    findings.map(({ cause, member }) => [cause, member]),
    [['unreachable', 'oak']],
  )
})

test('a member that keeps refuting has not recovered with its last refutation', () => {
  const hasEnded = (count: number): boolean =>
    explained([...every(30, count, () => REFUTE), line(200, 'agent: Synced node info')])
      .incidents?.[0]?.endedAtS !== null
  assert.deepEqual([2, 3].map(hasEnded), [true, false])
})

describe('a symptom gives way to a cause', () => {
  test('if Raft is refused by a member that is declared dead, but not if it times out', () => {
    const cause = (error: string) =>
      causes([
        line(0, 'serf: EventMemberJoin: fig 10.0.0.3'),
        line(
          60,
          `raft: failed to heartbeat to: peer=10.0.0.3:8300 error="dial tcp 10.0.0.3:8300: ${error}"`,
        ),
        line(61, SUSPECT),
        line(65, DEAD),
      ])[0]
    assert.deepEqual(
      [cause('connect: connection refused'), cause('i/o timeout')],
      ['down', 'unreachable'],
    )
  })

  test('if a member keeps refuting while no probe or connection reaches it', () => {
    const cause = (suspicions: number) =>
      causes({
        oak: [...every(3, suspicions, () => SUSPECT), line(16, TIMEOUT)],
        fig: every(3, suspicions, () => REFUTE),
      })
    assert.deepEqual(cause(6), ['partition', 'partition', 'wrong-address'])
    assert.equal(cause(5)[0], 'unreachable')
  })

  test('if writes to several peers time out at the same moment', () => {
    const cause = (stepS: number) =>
      causes([
        ...every(
          stepS,
          3,
          (index) =>
            `Failed to send ack: write tcp 10.0.0.1:8301->10.0.0.${index + 2}:40000: i/o timeout`,
        ),
        line(3 * stepS, REFUTE),
      ])[0]
    assert.deepEqual([cause(0), cause(5)], ['stalled', 'unreachable'])
  })
})

test('rare acks over TCP are loss, because a blocked port fails every round', () => {
  const cause = (stepS: number) => causes(every(stepS, 4, () => tcpOnly('fig')))[0]
  assert.deepEqual([cause(590), cause(610)], ['udp-blocked', 'packet-loss'])
})

test('a peer that hangs up on fallback pings is running, and is named if it was suspected', () => {
  const log = every(2, 8, (index) => (index % 2 === 0 ? 'Failed fallback TCP ping: EOF' : SUSPECT))
  assert.deepEqual(causes(log), ['unknown', 'wrong-address', 'key-mismatch', 'proxy'])
  assert.equal(explained(log).findings[0]?.member, 'fig')
})
