/** Findings that blame no commit, but deny the ✓ because the candidate has them and the base does not. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingsOfRuns, warningsOfRun } from '../../../../analysis/cost/judgement/cost-failures.ts'
import {
  findingsOfDiscarded,
  findingsOfSides,
} from '../../../../analysis/judgement/findings/assess-sides.ts'
import { FLAWLESS, flawed } from '../../../support/flawed-runs.ts'

const DESIGN = { command: 'compare', primary: [], isPaired: true }
/** Eight runs, of which the first `count` have the finding. */
const runsWith = (kind, count) =>
  Array.from({ length: 8 }, (_, at) => (at < count ? flawed(kind) : FLAWLESS))
const namesOf = (findings) =>
  findings.map(({ code, isNew }) => (isNew ? `new ${code}` : code)).join()

test('a finding stands from three runs of the candidate alone, a failing one from two, and is new beyond chance', () => {
  for (const [kind, ofBase, ofCandidate, expected] of [
    ['no-packets', 0, 2, ''],
    ['no-packets', 0, 3, 'no-packets'],
    ['no-packets', 1, 3, ''],
    ['no-packets', 1, 8, 'new no-packets'],
    ['false-deaths', 0, 1, ''],
    ['false-deaths', 0, 2, 'false-deaths'],
    ['misconfigured', 0, 4, ''],
    ['misconfigured', 0, 8, 'misconfigured'],
    ['not-probing', 0, 1, 'not-probing'],
    ['not-probing', 0, 8, 'new not-probing'],
    ['not-probing', 1, 8, 'not-probing,new not-probing'],
    ['updates-unjudged', 0, 8, 'updates-unjudged'],
  ]) {
    const sides = { base: runsWith(kind, ofBase), candidate: runsWith(kind, ofCandidate) }
    assert.equal(
      namesOf(findingsOfSides(sides, DESIGN)),
      expected,
      `${kind}: ${ofBase}, ${ofCandidate}`,
    )
  }
})

test("overloaded runs count only if one of the candidate's was discarded", () => {
  const attempts = runsWith('cpu-overload', 3)
  const base = { attempts: runsWith('cpu-overload', 0), compared: [] }
  assert.deepEqual(
    [attempts.slice(1), attempts.slice(0, 3)].map((compared) =>
      namesOf(findingsOfDiscarded({ base, candidate: { attempts, compared } })),
    ),
    ['cpu-overload', ''],
  )
})

test('a cost run stores the findings that deny a ✓, and they count for its own side', () => {
  const stored = (...codes) =>
    warningsOfRun({
      conduct: {
        config: { nodes: 1 },
        warnings: codes.map((code) => ({ code, message: 'seen', advice: 'look' })),
      },
    })
  assert.deepEqual(stored('dirty-tree'), {})
  const runs = [
    { side: 'base' },
    { side: 'candidate' },
    { side: 'candidate', ...stored('strangers') },
  ]
  assert.deepEqual(findingsOfRuns(runs), [
    { code: 'strangers', message: "in 1 of the candidate's 2 runs, seen", advice: 'look' },
  ])
})
