import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nextStep, RoundWatch } from '../../../../harness/compare/blocks/window.ts'
import { replaceProperty } from '../../../support/replace-property.ts'

const GOAL = {
  usualMs: 10_000,
  samplesNeeded: 0,
  samplesEnough: Infinity,
  leastMs: 0,
  leavesEarly: true,
}
const scattered = (ratio: number, count = 8) =>
  Array.from({ length: count }, (_, at) => Math.log(ratio) + (at % 2 ? 0.02 : -0.02))

/** Follows a window whose clusters get `rate` samples a second. Returns its length in seconds, and the number of its looks. */
function windowOf({
  rate = 40,
  ratios = scattered(1),
  goal = {},
  sides = ['base', 'candidate'],
  run = (_side, _s) => ({}),
}) {
  let [step, looks] = [{ atMs: 3000, isEnd: false }, 0]
  for (; !step.isEnd; looks++) {
    const elapsedS = step.atMs / 1000
    const runs = sides.map((side) => ({
      side,
      samples: Math.floor(rate * elapsedS),
      handles: 10,
      ...run(side, elapsedS),
    }))
    step = nextStep({ ...GOAL, ...goal }, { elapsedMs: step.atMs, runs, logRatios: ratios })
  }
  return [Math.round(step.atMs / 1000), looks]
}

const leaking = (side) => ({ handles: side === 'candidate' ? 11 : 10 })
const noisy = [0.9, -0.3, 0.8, -0.2, 0.7, 0, 0.6, -0.1]

for (const [name, scene, expected] of [
  ['without a change has its usual length, and one look', {}, [10, 1]],
  ['ends at the first look after a large loss', { ratios: scattered(2) }, [3, 1]],
  ['ends at the first look after a large gain', { ratios: scattered(0.5) }, [3, 1]],
  ['goes on after a change of 15 %', { ratios: scattered(1.15 - 1e-9) }, [10, 1]],
  ['goes on while the blocks disagree', { ratios: noisy }, [10, 3]],
  ['goes on after a gain with more descriptors', { ratios: scattered(0.5), run: leaking }, [10, 3]],
  ['ends early for one block that doubled', { ratios: scattered(2, 1) }, [3, 1]],
  ['goes on for one block that is 25 % slower', { ratios: scattered(1.25, 1) }, [10, 3]],
  [
    'is never left if it may not be',
    { ratios: scattered(2), goal: { leavesEarly: false } },
    [10, 1],
  ],
  ['waits for a median before it ends early', { rate: 1, ratios: scattered(2) }, [7, 3]],
  ['ends with enough samples', { rate: 25, goal: { samplesEnough: 100 } }, [4, 1]],
  ['has its least length', { rate: 200, goal: { samplesEnough: 400, leastMs: 5000 } }, [5, 1]],
  ['lasts until rare probes give a median', { rate: 0.4 }, [25, 6]],
  [
    'lasts until a named percentile has its samples',
    { rate: 20, goal: { samplesNeeded: 460 } },
    [23, 6],
  ],
  ['without probes has its usual length', { rate: 0, ratios: [] }, [10, 4]],
  [
    'waits 30 s for enough messages',
    { rate: 0, ratios: [], run: () => ({ awaitsMessages: true }) },
    [30, 7],
  ],
  ['of one side is not left for a gain', { ratios: scattered(0.5), sides: ['base'] }, [10, 3]],
  [
    'ends although its members stop probing',
    { goal: { samplesNeeded: 460 }, run: () => ({ samples: 3 }) },
    [600, 14],
  ],
]) {
  test(`a window ${name}`, () => assert.deepEqual(windowOf(scene), expected))
}

/** The number of runs, of eight blocks with these ratios, whose probes the first look infers. */
async function runsLookedAt(ratios: number[], goal = {}, msPerRun = 0) {
  const stop = new AbortController()
  // The window begins, and its first look is then due at once.
  const times = [0]
  let looked = 0
  using _clock = replaceProperty(
    performance,
    'now',
    () => times.shift() ?? 2500 + looked * msPerRun,
  )
  const watch = new RoundWatch([], stop.signal)
  const catchUp = async () => {
    looked++
    stop.abort()
  }
  const timed = ratios.flatMap((logRatio, block) =>
    Object.entries({ base: 1, candidate: Math.exp(logRatio) }).map(([arm, medianS]) => {
      const glimpse = () => ({ samples: 100, medianS })
      const window = { catchUp, glimpse, signal: stop.signal }
      return watch.time({ trial: { block, arm }, window }, stop, { ...GOAL, ...goal })
    }),
  )
  await Promise.all(timed)
  return looked
}

const OPEN = [3, 1, 3, 1, 3, 3, 3, 3].map(Math.log)

test('four blocks speak for a round, unless they leave a large change open or each run needs its samples', async () => {
  assert.equal(await runsLookedAt(scattered(1)), 8)
  assert.equal(await runsLookedAt(scattered(3)), 8)
  assert.equal(await runsLookedAt(OPEN), 16)
  assert.equal(await runsLookedAt(scattered(1), { samplesNeeded: 460 }), 16)
})

test('the other blocks are not looked at if that would outlast the window', async () => {
  assert.deepEqual([await runsLookedAt(OPEN, {}, 400), await runsLookedAt(OPEN, {}, 500)], [16, 8])
})
