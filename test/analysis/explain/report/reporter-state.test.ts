import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reporterState } from '../../../../analysis/explain/report/reporter-state.ts'
import {
  type AccuserState,
  parseAccuserStates,
} from '../../../../analysis/records/accuser-state.ts'
import { formatJsonLines } from '../../../../analysis/records/json-lines.ts'

const accusation = { by: 'a', startedAtS: 7 }
const bad: AccuserState = {
  agent: 'a',
  atS: 7,
  localHealth: 3,
  garbage: { tookS: 0.12, withinS: 5 },
  cpu: { usedS: 0.3, waitedS: 1.2, withinS: 4.2 },
}
const well: AccuserState = {
  agent: 'a',
  atS: 7,
  localHealth: 1,
  garbage: { tookS: 0.002, withinS: 5 },
  cpu: { usedS: 0.3, waitedS: 0.02, withinS: 4.2 },
}
const unknown: AccuserState = { ...well, localHealth: null, garbage: null, cpu: null }

test("a reporter's resource shortages are described in one sentence", () => {
  assert.deepEqual(reporterState(accusation, [{ ...well, atS: 2 }, bad]), [
    'the reporter had threads that waited 1.20 s for a CPU and ran for 300 ms within 4.20 s; ' +
      'collected garbage for 120 ms within 5.00 s; ' +
      'reported a local health of 3 (0 is healthy)',
  ])
})

test('a member that needs little CPU counts as starved well before it waits all the time', () => {
  const tell = (usedS: number, waitedS: number) =>
    reporterState(accusation, [{ ...unknown, cpu: { usedS, waitedS, withinS: 2.1 } }])
  assert.deepEqual(tell(0.003, 0.071), [
    'the reporter had threads that waited 71.0 ms for a CPU and ran for 3.00 ms within 2.10 s',
  ])
  assert.deepEqual(tell(0.084, 0.124), [])
  assert.deepEqual(tell(0.0003, 0.004), [])
})

test('nothing is reported for a healthy reporter or one without a recorded state', () => {
  for (const states of [[], [well], [unknown], [{ ...bad, agent: 'b' }], [{ ...bad, atS: 3 }]]) {
    assert.deepEqual(reporterState(accusation, states), [])
  }
})

test('states are read back as written, and other lines are counted', () => {
  const text = formatJsonLines([bad, unknown])
  assert.deepEqual(parseAccuserStates(text), { rows: [bad, unknown], problemCount: 0 })
  assert.equal(parseAccuserStates(`${text}{"agent":"a"}\n`).problemCount, 1)
})
