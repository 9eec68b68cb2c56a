import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import type { RunKind } from '../../../analysis/records/field.ts'
import { type FieldOptions, measureField } from '../../../harness/field/measure-field.ts'
import { outcomeOf, reasonToRepeat } from '../../../harness/field/outcome.ts'
import { DESIGN, fieldScenario, initialCluster } from '../../../harness/field/scenarios.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { recordRun } from '../../../harness/run/run.ts'
import { registerScenario } from '../../../harness/run/scenarios/find-scenario.ts'
import { FIELD_RUN, mockContext, SHORT_OF_CPU } from '../../support/mock-executor.ts'
import { untunedHeap, useMocks } from '../../support/mocks.ts'
import { shortRun } from '../../support/short-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(untunedHeap)

/** Measures a command without starting it, and lists the runs that were asked for. */
async function schedule(
  folder: string,
  changes: Partial<FieldOptions>,
  onRun = (_run: string) => {},
) {
  const asked: string[] = []
  const context = mockContext(({ name, seed }) => {
    asked.push(`${name.split('-')[3]} ${seed % 100}`)
    return { ...FIELD_RUN, ...onRun(asked.at(-1) ?? '') }
  })
  const options: FieldOptions = {
    sides: ['sh {address} {seeds}'],
    design: DESIGN,
    rounds: 2,
    jobs: 4,
    timeLimitMs: undefined,
    resultsDir: folder,
    tracesDir: folder,
    ...context,
    ...changes,
  }
  const field = await measureField(options)
  return { asked, field }
}

test('a failed run is retried once and reported; resuming repeats it and adds rounds', async () => {
  await using folder = await temporaryFolder()
  const first = await schedule(folder.path, {}, (run) => {
    if (run === 'accuracy 1') throw new UserError('broken')
  })
  assert.deepEqual(first.asked, [
    'cost 1',
    'failures 1',
    'accuracy 1',
    'accuracy 1',
    'join 1',
    'failures 2',
    'accuracy 2',
    'join 2',
    'cost 2',
  ])
  assert.deepEqual(
    first.field.runs.flatMap(({ problem }) => problem ?? []),
    ['broken'],
  )
  const { asked, field } = await schedule(folder.path, { rounds: 3 })
  assert.deepEqual(asked, ['cost 3', 'accuracy 1', 'failures 3', 'accuracy 3', 'join 3'])
  assert.deepEqual([field.runs.length, field.plannedRuns], [12, 12])
})

test('an unavailable implementation is reported, and an interrupted run is not stored', async () => {
  await using folder = await temporaryFolder()
  const stop = new AbortController()
  const sides = [`consul@${join(folder.path, 'missing')}`, 'sh {address} {seeds}']
  const { field } = await schedule(folder.path, { sides, signal: stop.signal }, (run) => {
    if (run !== 'failures 1') return
    stop.abort()
    throw new UserError('interrupted')
  })
  assert.deepEqual(
    field.unavailable.map(({ name }) => name),
    ['consul'],
  )
  assert.deepEqual(
    field.runs.map(({ kind }) => kind),
    ['cost'],
  )
  assert.ok(!JSON.stringify(field).includes(folder.path))
})

test('each size is measured, costs at the first only, and an interruption notes the whole rounds', async () => {
  await using folder = await temporaryFolder()
  const stop = new AbortController()
  const first = await schedule(folder.path, { moreSizes: [16], signal: stop.signal }, (run) => {
    if (run !== 'join 2') return
    stop.abort()
    throw new UserError('interrupted')
  })
  assert.deepEqual([first.field.wholeRounds, first.field.plannedRuns], [1, 14])
  const { field } = await schedule(folder.path, { moreSizes: [16] })
  assert.equal(field.wholeRounds, undefined)
  assert.deepEqual(
    field.runs.filter(({ round }) => round === 1).map(({ kind, nodes }) => `${kind} ${nodes}`),
    ['cost 8', 'failures 8', 'failures 16', 'accuracy 8', 'accuracy 16', 'join 8', 'join 16'],
  )
})

test('an entrant that was kept to the first size gets the others when resumed', async () => {
  await using folder = await temporaryFolder()
  const common = { sides: ['swimbench:lan', 'swimbench:wan'], rounds: 1, moreSizes: [16] }
  const larger = ({ runs }) => runs.flatMap(({ name, nodes }) => (nodes === 16 ? name : []))
  const first = await schedule(folder.path, {
    ...common,
    nodesMax: new Map([['swimbench:wan', 15]]),
  })
  assert.deepEqual(larger(first.field), Array(3).fill('swimbench:lan'))
  const { field, asked } = await schedule(folder.path, { ...common, sides: ['swimbench:wan'] })
  assert.deepEqual([asked.length, larger(field).slice(3)], [3, Array(3).fill('swimbench:wan')])
})

test('the attempt with the most phases counts if every attempt was short of CPU', async () => {
  await using folder = await temporaryFolder()
  const validUntil = [5, 0, 0]
  const { asked, field } = await schedule(folder.path, { rounds: 1, kinds: ['accuracy'] }, () => ({
    cpuDelay: { ...SHORT_OF_CPU.cpuDelay, validUntilS: validUntil.shift() },
  }))
  assert.equal(asked.length, 3)
  assert.deepEqual(Object.keys(field.runs[0].values), ['slowDeaths'])
  assert.equal(field.invalidRuns.cpuShortage, 2)
})

