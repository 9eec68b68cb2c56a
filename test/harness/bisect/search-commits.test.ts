import assert from 'node:assert/strict'
import { test } from 'node:test'
import { searchCommits } from '../../../harness/bisect/search-commits.ts'
import { UnmeasurableError } from '../../../harness/building/checkout/build-checkout.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { sampleBisection } from '../../support/sample-bisection.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const executed = (code, origin) => ({
  code,
  files: [
    {
      path: 'member',
      digest: origin === 'built' ? code : 'same',
      origin,
      isCode: origin === 'built',
    },
  ],
})

/**
 * The letters are GOOD and its four successors: `g` is good, `b` is bad, `x` does not build, and `p` runs GOOD's prebuilt
 * program. Commits with the same letter in `trees` have the same files.
 */
async function searched(letters, trees = '01234', reverts = undefined) {
  await using folder = await temporaryFolder()
  const bisection = sampleBisection({ steps: [], outcome: 'interrupted', suspects: [], reverts })
  const letterOf = (sha) => letters[Number(sha[0])]
  const buildOf = (sha) => ({
    sha,
    program: {},
    executed: executed(sha, letters.includes('p') && letterOf(sha) !== 'b' ? 'prebuilt' : 'built'),
  })
  const measured = []
  const judge = {
    trees: new Map([...trees].map((tree, at) => [String(at).repeat(40), tree])),
    revertsOf: async () => [],
    good: buildOf(bisection.good.sha),
    async build({ checkout }) {
      if (letterOf(checkout) === 'x') throw new UnmeasurableError('does not build')
      return buildOf(checkout)
    },
    async measure({ sha }) {
      measured.push(sha[0])
      const isBad = letterOf(sha) === 'b'
      return {
        sha,
        verdict: isBad ? 'bad' : 'good',
        blocks: 6,
        change: Number(isBad),
        interval: [0, 0],
        confidence: 0.9999,
        reason: null,
      }
    },
  }
  await searchCommits(bisection, folder.path, judge, mockContext())
  return [
    bisection.outcome,
    bisection.suspects.map(({ sha }) => sha[0]).join(''),
    measured.join(''),
  ]
}

// The columns are the outcome, the suspects, and the commits that were measured.
for (const [letters, trees, ...expected] of [
  ['gggbb', undefined, 'found', '3', '423'],
  ['ggggg', undefined, 'no-difference', '', '4'],
  ['ggggg', '01230', 'no-difference', '', ''],
  ['gggbb', '01033', 'found', '3', '4'],
  ['gggxb', undefined, 'range', '34', '42'],
  ['gpppb', undefined, 'range', '1234', '4'],
  ['gpppp', undefined, 'undecided', '', ''],
]) {
  test(`the commits ${letters}${trees ? ` with the trees ${trees}` : ''} end as ${expected[0]}`, async () => {
    assert.deepEqual(await searched(letters, trees), expected)
  })
}

test('BAD cannot be skipped', async () => {
  await assert.rejects(searched('gggbx'), /does not build/)
})

test('a change that is added again is the culprit, also with the same files as the first time', async () => {
  assert.deepEqual(await searched('gbbgb', '01234', {}), ['found', '4', '4213'])
  assert.deepEqual(await searched('gbgbb', '01214', {}), ['found', '3', '423'])
  assert.deepEqual(await searched('gbbgb', '01101', {}), ['found', '4', '4'])
})
