/** The random case in `check` and `bisect`, on real commits with the mock executor. */

import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { skippedMark } from '../../../../analysis/check/random/marks.ts'
import { ADAPTER, adaptedProject, adapterText, builtBy } from '../../../support/adapted-project.ts'
import { endingAfter, LONG_BUDGET } from '../../../support/budget-of-runs.ts'
import { CaseScript } from '../../../support/case-script.ts'
import { mockContext, SHORT_OF_CPU } from '../../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../../support/mocks.ts'
import { scheduleOf, stepOf } from '../../../support/random-schedules.ts'

useMocks(noVirtualNetwork)

const PASSES = new CaseScript().affect(0, 'abc').expect(0, 10, 'stable').record()
const panic = (text) => ({
  ...PASSES,
  exits: [{ members: ['c'], code: 2, signal: null, afterS: 5, lastLines: [`panic: ${text}`] }],
})
const WITH_STACK = {
  ...PASSES,
  exits: panic('nil').exits.map((exit) => ({
    ...exit,
    report: {
      runtime: 'go',
      isFatal: true,
      message: 'panic: nil',
      frames: [{ function: 'main.merge', file: 'state.go', line: 12 }],
    },
  })),
}

/** A source that starts with `fine` passes. Any other panics with its first word, from three members on. */
function bySource({ program, nodes }) {
  const [word] = builtBy(program).split(' ')
  return word === 'fine' || nodes < 3 ? PASSES : panic(word)
}

async function history(...sources) {
  const project = await adaptedProject()
  project.write(ADAPTER, adapterText())
  project.git('add', ADAPTER)
  const shas = project.commit(...sources.map((source, index) => `${source} ${index}`))
  const run = async (args, script = bySource) => {
    const { code, stdout, stderr } = await project.cli([...args, '--json'], mockContext(script))
    return { code, result: JSON.parse(stdout), stderr }
  }
  return { ...project, shas, run }
}

test('a new failure is stored with a short schedule, whose commands repeat it and find its commit', async () => {
  await using project = await history('fine', 'other', 'fine', 'fine', '<nil>', '<nil>')
  const flags = [
    '--case',
    'random',
    '--against',
    project.shas[0],
    '--junit',
    'check.xml',
    '--seed',
    '1',
    ...LONG_BUDGET,
  ]
  const { code, result } = await project.run(['check', '.', ...flags])
  const [failure] = result.cases[0].random.failures
  assert.deepEqual(
    [code, result.decision.failed, failure.against.status, failure.against.base.failed],
    [99, ['random'], 'new', 0],
  )
  assert.deepEqual(
    [failure.schedule.members, failure.schedule.steps, failure.schedule.repeats],
    [3, [], { runs: 8, failed: 8 }],
  )
  assert.deepEqual(
    JSON.parse(readFileSync(join(project.path, failure.file), 'utf8')),
    failure.schedule,
  )
  assert.deepEqual(readdirSync(join(project.path, dirname(failure.file), 'random')), [failure.run])
  assert.match(readFileSync(join(project.path, failure.timeline), 'utf8'), /3 members; no fault/)
  assert.match(
    readFileSync(join(project.path, 'check.xml'), 'utf8'),
    /failures="1"[\s\S]*&lt;nil&gt;[\s\S]*3 members/,
  )
  const repeated = await project.run(failure.repeat.split(' ').slice(1))
  assert.deepEqual([repeated.code, repeated.result.cases[0].signature], [99, failure.signature])
  const bisected = await project.run(failure.bisect.split(' ').slice(1))
  assert.deepEqual([bisected.code, bisected.result.culprit.sha], [0, project.shas[4]])
})

test('bisect --case random follows the failure of BAD, and a commit with another bug is no culprit', async () => {
  await using project = await history('fine', 'fine', 'other', 'other', 'fine', 'nil', 'nil')
  const { code, result } = await project.run([
    'bisect',
    project.shas[0],
    'main',
    '--case',
    'random',
    ...LONG_BUDGET,
  ])
  assert.deepEqual(
    [code, result.culprit.sha, result.signatures],
    [0, project.shas[5], ['exited: panic: nil']],
  )
  const none = await project.run(
    ['bisect', 'main~1', 'main', '--case', 'random', ...LONG_BUDGET],
    endingAfter(10, bySource),
  )
  assert.deepEqual([none.code, none.result.outcome, none.result.culprit], [3, 'undecided', null])
})

test('a known failure passes, and runs that cannot be judged do not', async () => {
  await using project = await history('nil', 'nil')
  const flags = ['check', '.', '--case', 'random', ...LONG_BUDGET, '--seed', '1']
  // A tick needs 20 runs that the crash has not ended.
  const known = await project.run(
    [...flags, '--against', 'HEAD~1'],
    endingAfter(60, (options) => (options.nodes === 3 ? WITH_STACK : PASSES)),
  )
  assert.deepEqual(
    [known.code, known.result.decision.outcome, known.result.cases[0].against.status],
    [0, 'passed', 'known'],
  )
  assert.equal(known.result.cases[0].random.failures[0].location, 'state.go:12')
  const starved = await project.run(
    flags,
    endingAfter(10, () => ({ ...PASSES, ...SHORT_OF_CPU })),
  )
  assert.deepEqual([starved.code, starved.result.cases[0].reason], [1, 'cpu-shortage'])
})