test('a named preset is an entrant of its own and is not tuned; an unknown one is refused', async () => {
  await using folder = await temporaryFolder()
  const sides = ['swimbench', 'swimbench:lan']
  const { field } = await schedule(folder.path, { sides, rounds: 1, variants: ['defaults'] })
  assert.deepEqual(
    field.entries.map(({ name, defaults, tuned }) => [
      name,
      defaults.settings.suspicionMs,
      tuned === 'preset',
    ]),
    [
      ['swimbench', 2000, false],
      ['swimbench:lan', 4000, true],
    ],
  )
  assert.ok(field.runs.every(({ variant }) => variant === 'defaults'))
  await assert.rejects(schedule(folder.path, { sides: ['swimbench:fast'] }), {
    exitCode: 2,
    suggestion: /lan, wan/,
  })
})

async function simulate(
  kind: RunKind,
  { design = {}, round = 1, protocol = PRESETS.default, staged = (stage) => stage } = {},
) {
  await using folder = await temporaryFolder()
  const script = fieldScenario(kind, { ...DESIGN, loss: 0, ...design }, 5, round)
  using scenario = registerScenario({ ...script, run: (stage) => script.run(staged(stage), {}) })
  const options = {
    ...initialCluster(kind, DESIGN, 5),
    scenario: scenario.key,
    protocol,
    isSimulated: true,
    spans: false,
    report: false,
  }
  return await recordRun(shortRun(folder.path, options), { progress() {}, note() {} })
}

test('each kind of failure is timed as the run record does, unless CPU was short', async () => {
  const record = await simulate('failures', { design: { crashes: 2 } })
  const { values, problem } = outcomeOf('failures', { record })
  assert.equal(problem, undefined)
  // Simulated members start with full lists, which they report only after a restart.
  assert.equal(values.detectionS[1], Number(record.detection[1]?.allDeadS?.toPrecision(4)))
  for (const key of ['silentDetectionS', 'hungDetectionS', 'lossDetectionS'])
    assert.ok(values[key].length === 2 && Math.min(...values[key]) > 2, key)
  assert.equal(values.recoveryS?.length, 1)
  const cpuDelay = { isShort: true, delays: [], limits: { peakS: 1, typicalS: 1 } }
  assert.deepEqual(outcomeOf('failures', { record: { ...record, cpuDelay } }).values, {})
})

test('phases before a CPU shortage count; the run is repeated unless it caused the shortage', async () => {
  const record = await simulate('failures')
  const { recoveryS: _, ...detections } = outcomeOf('failures', { record }).values
  const healedAtS = record.marks.find(({ name }) => name === 'recovery').atS
  const short = (validUntilS, isOwnLoad) => ({
    record: { ...record, cpuDelay: { ...SHORT_OF_CPU.cpuDelay, validUntilS, isOwnLoad } },
  })
  const { values, problem } = outcomeOf('failures', short(healedAtS + 0.001, true))
  assert.deepEqual(values, detections)
  assert.match(problem, /^short of CPU under its own load/)
  assert.deepEqual(
    [short(healedAtS, true), short(healedAtS, false), short(0, true)].map(
      (attempt) => reasonToRepeat(outcomeOf('failures', attempt), attempt.record)?.code,
    ),
    [undefined, 'short-of-cpu', 'short-of-cpu'],
  )
})

test('three rounds heal their partitions in different thirds of a 30 s cycle', async () => {
  const thirds = []
  for (const round of [1, 2, 3]) {
    const { startedAtS, endedAtS } = (await simulate('failures', { round })).faults.at(-1)
    assert.ok(endedAtS - startedAtS >= 60 && endedAtS - startedAtS <= 90)
    thirds.push(Math.floor((endedAtS % 30) / 10))
  }
  assert.deepEqual(thirds.sort(), [0, 1, 2])
})

test('false positives are charged to the phase that caused them', async () => {
  const lossless = outcomeOf('accuracy', { record: await simulate('accuracy') }).values
  assert.ok(lossless.slowDeaths?.events)
  assert.equal(lossless.lossDeaths?.events, 0)
  const lossy = outcomeOf('accuracy', {
    record: await simulate('accuracy', { design: { loss: 0.9 } }),
  }).values
  assert.deepEqual(lossy.slowDeaths, lossless.slowDeaths)
  assert.ok(lossy.lossDeaths?.events)
})

test('members that never return are restarted, so that later phases keep their values', async () => {
  let lost: string | undefined
  const staged = (stage) => ({
    ...stage,
    mark(name, members) {
      if (name === 'slow') lost = members[0]
      stage.mark(name, members)
    },
    crash(member) {
      if (member === lost) lost = undefined
      return stage.crash(member)
    },
    view: (observer) => stage.view(observer).filter(({ member }) => member !== lost),
  })
  const record = await simulate('accuracy', { staged })
  assert.deepEqual(
    record.faults.flatMap(({ kind, to }) => (kind === 'crash' ? to : [])),
    record.marks[0].members.slice(0, 1),
  )
  assert.equal(outcomeOf('accuracy', { record }).values.lossDeaths?.events, 0)
})

test('a pause ends in death only if it outlasts the suspicion', async () => {
  const removals = async (suspicionMs) => {
    const record = await simulate('outages', { protocol: { ...PRESETS.default, suspicionMs } })
    return outcomeOf('outages', { record }).values.pauseRemovals
  }
  assert.deepEqual(await removals(500), [7, 7, 7, 7])
  assert.deepEqual(await removals(20_000), [0, 0, 0, 0])
})

test('every join is timed', async () => {
  const { values } = outcomeOf('join', { record: await simulate('join') })
  assert.equal(values.joinS?.filter((timeS) => timeS !== null).length, DESIGN.joins)
})
