import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { diagnose } from '../../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../../analysis/explain/observation-store.ts'
import {
  type ExplainResult,
  explainResult,
} from '../../../analysis/explain/report/explain-result.ts'
import { START_S } from '../../support/log-formats.ts'
import { readLogs } from '../../support/read-logs.ts'

const PEERS = ['oak', 'yew', 'bay', 'elm']
const at = (afterS: number, text: string): string =>
  `${new Date((START_S + afterS) * 1000).toISOString()} [INFO] memberlist: ${text}\n`
const forPeers = (line: (name: string, index: number) => string): string => PEERS.map(line).join('')
const overTcp = (name: string): string => `Was able to connect to ${name} but other probes failed`
const timeout = (name: string): string => `Push/Pull with ${name} failed: dial tcp: i/o timeout`

function explain(files: Readonly<Record<string, string>>): ExplainResult {
  const { observations, coverage } = readLogs(files)
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  return explainResult(diagnose(store, coverage))
}

function answer(text: string): string {
  const { findings, status } = explain({ 'all.log': text })
  return findings.map(({ member, cause }) => `${member} ${cause}`).join() || status
}

describe('unlabelled lines', () => {
  const ofVictim = forPeers((name, index) => at(index + 0.5, overTcp(name)))
  const ofPeers = (gapS: number): string => forPeers((_, index) => at(index * gapS, overTcp('fig')))

  test('blame the member that most lines name', () => {
    for (const gapS of [0.2, 1.5]) assert.equal(answer(ofPeers(gapS) + ofVictim), 'fig udp-blocked')
  })

  test('of one member are not taken for a mix when they are repeated', () => {
    const { findings, warnings } = explain({ 'all.log': ofVictim.repeat(3) })
    assert.deepEqual(
      findings.map(({ member, isCertain }) => [member, isCertain]),
      [['all', false]],
    )
    assert.equal(warnings.length, 1)
  })

  test('leave a local error unattributed', () => {
    const error = at(
      5,
      'Failed to send ping: write udp 10.0.0.1:7946->10.0.0.2:7946: operation not permitted',
    )
    const { findings, coverage } = explain({ 'all.log': ofPeers(0.2) + error })
    assert.deepEqual(
      findings.map(({ member, cause, isUnattributed }) => [member, cause, isUnattributed]),
      [[undefined, 'send-failure', true]],
    )
    assert.deepEqual(coverage.members, ['fig'])
  })

  test('from both ends of a connection are inconclusive', () => {
    const stall = (from: number, to: number): string =>
      at(
        from,
        `Push/Pull with n${to} failed: read tcp 10.0.0.${from}:5000->10.0.0.${to}:7946: i/o timeout`,
      )
    assert.equal(answer(stall(1, 2) + stall(2, 1)), 'inconclusive')
  })

  test('that could be the warnings of a rolling restart are inconclusive', () => {
    const lines = forPeers((name, turn) => at(10 * turn, `Refuting a dead message (from: ${name})`))
    const join = at(1, 'Failed to join 10.0.0.2: dial tcp 10.0.0.2:7946: connection refused')
    for (const text of [lines, join + lines]) assert.equal(answer(text), 'inconclusive')
  })
})

describe('TCP timeouts', () => {
  const endsOf = (files: Record<string, string>): (string | undefined)[][] =>
    explain(files)
      .findings.filter(({ cause }) => cause === 'tcp-blocked')
      .map(({ member, otherEnd }) => [member, otherEnd])
  const lone = { 'oak.log': at(10, timeout('fig')) }

  test('on one link name both ends', () => {
    assert.deepEqual(endsOf(lone), [['fig', 'oak']])
  })

  test('on two links name the common end', () => {
    assert.deepEqual(endsOf({ ...lone, 'yew.log': at(20, timeout('fig')) }), [['fig', undefined]])
  })

  test('count against their target even if another fault explains them', () => {
    const others = {
      'fig.log': at(0, 'Initiating push/pull sync with: elm 10.0.0.4:7946'),
      'yew.log': at(19, 'Failed to send ping: operation not permitted') + at(20, timeout('fig')),
    }
    assert.deepEqual(endsOf({ ...lone, ...others }), [['fig', 'oak']])
  })
})
