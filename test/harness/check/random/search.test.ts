/** The search's state machine, on virtual time. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { callsOf } from '../../../../harness/check/random/calls.ts'
import { lostLoads } from '../../../../harness/check/random/search-state.ts'
import { witnessOf } from '../../../../harness/check/random/suspect.ts'
import { leavesWhileCut, scheduleOf } from '../../../support/random-schedules.ts'
import { virtualSearch } from '../../../support/virtual-search.ts'

const hasKind = (kind) => (schedule) => schedule.steps.some((step) => step.kind === kind)
const always = () => true
const onlyRun = (number) => {
  let runs = 0
  return () => ++runs === number
}
const NOISE = Array.from({ length: 20 }, (_, index) => [
  `error: noise${index}`,
  always,
  0.5 / (index + 1),
])
/** The crashes and races of an old library. */
const RARE = Array.from({ length: 24 }, (_, index) =>
  index % 3 === 0
    ? [`exited: panic: bug ${index} in f${index}`, hasKind('calls'), 0.01]
    : [`race: data race in f${index} and g${index}`, hasKind('calls'), 0.04],
)
const RARE_RACES = Array.from({ length: 30 }, (_, index) => [
  `race: data race in f${index} and g${index}`,
  hasKind('calls'),
  0.04,
])
const PANIC = 'exited: panic: nil map in merge'
const SEEDS = [1000, 2000, 3000, 4000, 5000, 6000, 7000, 8000]
const LONG = { budgetMs: 600_000 }

function statusesOverSeeds(commit, base, options = LONG) {
  const results = SEEDS.map((seed) => virtualSearch(commit, base, { ...options, seed }))
  return [...new Set(results.map(({ statuses }) => statuses[commit[0][0]]))]
}

test('the same inputs give the same requests', () => {
  const bugs = [...NOISE, [PANIC, hasKind('pause'), 0.7]]
  const [first, second] = [1, 2].map(() => virtualSearch(bugs, NOISE).runs)
  assert.ok(first.length > 50)
  assert.deepEqual(first, second)
})

test('neighbouring seeds share no schedule', () => {
  const seeds = [1, 2].flatMap((seed) =>
    virtualSearch([], [], { seed }).runs.flatMap(({ side, schedule }) =>
      side === 'commit' ? schedule.seed : [],
    ),
  )
  assert.ok(seeds.length > 100)
  assert.equal(new Set(seeds).size, seeds.length)
})

test('a new failure is blamed beside a known one, is shrunk, and ends the search', () => {
  const known = ['old', hasKind('pause'), 0.5]
  const { search, statuses, requests, tookMs } = virtualSearch(
    [known, [PANIC, leavesWhileCut, 0.8]],
    [known],
    { budgetMs: 3_600_000 },
  )
  assert.deepEqual(statuses, { old: 'known', [PANIC]: 'new' })
  const suspect = search.suspects.get(PANIC)
  const { schedule, failed, runs } = witnessOf(suspect)
  assert.ok(leavesWhileCut(schedule) && schedule.steps.length <= 3)
  assert.ok(runs === 8 && failed >= 3 && suspect.shrinking.isShortest && tookMs < 1_000_000)
  assert.deepEqual(
    requests.filter((one) => one.suspect === suspect).map(({ news }) => news),
    ['found', 'new', 'shrunk'],
  )
})

test('every run is either kept or discarded, and a run that shows nothing is never kept', () => {
  const { search, requests } = virtualSearch([[PANIC, hasKind('pause')]], [], LONG)
  const discarded = requests.flatMap(({ run }) => run ?? [])
  assert.ok(discarded.length > 10 && discarded.every((run) => !search.kept.has(run)))
  assert.ok(search.kept.has(witnessOf(search.suspects.get(PANIC)).outcome.record.id))
  assert.equal(virtualSearch([], []).search.kept.size, 0)
})

test('a schedule that the budget leaves unshrunk is not the shortest', () => {
  const { search } = virtualSearch([[PANIC, always]], [], { budgetMs: 30_000 })
  const { weight, shrinking } = search.suspects.get(PANIC)
  assert.deepEqual([weight.status, shrinking.isShortest], ['new', false])
})

test('a crash of every run is blamed on two runs of the base, and never passes for lack of time', () => {
  const endOf = (budgetMs, baseRunMs) => {
    const { reported, search } = virtualSearch([[PANIC, always]], [], {
      budgetMs,
      runMs: { commit: 2000, base: baseRunMs },
    })
    return [reported[PANIC], search.suspects.get(PANIC).test.pairs.length < 4]
  }
  assert.deepEqual(endOf(15_000, 60_000), ['inconclusive', true])
  assert.deepEqual(endOf(20_000, 12_000), ['new', true])
})

