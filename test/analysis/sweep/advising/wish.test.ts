import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { judge, runsToTell } from '../../../../analysis/sweep/advising/wish.ts'
import { advisedRuns, WITHIN_S } from '../../../support/advised-runs.ts'

const wish = { withinS: WITHIN_S, deathsPerDay: 1 }
const answers = (runs: Parameters<typeof advisedRuns>[0], wanted = wish) => {
  const { isInTime, isSeldomWrong } = judge(advisedRuns(runs), wanted)
  return [isInTime, isSeldomWrong]
}

describe('the goal', () => {
  test('is met if almost no crash is detected late and days pass without a false death', () => {
    assert.deepEqual(answers({ runs: 10, late: 1, wrong: 0, hours: 96 }), ['yes', 'yes'])
  })

  test('is not proven by too short a time without false deaths', () => {
    assert.deepEqual(answers({ runs: 10, late: 0, wrong: 0, hours: 24 }), ['yes', 'open'])
    const { deaths } = judge(advisedRuns({ runs: 10, late: 0, wrong: 0, hours: 24 }), wish)
    assert.equal(deaths?.interval[1].toFixed(2), '3.69')
  })

  test('is missed if many crashes are detected late or many members are wrongly declared dead', () => {
    assert.deepEqual(answers({ runs: 10, late: 20, wrong: 30, hours: 24 }), ['no', 'no'])
  })

  test('is undecided if the results are close to the limit', () => {
    assert.deepEqual(answers({ runs: 4, late: 5, wrong: 1, hours: 24 }), ['open', 'open'])
  })

  test('is undecided without crashes or without runs', () => {
    const noCrash = advisedRuns({ runs: 2, late: 0, wrong: 0, hours: 96 })
    const judged = judge(
      noCrash.map((record) => ({ ...record, detection: [] })),
      wish,
    )
    assert.equal(judged.isInTime, 'open')
    assert.equal(judge([], wish).isSeldomWrong, 'open')
  })

  test('counts a crash that some member never detected as late', () => {
    const [record] = advisedRuns({ runs: 1, late: 0, wrong: 0, hours: 1 })
    assert.ok(record)
    const detection = record.detection.map((crash) => ({ ...crash, allDeadS: null }))
    assert.equal(judge([{ ...record, detection }], wish).isInTime, 'no')
  })
})

test('runsToTell returns the fewest runs that can prove the goal', () => {
  const runs = runsToTell(wish, 1)
  assert.equal(answers({ runs, late: 0, wrong: 0, hours: runs })[1], 'yes')
  assert.equal(answers({ runs: runs - 1, late: 0, wrong: 0, hours: runs - 1 })[1], 'open')
  assert.equal(runsToTell({ deathsPerDay: 2 }, 0.5), runs)
})
