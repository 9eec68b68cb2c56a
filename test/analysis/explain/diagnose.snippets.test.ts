/** Excerpts whose meaning depends on their envelope, on a second log or on a banner. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { explained, verdict } from '../../support/explained.ts'

const at = (second) => `2025/03/03 11:20:${String(second).padStart(2, '0')}`
const found = (files) => explained(files).findings.map(({ member, cause }) => [member, cause])

test("a timeout is the writer's own stall if its lines had been late, whatever the journal's clock", () => {
  const log = (checkAtS, journal = 'Mar 03 11:20') => [
    `${journal}:52 ash consul[900]: ${at(checkAtS)} [WARN] agent: Check "web" missed TTL, is now critical`,
    `${journal}:53 ash consul[900]: ${at(53)} [ERR] memberlist: failed to receive: read tcp 192.0.2.10:8301->192.0.2.31:50112: i/o timeout from=192.0.2.31:50112`,
  ]
  for (const journal of ['Mar 03 11:20', 'Mar 03 16:50', 'Mar 03 11:21']) {
    assert.deepEqual(found(log(42, journal)), [['ash', 'stalled']])
    assert.notEqual(verdict(explained(log(43, journal))), 'stalled?')
  }
})

test('two logs that see one join from both ends and then suspect each other are one incident', () => {
  const log = (peer, joinAtS) => [
    `${at(joinAtS)} [INFO] serf: EventMemberJoin: ${peer}`,
    ...[1, 3].map(
      (afterS) =>
        `${at(joinAtS + afterS)} [INFO] memberlist: Suspect ${peer.split(' ')[0]} has failed, no acks received`,
    ),
  ]
  const pair = (joinAtS) =>
    found({ a: log('elm 192.0.2.12', 10), b: log('ash 192.0.2.10', joinAtS) })
  assert.deepEqual(pair(12), [['ash', 'partition']])
  assert.deepEqual(
    pair(13).map(([, cause]) => cause),
    ['unreachable', 'unreachable'],
  )
})

test("a server's gossip port may be held by its other pool, and the banner decides", () => {
  const failure = `${at(1)} [ERR] agent: Failed to start Consul server: Failed to start LAN Serf: Failed to start TCP listener on "0.0.0.0" port 8301: listen tcp 0.0.0.0:8301: bind: address already in use`
  const banner = (wanPort) => [
    '==> Starting Consul agent...',
    `  Cluster Addr: 10.0.0.1 (LAN: 8301, WAN: ${wanPort})`,
  ]
  const adviceFor = (lines) => JSON.stringify(explained([...lines, failure]).findings)
  assert.match(adviceFor(banner(8301)), /LAN and WAN gossip both use port 8301/)
  assert.match(adviceFor([]), /other gossip pool or another process/)
  for (const lines of [banner(8301), []])
    assert.doesNotMatch(adviceFor(lines), /stop that process/i)
  assert.match(adviceFor(banner(8302)), /stop that process/i)
})
