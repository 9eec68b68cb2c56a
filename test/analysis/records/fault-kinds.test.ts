import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSchedule, STEP_KINDS } from '../../../analysis/check/random/schedule.ts'
import { scheduleText } from '../../../analysis/check/random/schedule-text.ts'
import { FAULT_KINDS, FAULTS } from '../../../analysis/records/fault-kinds.ts'
import { conditionsProblems } from '../../../harness/network/conditions/conditions.ts'
import { packetFaults } from '../../../harness/run/record/packet-faults.ts'
import { scheduleOf, stepOf } from '../../support/random-schedules.ts'

const withCondition = Object.entries(FAULTS).filter(([, { condition }]) => condition)

test('the kinds that stored records and schedules use remain', () => {
  const steps = `cut hold replay loss duplicates reordering damage delay rate starve interface-down
    join pause crash leave wrong-key wrong-name wrong-address`.split(/\s+/)
  const missing = (kinds, known) => kinds.filter((kind) => !known.includes(kind))
  assert.deepEqual(missing([...steps, 'updates', 'calls'], STEP_KINDS), [])
  assert.deepEqual(missing([...steps, 'died', 'jitter'], FAULT_KINDS), [])
})

test('each condition is recorded as its own kind, with times in seconds', () => {
  for (const [kind, { condition, amount }] of withCondition) {
    const recorded = amount?.unit === 'milliseconds' ? 0.001 : amount ? 1 : null
    assert.deepEqual(packetFaults({ to: 'a', [condition]: amount ? 1 : true }), [
      { kind, from: null, to: ['a'], amount: recorded },
    ])
  }
})

test('conditions and schedules accept the same range', () => {
  for (const [kind, { condition, amount, wording }] of withCondition) {
    if (!amount || !wording) continue
    const [min, max] = amount.range
    const accepted = [min - 1, min, max, 2 * max].map((value) => [
      conditionsProblems({ [condition]: value }).length === 0,
      parseSchedule(JSON.stringify(scheduleOf([stepOf(kind, { amount: value })]))).ok,
    ])
    const expected = [false, true, true, false].map((isOk) => [isOk, isOk])
    assert.deepEqual(accepted, expected, kind)
  }
})

test('every kind of step has its own wording', () => {
  const texts = STEP_KINDS.map((kind) => scheduleText(scheduleOf([stepOf(kind, { amount: 1 })])))
  assert.equal(new Set(texts).size, STEP_KINDS.length)
  for (const text of texts) assert.match(text, /member 2/)
})
