/** "Healthy" and "resolved" need evidence. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { explained, verdict } from '../../support/explained.ts'
import { ALIVE, diagnosed } from '../../support/planted-observations.ts'
import { captured } from '../../support/thresholds.ts'

const RUNS = { seed: 1, numRuns: 40 }
const START_MS = Date.UTC(2026, 2, 9, 10)
const iso = (atS: number) => new Date(START_MS + atS * 1000).toISOString()
const serf = (atS: number, text: string) => `${iso(atS)} [INFO] ${text}`
const loki = (atS: number, fields: string) =>
  `level=info ts=${iso(atS)} caller=memberlist_client.go:1 ${fields}`
const lokiLog = (name: string, seeds: string, reached: number) => [
  loki(0, `msg="Using memberlist cluster label and node name" node=${name}-1a2b3c4d`),
  loki(1, `msg="joining memberlist cluster" join_members=${seeds}`),
  loki(2, `msg="joining memberlist cluster succeeded" reached_nodes=${reached}`),
]
const stored = (path: string) => {
  const bytes = readFileSync(new URL(`../../fixtures/${path}`, import.meta.url))
  return `${path.endsWith('.gz') ? gunzipSync(bytes) : bytes}`.trimEnd().split('\n')
}

describe('members reached each other', () => {
  for (const [seeds, reached, status] of [
    ['127.0.0.1:7946', 1, 'inconclusive'],
    ['localhost', 2, 'inconclusive'],
    ['[::1]:7946,0.0.0.0:7946', 2, 'inconclusive'],
    ['loki-memberlist', 1, 'inconclusive'],
    ['loki-memberlist', 2, 'healthy'],
    ['127.0.0.1:7946,127.0.0.1:7947', 2, 'healthy'],
    ['192.0.2.1:7946', 1, 'healthy'],
    ['loki-0.loki-headless:7946', 1, 'healthy'],
  ] as const) {
    test(`two members that each reached ${reached} through ${seeds} are ${status}`, () => {
      const files = { a: lokiLog('loki-0', seeds, reached), b: lokiLog('loki-1', seeds, reached) }
      assert.equal(verdict(explained(files)), status)
    })
  }

  test('a member that joined only loopback is named beside members that met', () => {
    const { status, reasons } = explained({
      a: lokiLog('loki-0', 'loki-memberlist', 2),
      b: lokiLog('loki-1', 'loki-memberlist', 2),
      c: lokiLog('loki-2', '127.0.0.1', 1),
    })
    assert.equal(status, 'inconclusive')
    assert.match(reasons[0].message, /loki-2/)
  })

  test('repeated state syncs with loopback are no contact', () => {
    const syncs = [0, 60, 120, 180].map(
      (atS) => `${iso(atS)} [DEBUG] memberlist: Initiating push/pull sync with:  127.0.0.1:7946`,
    )
    assert.equal(verdict(explained({ a: syncs, b: syncs })), 'inconclusive')
  })

  test("a join is taken for the writer's own only before it contacts its seeds", () => {
    const join = serf(0, 'serf: EventMemberJoin: alder 192.0.2.1')
    const joining = serf(0, 'agent: (LAN) joining: [192.0.2.1 localhost]')
    const own = explained([join, joining, serf(1, 'agent: (LAN) joined: 2')])
    assert.deepEqual(own.coverage.members, ['alder'])
    const excerpt = explained([joining, join, serf(1, 'agent: (LAN) joined: 2')])
    assert.deepEqual(excerpt.coverage.members, ['alder', 'oak'])
  })

  test('two excerpts that list each other show contact', () => {
    const joinOf = (name: string, host: number) => [
      serf(0, `serf: EventMemberJoin: ${name} 192.0.2.${host}`),
    ]
    const result = explained({ 'consul-ash': joinOf('elm', 2), 'consul-elm': joinOf('ash', 1) })
    assert.partialDeepStrictEqual(result, { status: 'healthy', members: 2 })
  })

  test('the LAN and WAN joins of a server without its banner are one member', () => {
    const joins = ['alder.dc1', 'alder'].map((name) =>
      serf(0, `serf: EventMemberJoin: ${name} 192.0.2.1`),
    )
    assert.partialDeepStrictEqual(explained(joins), { status: 'healthy', members: 1 })
  })

  test('members that a capture shows announcing only themselves are not separate clusters', () => {
    const own = ['ash', 'elm'].map((name) => captured(1, name, ALIVE, name))
    const ack = captured(2, 'ash', { kind: 'probe', outcome: 'acked' }, 'elm')
    assert.equal(diagnosed([...own, ack]).status, 'healthy')
  })

  test('agents that never met are never healthy, and each counts once', async () => {
    const agent = fc.record({
      hasBanner: fc.boolean(),
      seed: fc.constantFrom('', 'own', '127.0.0.1', 'localhost'),
    })
    await fc.assert(
      fc.property(fc.array(agent, { minLength: 2, maxLength: 5 }), (agents) => {
        const files = agents.map(({ hasBanner, seed }, index) => {
          const host = `192.0.2.${index + 1}`
          const lines = [
            hasBanner && serf(0, 'agent: Serf agent starting'),
            serf(0, `serf: EventMemberJoin: web${index} ${host}`),
            seed && serf(1, `agent: joining: [${seed.replace('own', host)}:7946] replay: false`),
            seed && serf(1, 'agent: joined: 1 nodes'),
            serf(900, 'agent.ipc: Accepted client: 127.0.0.1:50412'),
          ]
          return ['abcde'[index], lines.filter(Boolean)]
        })
        const { status, members } = explained(Object.fromEntries(files))
        assert.notEqual(status, 'healthy')
        // A log with nothing but one join can also be an excerpt about a peer.
        const bare = agents.filter(({ hasBanner, seed }) => !hasBanner && !seed)
        if (bare.length === 0 || bare.length === agents.length) assert.equal(members, agents.length)
      }),
      RUNS,
    )
  })

  test('the stored logs of a cluster and of a renamed copy are never healthy together', async () => {
    const logs = [0, 1, 2, 3].map((index) => {
      const lines = stored(`flapping/serf-${index}.log`)
      const joins = lines.filter((line) => line.includes('EventMemberJoin'))
      return lines.slice(0, lines.indexOf(joins[7]) + 1)
    })
    const renamed = (line: string) => line.replaceAll('10.77.', '10.99.')
    await fc.assert(
      fc.property(
        fc.subarray(logs, { minLength: 1 }),
        fc.subarray(logs, { minLength: 1 }),
        (ours, theirs) => {
          const files = (all: string[][]) =>
            Object.fromEntries(all.map((log, at) => [`log${at}`, log]))
          const strangers = theirs.map((log) => log.map(renamed))
          assert.equal(explained(files(ours)).status, 'healthy')
          assert.notEqual(explained(files([...ours, ...strangers])).status, 'healthy')
        },
      ),
      { ...RUNS, numRuns: 10 },
    )
  })
})

describe('a fault is resolved', () => {
  const formed = ['a', 'b', 'c'].map((name, at) =>
    serf(0, `serf: EventMemberJoin: ${name} 192.0.2.${at + 1}`),
  )
  const death = [
    serf(100, 'memberlist: Suspect c has failed, no acks received'),
    serf(105, 'memberlist: Marking c as failed, suspect timeout reached (1 peer confirmations)'),
    serf(105, 'serf: EventMemberFailed: c 192.0.2.3'),
  ]
  const back = serf(130, 'serf: EventMemberJoin: c 192.0.2.3')
  const until = (atS: number) => serf(atS, 'agent.ipc: Accepted client: 127.0.0.1:50412')
  const timesOf = (files: string[] | Record<string, string[]>) => {
    const [{ endedAtS, lastSeenAtS }] = explained(files).incidents
    return [lastSeenAtS, endedAtS].map((atS) => atS && atS - START_MS / 1000)
  }

  test('after a sign of recovery and a quiet time, and not after one of them', () => {
    assert.deepEqual(timesOf([...formed, ...death, back, until(200)]), [105, 130])
    assert.deepEqual(timesOf([...formed, ...death, back, until(140)]), [105, null])
    assert.deepEqual(timesOf([...formed, ...death, until(5000)]), [105, null])
  })

  test('only if the quiet time is long compared with the gaps between the failures', () => {
    const earlier = serf(60, 'memberlist: Suspect c has failed, no acks received')
    assert.deepEqual(timesOf([...formed, earlier, ...death, back, until(200)]), [105, null])
    assert.deepEqual(timesOf([...formed, earlier, ...death, back, until(230)]), [105, 130])
  })

  test('later, but one whose member is back already ranks below one whose member is not', () => {
    const other = death.map((line) => line.replace(/ c /, ' b ').replace('2.3', '2.2')).slice(1)
    const { incidents } = explained({ a: [...formed, ...death, ...other, back] })
    assert.deepEqual(
      incidents.map(({ members, endedAtS }) => [members, endedAtS]),
      [
        [['b'], null],
        [['c'], null],
      ],
    )
  })

  test('only if a log that showed it goes on', () => {
    const files = { a: [...formed, ...death, back], b: [...formed, until(5000)] }
    assert.deepEqual(timesOf(files), [105, null])
  })

  test('not because errors that have no counterpart in the log stop', () => {
    const errors = [10, 20, 30].map(
      (atS) =>
        `${iso(atS)} [ERR] memberlist: Decrypt packet failed: No installed keys could decrypt the message from=192.0.2.9:7946`,
    )
    assert.deepEqual(timesOf([...formed, ...errors, until(5000)]), [30, null])
  })

  test('never in a stored log that is cut inside its planted fault, nor is that log healthy', async () => {
    // UDP stays blocked, and the killed member stays down, until these logs end.
    const faults = [
      ...[1, 2, 3, 4].map((node) => `udp-blocked/node-${node}.log.gz`),
      ...[0, 1, 3].map((index) => `flapping/serf-${index}.log`),
    ].map((path) => {
      const lines = stored(path)
      const first = lines.findIndex((line) => /probes failed|Failed: 10\.77\.0\.3:/.test(line))
      return { lines, first, last: lines.length - 1 }
    })
    assert.ok(faults.every(({ first, last }) => first > 0 && last > first))
    const cuts = fc
      .constantFrom(...faults)
      .chain(({ lines, first, last }) =>
        fc.integer({ min: first, max: last }).map((end) => lines.slice(0, end + 1)),
      )
    await fc.assert(
      fc.property(cuts, (lines) => {
        const { status, incidents } = explained(lines)
        assert.notEqual(status, 'healthy')
        assert.equal(incidents[0]?.endedAtS ?? null, null)
      }),
      { ...RUNS, numRuns: 80 },
    )
  })
})
