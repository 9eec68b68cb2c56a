import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { interruptionsOf } from '../../../../analysis/metrics/detection/interruptions.ts'
import type { RunRecord } from '../../../../analysis/records/run-record.ts'
import { interruptionSentences } from '../../../../analysis/run/report/interruption-text.ts'
import { shownRun } from '../../../support/shown-run.ts'

type Interruption = RunRecord['interruptions'][number]

function away(member: string, some: Partial<Interruption> = {}): Interruption {
  return {
    kind: 'cut',
    member,
    goneAtS: 5,
    firstSuspectS: 1,
    firstDeadS: 3,
    allDeadS: 4,
    survivors: 3,
    detectedBy: 3,
    backAtS: 25,
    rejoinedAtS: 26,
    ...some,
  }
}

function said(...interruptions: Interruption[]): string {
  const summary = interruptionsOf(shownRun({ interruptions }))
  return summary === undefined ? '' : interruptionSentences(summary).join('; ')
}

describe('members that were interrupted and returned', () => {
  test('are summarized with their durations and whether they were declared dead', () => {
    assert.equal(
      said(away('a'), away('b', { rejoinedAtS: 27 })),
      '2 members were cut off for 20.0 s; all declared dead, after 3.00 s on average',
    )
  })

  test('may go undetected', () => {
    const unnoticed = { firstSuspectS: null, firstDeadS: null, allDeadS: null }
    assert.equal(
      said(away('a', { kind: 'pause', backAtS: 5.1, rejoinedAtS: 5.1, ...unnoticed })),
      '1 member was paused for 100 ms; none declared dead',
    )
    assert.equal(said(), '')
  })
})
