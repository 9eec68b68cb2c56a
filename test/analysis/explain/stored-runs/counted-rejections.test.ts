import assert from 'node:assert/strict'
import { test } from 'node:test'
import { diagnoseStory } from '../../../../analysis/explain/stored-runs/diagnose-story.ts'
import { storyOfRun } from '../../../../analysis/explain/stored-runs/story.ts'
import type { ViewChange } from '../../../../analysis/records/view-change.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record } = sampleRun({ agents: 3, durationS: 30 })
const [seed = '', peer = '', victim = ''] = record.perAgent.map(({ agent }) => agent)
const REJECTED = { 'stream-wrong-key': 18 }
const FOUND = [[victim, 'key-mismatch', false]]

function change(atS: number, member: string, status: ViewChange['status']): ViewChange {
  return { atS, agent: seed, member, status, incarnation: null, why: null, by: null }
}

/** The victim leaves after 2 s, and its last process exits at `exitS`. */
function answer(
  malformed: Record<string, number>,
  later: ViewChange[] = [],
  exitS = 30.4,
): unknown {
  const perAgent = record.perAgent.map((one) => ({
    ...one,
    exit: { code: 0, signal: null, atS: one.agent === victim ? exitS : 30.4 },
    messages: { sent: {}, received: {}, malformed: one.agent === seed ? malformed : {} },
  }))
  const changes = [
    change(-2, peer, 'alive'),
    change(-2, victim, 'alive'),
    change(2, victim, 'left'),
    ...later,
  ]
  const { findings, status } = diagnoseStory(storyOfRun({ ...record, perAgent }, { changes }))
  return status === 'problems'
    ? findings.map((one) => [one.member, one.cause, one.isCertain])
    : status
}

test('rejected connections are attributed to the one member that ran outside the cluster', () => {
  assert.deepEqual(answer(REJECTED), FOUND)
  assert.deepEqual(answer(REJECTED, [change(20, victim, 'alive')]), FOUND)
})

test('rejections without a single plausible sender are inconclusive', () => {
  assert.equal(answer(REJECTED, [change(3, peer, 'left')]), 'inconclusive')
  assert.equal(answer(REJECTED, [], 2.5), 'inconclusive')
  assert.equal(answer({ 'stream-wrong-key': 1, 'wrong-key': 40 }), 'inconclusive')
})

test('a leave without rejections is healthy', () => {
  assert.equal(answer({}, [], 2.5), 'healthy')
})
