import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingsOfSides } from '../../../../analysis/judgement/findings/assess-sides.ts'
import { commonFindings } from '../../../../analysis/judgement/findings/common-findings.ts'
import { FLAWLESS, flawed } from '../../../support/flawed-runs.ts'

const DESIGN = { command: 'compare', primary: ['rtt.p50'], isPaired: true }
const runsWith = (count, one, other) =>
  Array.from({ length: 8 }, (_, at) => (at < count ? one : other))

test("the subject's finding stands if one run has it, and any other if most do", () => {
  const standsWith = (code) =>
    [0, 1, 4, 5].map(
      (count) => commonFindings(runsWith(count, [{ code, summary: 'x' }], [])).length,
    )
  assert.deepEqual(standsWith('strangers'), [0, 1, 1, 1])
  assert.deepEqual(standsWith('cost-unfinished'), [0, 1, 1, 1])
  assert.deepEqual(standsWith('agents-silent'), [0, 0, 0, 1])
})

test('a finding that a comparison does not judge denies its ✓ once it is new in the candidate', () => {
  for (const kind of [
    'unreadable-events',
    'memory-growth',
    'probes-timed-out',
    'false-suspicions',
  ]) {
    const found = ([base, candidate]) =>
      findingsOfSides(
        {
          base: runsWith(base, flawed(kind), FLAWLESS),
          candidate: runsWith(candidate, flawed(kind), FLAWLESS),
        },
        DESIGN,
      ).map(({ code }) => code)
    assert.deepEqual(
      [
        [0, 8],
        [0, 2],
        [8, 8],
        [8, 0],
      ].map(found),
      [[kind], [], [], []],
    )
  }
})

test('a fault of our own instruments that spoils no particular metric denies the ✓, and leaves the verdict', () => {
  const runs = runsWith(8, {
    ...FLAWLESS,
    warnings: [{ code: 'of-a-later-release', message: 'x' }],
  })
  const found = findingsOfSides({ base: runsWith(0, undefined, FLAWLESS), candidate: runs }, DESIGN)
  assert.deepEqual(
    found.map(({ code, isUnmeasured }) => [code, isUnmeasured]),
    [['undeclared', undefined]],
  )
})
