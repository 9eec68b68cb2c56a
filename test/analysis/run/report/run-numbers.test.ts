import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { HeadlineNumber } from '../../../../analysis/documents/document.ts'
import { headlineGroups } from '../../../../analysis/run/report/headline-numbers.ts'
import { otherNumbers } from '../../../../analysis/run/report/run-numbers.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { shownRun } from '../../../support/shown-run.ts'

const linesOf = (numbers: readonly HeadlineNumber[]) =>
  numbers.map(({ label, value, note }) => [label, value, note])

describe('the numbers of a run', () => {
  test('include probe outcomes and resource use', () => {
    assert.deepEqual(linesOf(otherNumbers(shownRun(), headlineGroups(shownRun()))), [
      ['False suspicions', '0', ''],
      ['False deaths', '0', ''],
      ['Probes', '120', '98.3 % answered'],
      ['Timed out', '2', '1 late ack'],
      ['Converged in', '412 ms', '3 agents'],
      ['Messages', '19.9 /s', '179 B/s of payload per member'],
      ['Memory', '64.0 MiB', 'resident, per agent'],
    ])
  })

  test('leave false suspicions unknown if the members report none', () => {
    const implementation = { ...shownRun().implementation, name: 'mine' }
    const [suspicions, deaths] = otherNumbers(shownRun({ implementation, witnessed: null }), [])
    assert.deepEqual([suspicions.value, deaths.value], ['unknown', '0'])
  })

  test('are highlighted for problems, unless a fault was injected', () => {
    const alarming = (changes: Parameters<typeof shownRun>[0]) =>
      otherNumbers(shownRun(changes), [])
        .filter((number) => number.alarming)
        .map(({ label }) => label)
    assert.deepEqual(alarming({}), ['Timed out'])
    assert.deepEqual(alarming({ faults: [faultOf('crash', '127.0.0.1:9001', 1)] }), [])
    assert.deepEqual(
      alarming({
        falsePositives: { suspicions: 1, deaths: 1 },
        convergenceS: null,
        probes: { ...shownRun().probes, sent: 0, timedOut: 0 },
      }),
      ['False suspicions', 'False deaths', 'Probes', 'Converged in'],
    )
  })
})
