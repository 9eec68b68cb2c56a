import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assessRun } from '../../../../analysis/judgement/findings/assess-run.ts'
import {
  peerWarnings,
  withoutScriptedTimings,
} from '../../../../analysis/metrics/capacity/peers.ts'
import { circumstancesOf, contradictions } from '../../../../analysis/metrics/circumstances.ts'
import { declarationOf } from '../../../../analysis/records/findings/finding.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'

function amongPeers(script = {}, more = {}) {
  const quiet = {
    pings: 30,
    acks: 29,
    refutations: 0,
    lagS: 0.001,
    dropped: 0,
    unreadable: 0,
    backlog: 0,
  }
  const changes = { joins: 0, leaves: 0, crashes: 0, pauses: 0, updates: 0 }
  const peers = {
    count: 100,
    known: 100,
    changes,
    samples: [],
    dropped: 0,
    script: { ...quiet, ...script },
    ...more,
  }
  const record = withoutScriptedTimings({ ...FLAWLESS, peers })
  return { ...record, warnings: peerWarnings(record) }
}

const flawsOf = (record) =>
  assessRun(record).map(({ code }) => `${declarationOf(code).fault}: ${code}`)

test('a run among peers has costs but no timings, and that is no flaw', () => {
  const record = amongPeers()
  assert.deepEqual([record.rtt, record.perAgent[0].rtt, record.cpu], [null, null, FLAWLESS.cpu])
  assert.deepEqual(flawsOf(record), [])
})

test('each limit is charged to its cause', () => {
  assert.deepEqual(flawsOf(amongPeers({}, { dropped: 3 })), ['subject: overwhelmed'])
  assert.deepEqual(flawsOf(amongPeers({ refutations: 1 })), ['subject: overwhelmed'])
  assert.deepEqual(flawsOf(amongPeers({ backlog: 500 })), ['user: gossip-backlog'])
  assert.deepEqual(flawsOf(amongPeers({ unreadable: 9, acks: 20 })), [
    'swimbench: instrument-failed',
  ])
})

test('if the peers fall behind, nothing counts against the member', () => {
  for (const behind of [{ lagS: 2 }, { dropped: 1 }]) {
    const record = amongPeers({ ...behind, acks: 0, refutations: 5 }, { dropped: 9 })
    record.warnings.push({ code: 'peers-unknown', message: '', advice: null })
    assert.deepEqual(flawsOf(record), ['swimbench: peers-behind'])
  }
})

test('runs with different numbers of peers are not comparable', () => {
  const conflicts = (other) =>
    contradictions(circumstancesOf(amongPeers()), circumstancesOf(other)).length
  assert.deepEqual(
    [amongPeers(), amongPeers({}, { count: 101 }), FLAWLESS].map(conflicts),
    [0, 1, 1],
  )
})