test('a frequent failure of both sides is not blamed when the budget is short', () => {
  const bugs = [[PANIC, hasKind('calls'), 0.6]]
  const statuses = Array.from(
    { length: 100 },
    (_, seed) => virtualSearch(bugs, bugs, { seed, budgetMs: 30_000 }).reported[PANIC],
  )
  const count = (status) => statuses.filter((one) => one === status).length
  assert.equal(count('new'), 0)
  assert.ok(count('inconclusive') <= 5, statuses.join())
})

test('failures that one run of the base repeats cost no pairs', () => {
  const known = ['a', 'b', 'c', 'd'].map((name) => [name, always])
  const { search, statuses } = virtualSearch(known, known)
  assert.deepEqual(Object.values(statuses), Array(4).fill('known'))
  assert.deepEqual(search.tested, { failures: 0, races: 0, errors: 0 })
})

test('a new error is blamed among ordinary ones, and a reworded one is not', () => {
  const added = ['error: cannot decode', hasKind('updates'), 0.6]
  assert.deepEqual(statusesOverSeeds([added, ...NOISE], NOISE, {}), ['new'])
  const before = [['error: failed to decode', hasKind('updates')]]
  assert.deepEqual(statusesOverSeeds([[added[0], added[1]]], before), ['known'])
  assert.deepEqual(statusesOverSeeds([[added[0], added[1]], ...before], before), ['new'])
  assert.deepEqual(statusesOverSeeds([['error: disk full', added[1]]], before), ['new'])
})

test('an error is known if the base has it with a placeholder for its names', () => {
  const [commit, base] = ['alice', '<name>'].map((name) => [[`error: no route to ${name}`, always]])
  const { search, reported } = virtualSearch(commit, base)
  assert.deepEqual([reported, search.tested.errors], [{}, 0])
})

test('ordinary errors take few of the runs', () => {
  const shares = SEEDS.map((seed) => {
    const { spent } = virtualSearch(NOISE, NOISE, { seed }).search
    return spent.errors / (spent.errors + spent.schedules)
  })
  assert.ok(shares.reduce((sum, share) => sum + share) / shares.length < 0.16, shares.join())
})

test('a crash is tested before an error, and also after an error has been blamed', () => {
  const bugs = [
    ['error: cannot decode', always],
    [PANIC, always, 0.35],
  ]
  for (const seed of SEEDS) {
    const { reported } = virtualSearch(bugs, [], { ...LONG, seed })
    assert.deepEqual(Object.entries(reported)[0], [PANIC, 'new'])
  }
})

test('dozens of rare races of both sides leave runs for new schedules, and hide no other failure', () => {
  const storm = ['storm', (schedule) => hasKind('leave')(schedule) && hasKind('cut')(schedule), 0.9]
  assert.deepEqual(statusesOverSeeds([storm, ...RARE_RACES], RARE_RACES), ['new'])
  const { spent } = virtualSearch(RARE_RACES, RARE_RACES).search
  assert.ok(spent.schedules > 0.7 * spent.failures, JSON.stringify(spent))
})

test('rare crashes and races of both sides together leave runs for new schedules', () => {
  const drawn = SEEDS.map((seed) => virtualSearch(RARE, RARE, { seed }).search.spent.schedules)
  assert.ok(drawn.reduce((sum, one) => sum + one) / SEEDS.length > 70, drawn.join())
})

test('a frequent new error or race does not wait behind rare failures of both sides', () => {
  for (const added of [
    ['error: cannot decode', always],
    ['race: data race in x and y', hasKind('pause'), 0.7],
  ])
    assert.deepEqual(statusesOverSeeds([added, ...RARE], RARE, { budgetMs: 300_000 }), ['new'])
})

test('a known crash that has become ten times as frequent never passes among known races', () => {
  const races = [1, 2, 3, 4, 5, 6].map((n) => [
    `race: data race in f${n} and g${n}`,
    hasKind('calls'),
    0.3,
  ])
  const [commit, base] = [0.5, 0.05].map((rate) => [[PANIC, always, rate], ...races])
  const seeds = Array.from({ length: 40 }, (_, index) => index + 1)
  const passed = seeds.filter(
    (seed) => virtualSearch(commit, base, { seed }).statuses[PANIC] === 'known',
  )
  assert.deepEqual(passed, [])
})

test('an error is repeated on the build that has logged it', () => {
  const added = ['error: message too long', (one) => !one.unchecked && hasKind('pause')(one)]
  const { search } = virtualSearch([added], [], { repertoire: { hasUncheckedBuild: true } })
  const { pairs } = search.suspects.get(added[0]).test
  assert.ok(pairs.length > 3 && pairs.every(({ commit }) => !commit.schedule.unchecked))
})