test('a check is inconclusive if the budget allowed only a few schedules', async () => {
  await using project = await history('fine')
  const { code, result } = await project.run(
    ['check', '.', '--case', 'random', ...LONG_BUDGET],
    endingAfter(3, () => PASSES),
  )
  const { judged, caveat } = result.cases[0].random
  assert.deepEqual([code, judged, typeof caveat], [3, 3, 'string'])
})

test('the random case runs only when it is named, and bad input is refused', async () => {
  await using project = await history('fine')
  const namesWith = async (...flags) =>
    (await project.run(['check', '.', ...flags], endingAfter(1, bySource))).result.cases.map(
      ({ name }) => name,
    )
  assert.equal((await namesWith()).includes('random'), false)
  assert.deepEqual((await namesWith('--case', 'all,random', ...LONG_BUDGET)).slice(13), [
    'stale-packets',
    'random',
  ])
  project.write('feature.json', JSON.stringify(scheduleOf([], { features: { label: 'a' } })))
  project.write('key.json', JSON.stringify(scheduleOf([stepOf('wrong-key')])))
  project.write('broken.json', '{')
  const refused = [
    ['--not-guaranteed', 'random'],
    ...['feature', 'key', 'broken', 'missing'].map((name) => ['--schedule', `${name}.json`]),
  ]
  for (const flags of refused)
    assert.equal((await project.run(['check', '.', ...flags])).code, 2, flags.join(' '))
})

test('a commit cannot avoid a failure by dropping a feature from its adapter', async () => {
  await using project = await history('fine')
  for (const [features, source] of [
    ['{ zip: [null, true] }', 'fine again'],
    ['{}', 'nil'],
  ]) {
    project.write(
      ADAPTER,
      `export default { name: 'mine', build: 'cp source built', features: ${features}, command: () => ['true'] }`,
    )
    project.git('add', ADAPTER)
    project.commit(source)
  }
  const { code, result } = await project.run(
    ['check', '.', '--case', 'random', '--against', 'HEAD~1', '--seed', '1', ...LONG_BUDGET],
    (options) => (options.features.zip ? bySource(options) : PASSES),
  )
  assert.deepEqual(
    [code, result.cases[0].random.failures[0].schedule.features],
    [99, { zip: true }],
  )
})

test('bisect does not name the commit that renames the function of a race', async () => {
  await using project = await history('fine', 'fine', 'old', 'old', 'renamed')
  project.write(
    'race.json',
    JSON.stringify(scheduleOf([], { signature: 'race: data race in renamed and g' })),
  )
  const { code, result } = await project.run(
    ['bisect', project.shas[0], 'main', '--schedule', 'race.json'],
    ({ program }) => {
      const [name] = builtBy(program).split(' ')
      const race = { kind: 'race', signature: `data race in ${name} and g`, lines: [], atS: 1 }
      const known = { ...race, signature: 'data race in f and g' }
      return { ...PASSES, violations: name === 'fine' ? [known] : [known, race] }
    },
  )
  assert.deepEqual([code, result.culprit], [3, null])
})

test('runs that did not do their work give no tick', async () => {
  await using project = await history('nil', 'nil')
  project.write('calls.json', JSON.stringify(scheduleOf([stepOf('calls', { amount: 1 })])))
  const ignored = await project.run(['check', '.', '--schedule', 'calls.json'], () => PASSES)
  const ended = await project.run(
    ['check', '.', '--case', 'random', '--against', 'HEAD~1', ...LONG_BUDGET],
    endingAfter(30, () => panic('nil')),
  )
  assert.deepEqual([ignored.code, ended.code, ended.result.cases[0].random.judged], [3, 1, 0])
})

test('a base that forms no cluster denies the tick, and so does a skipped step', async () => {
  await using project = await history('broken', 'fine')
  const unformed = { ...PASSES, marks: [], convergenceS: null }
  const against = await project.run(
    ['check', '.', '--case', 'random', '--against', 'HEAD~1', ...LONG_BUDGET],
    endingAfter(30, ({ program }) => (builtBy(program).startsWith('broken') ? unformed : PASSES)),
  )
  assert.deepEqual(
    [against.code, against.result.decision.outcome, against.result.cases[0].random.base.usable],
    [3, 'inconclusive', 0],
  )
  assert.match(against.result.cases[0].random.caveat, /base formed no cluster/)
  project.write('pause.json', JSON.stringify(scheduleOf([stepOf('pause')])))
  const skipped = { name: skippedMark(0, 'member 2 is not running'), atS: 1, members: [] }
  const { result } = await project.run(
    ['check', '.', '--schedule', 'pause.json', '--runs', '2', ...LONG_BUDGET],
    () => ({ ...PASSES, marks: [...PASSES.marks, skipped] }),
  )
  assert.deepEqual(
    [result.decision.outcome, result.cases[0].random.skippedSteps],
    ['inconclusive', 2],
  )
})