test('the tests of a failure whose runs are long get fewer runs', () => {
  const storms = [1, 2, 3, 4, 5, 6].map((n) => [`storm ${n}`, hasKind('calls'), 0.03])
  const [short, long] = [8, 40].map((durationS) =>
    SEEDS.map(
      (seed) => virtualSearch(storms, storms, { seed, durationS }).search.spent.failures,
    ).reduce((sum, runs) => sum + runs),
  )
  assert.ok(long < 0.95 * short, `${long} against ${short}`)
})

test('a blamed failure is shrunk before rare races get more tests', () => {
  const shrinking = SEEDS.map(
    (seed) =>
      virtualSearch([['storm', hasKind('leave')], ...RARE_RACES], RARE_RACES, { seed }).search.spent
        .shrinking,
  )
  assert.ok(Math.min(...shrinking) > 15, shrinking.join())
})

test('a crash is repeated although the base has its message in another function', () => {
  const other = ['exited: panic: nil map in decode', onlyRun(1)]
  assert.deepEqual(virtualSearch([[PANIC, hasKind('pause')]], [other]).statuses, { [PANIC]: 'new' })
})

test('a crash that does not repeat gets the time that is left, and ends as flaky', () => {
  const { search, reported, tookMs } = virtualSearch([[PANIC, onlyRun(1)]], [])
  assert.deepEqual(reported, { [PANIC]: 'flaky' })
  assert.ok(search.suspects.get(PANIC).test.pairs.length > 8 && tookMs > 170_000)
})

test('a rare crash from a damaged packet is blamed by repeating that damage on the ordinary build', () => {
  const lastDamage = () => [1, 2, 3, 4].map((seed) => ({ protocol: 'tcp', seed }))
  const mutationsOf = ({ steps }) => steps.flatMap(({ mutations = [] }) => mutations)
  const isDrawn = (schedule) => hasKind('damage')(schedule) && mutationsOf(schedule).length === 0
  const bugs = [
    [PANIC, isDrawn, 0.13],
    [PANIC, (schedule) => mutationsOf(schedule).some(({ seed }) => seed === 3), 0.8],
  ]
  const options = { ...LONG, lastDamage, repertoire: { hasUncheckedBuild: true } }
  const pairs = SEEDS.flatMap((seed) => {
    const suspect = virtualSearch(bugs, [], { ...options, seed }).search.suspects.get(PANIC)
    assert.equal(suspect.weight.status, 'new')
    const kept = mutationsOf(witnessOf(suspect).schedule).map(({ seed }) => seed)
    assert.ok(kept.includes(3) && kept.length <= 2, kept.join())
    return suspect.test.pairs
  })
  assert.ok(pairs.every(({ commit, base }) => commit.schedule === base.schedule))
  assert.ok(pairs.filter(({ commit }) => commit.schedule.unchecked).length > 0.7 * pairs.length)
})

test('a failure that needs the run-time checks is repeated with them', () => {
  const options = { repertoire: { hasUncheckedBuild: true } }
  const isChecked = (schedule) => !schedule.unchecked && hasKind('calls')(schedule)
  for (const signature of [PANIC, 'race: data race in f and g'])
    assert.deepEqual(statusesOverSeeds([[signature, isChecked]], [], options), ['new'])
})

test('many calls are shrunk to the one that fails', () => {
  const isBad = ({ seed }) => (seed % 256) % 3 === 1 && (seed >>> 8) % 20 === 0
  const calls = ({ steps }) => steps.filter(({ kind }) => kind === 'calls').flatMap(callsOf)
  for (const seed of SEEDS.slice(0, 4)) {
    const { search } = virtualSearch([['lost', (schedule) => calls(schedule).some(isBad)]], [], {
      seed,
      callNames: ['a', 'b', 'c'],
    })
    assert.equal(calls(witnessOf(search.suspects.get('lost')).schedule).length, 1)
  }
})

test('a commit that fixes a crash is not blamed for the error that it hid', () => {
  const [late, crash] = [
    ['error: late', always],
    [PANIC, always],
  ]
  assert.deepEqual(virtualSearch([late], [crash]).statuses, { 'error: late': 'flaky' })
  assert.deepEqual(virtualSearch([late, crash], [crash]).statuses, {
    [PANIC]: 'known',
    'error: late': 'new',
  })
})

test('without a base, errors fail nothing, and every failure is shrunk', () => {
  const bugs = [...NOISE, ['a', hasKind('pause')], ['b', hasKind('join')]]
  const kinds = [...virtualSearch(bugs, undefined, LONG).search.suspects].map(([name, suspect]) => [
    name,
    witnessOf(suspect).schedule.steps.map(({ kind }) => kind),
  ])
  assert.deepEqual(Object.fromEntries(kinds), { a: ['pause'], b: ['join'] })
})

test('a replay makes its runs, and fails for the error that its file names', () => {
  const replay = { schedule: scheduleOf([], { signature: 'error: noise0' }), runs: 12 }
  const { runs, statuses } = virtualSearch(NOISE, undefined, { replay })
  assert.deepEqual([runs.length, Object.keys(statuses)], [12, ['error: noise0']])
})

test('a no-op with flaky failures and many errors fails at most 1 in 20 checks', () => {
  const bugs = [
    ...NOISE,
    ['race: data race in f and g', hasKind('calls'), 0.05],
    ['split', hasKind('cut'), 0.3],
    [PANIC, leavesWhileCut, 0.5],
  ]
  const failed = Array.from({ length: 60 }, (_, index) =>
    Object.values(virtualSearch(bugs, bugs, { seed: 1000 * index }).reported),
  ).filter((statuses) => statuses.includes('new') || statuses.includes('inconclusive'))
  assert.ok(failed.length <= 3, `${failed.length} of 60`)
})

test('a known signature does not excuse a second cause, or a much higher rate', () => {
  const crash = ['exited: SIGSEGV', always]
  assert.deepEqual(statusesOverSeeds([crash], [[crash[0], hasKind('pause')]]), ['new'])
  assert.deepEqual(statusesOverSeeds([crash], [[...crash, 0.05]]), ['new'])
})

test('a crash of both sides is known only if it has a stack', () => {
  const statusOfBoth = (signature) => virtualSearch([[signature, always]], [[signature, always]])
  assert.deepEqual(statusOfBoth(PANIC).statuses, { [PANIC]: 'known' })
  assert.deepEqual(statusOfBoth('exited: SIGSEGV').statuses, { 'exited: SIGSEGV': 'flaky' })
})

test('a known crash or race is neither blamed nor cleared when its function is renamed', () => {
  for (const start of ['exited: panic: nil map in', 'race: data race in f and']) {
    const [commit, base] = ['newName', 'oldName'].map((name) => [
      [`${start} ${name}`, hasKind('pause'), 0.5],
    ])
    assert.deepEqual(statusesOverSeeds(commit, base, {}), ['flaky'])
    assert.deepEqual(statusesOverSeeds([...commit, ...base], base), ['new'])
  }
})

test('a crash that repeats does not pass because the base crashes in another way', () => {
  const crash = [['exited: SIGSEGV', always]]
  assert.deepEqual(statusesOverSeeds(crash, [['exited: SIGABRT', hasKind('pause')]]), ['new'])
  assert.deepEqual(statusesOverSeeds(crash, [['exited: SIGABRT', always]], {}), ['inconclusive'])
})

test('a load is lost only if the base accepts it and the commit does not', () => {
  const lacking = [['no calls', always]]
  const lost = (commit, base) => lostLoads(virtualSearch(commit, base).search)
  assert.deepEqual(
    [lost(lacking, []), lost(lacking, lacking), lost([], lacking)],
    [['calls'], [], []],
  )
})

test('the base runs first, and until it has formed a cluster, even if the commit shows nothing', () => {
  const baseOf = (bugs) => {
    const { search, runs: orders } = virtualSearch([], bugs)
    const { runs, formed } = search.tallies.base
    assert.equal(orders[0].side, 'base')
    return [runs, formed]
  }
  assert.deepEqual(
    [baseOf([]), baseOf([['unformed', always]])],
    [
      [1, 1],
      [3, 0],
    ],
  )
})

test('a failure that only the repeats of another show is a suspect too', () => {
  const seen = new Set()
  const isRepeat = ({ steps }) => seen.has(steps) || !seen.add(steps)
  const bugs = [
    ['first', always],
    ['second', isRepeat],
  ]
  assert.deepEqual(Object.keys(virtualSearch(bugs, []).statuses), ['first', 'second'])
})

test('a crashed thread hides a failure only if the commit has fixed it', () => {
  const thread = ['thread: KeyError in decode', always]
  const panic = [PANIC, hasKind('pause')]
  const error = ['error: cannot decode', always]
  assert.deepEqual(statusesOverSeeds([panic, thread], [thread], {}), ['new'])
  assert.deepEqual(statusesOverSeeds([error, thread], [thread], {}), ['new'])
  assert.deepEqual(statusesOverSeeds([panic], [thread], {}), ['inconclusive'])
})

test('a run of the base that formed but was not judged is not usable, so the base is tried again', () => {
  const baseOf = (bugs) => {
    const { runs, formed, usable } = virtualSearch([], bugs).search.tallies.base
    return [runs, formed, usable]
  }
  assert.deepEqual(baseOf([]), [1, 1, 1])
  assert.deepEqual(baseOf([['unjudged', always]]), [10, 10, 0])
})
