/** Performs schedules on the built-in agent's protocol, on virtual time. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeExpectations } from '../../../../analysis/check/expectations.ts'
import { skippedSteps } from '../../../../analysis/check/random/marks.ts'
import { scheduleScenario } from '../../../../harness/check/random/scenario.ts'
import { readEnvironment } from '../../../../harness/machine/environment.ts'
import { registerScenario } from '../../../../harness/run/scenarios/find-scenario.ts'
import { simulateRun } from '../../../../harness/run/simulation/simulate-run.ts'
import { LIMITS } from '../../../support/case-script.ts'
import { untunedHeap, useMocks } from '../../../support/mocks.ts'
import { scheduleOf, stepOf } from '../../../support/random-schedules.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(untunedHeap)

const [A, B, C, D] = ['10.0.0.1:9000', '10.0.0.2:9000', '10.0.0.3:9000', '10.0.0.4:9000']
const environment = await readEnvironment()
const RULES = { limits: { ...LIMITS, settleS: 1 }, notGuaranteed: {}, paceMs: 1000 }

/** `alter` replaces operations of the stage. */
async function perform(steps, { notGuaranteed = {}, isBrief = false, alter = () => ({}) } = {}) {
  const schedule = scheduleOf(steps)
  const script = scheduleScenario(schedule, { ...RULES, notGuaranteed }, isBrief)
  const run = (stage) => script.run(Object.setPrototypeOf(alter(stage), stage), {})
  await using base = await temporaryFolder()
  using scenario = registerScenario({ ...script, run })
  const options = { scenario: scenario.key, isSimulated: true, durationMs: 1, name: 'run' }
  const record = await simulateRun(shortRun(base.path, options), environment)
  assert.equal(record.outcome, 'complete', JSON.stringify(record.warnings))
  const history = { ...record.timeline, marks: record.marks, endS: record.durationS }
  const startS = record.marks.find(({ name }) => name === 'affected').atS
  const since = (atS) => atS && Math.round(10 * (atS - startS)) / 10
  return {
    record,
    marks: record.marks.map(({ name }) => name).filter((name) => !/^(end|affected)$/.test(name)),
    faults: record.faults.map(({ kind, from, to, amount, startedAtS, endedAtS }) => [
      kind,
      from,
      to,
      amount,
      since(startedAtS),
      since(endedAtS),
    ]),
    skipped: skippedSteps(record, schedule).map(({ index }) => index),
    violated: judgeExpectations(history, RULES.limits)
      .filter(({ state }) => state === 'violated')
      .map(({ reason }) => reason),
  }
}

test('each fault strikes its members in its direction, at its time and for its duration', async () => {
  const { faults, skipped } = await perform(
    [
      stepOf('cut', { atMs: 100, forMs: 200 }),
      stepOf('loss', { atMs: 400, forMs: 100, amount: 0.5, direction: 'in', peers: [3] }),
      stepOf('delay', { atMs: 600, forMs: 100, amount: 40, members: [1, 2, 3] }),
      stepOf('starve', { atMs: 800, forMs: 100, amount: 30, members: [1] }),
      stepOf('interface-down', { atMs: 1000, forMs: 100, members: [3] }),
      stepOf('pause', { atMs: 1200, forMs: 300 }),
    ],
    { isBrief: true },
  )
  assert.deepEqual(faults, [
    ['cut', [B], null, null, 0.1, 0.3],
    ['cut', null, [B], null, 0.1, 0.3],
    ['loss', [C], [B], 0.5, 0.4, 0.5],
    ['delay', null, null, 0.04, 0.6, 0.7],
    ['jitter', null, null, 0.02, 0.6, 0.7],
    ['starve', null, [A], 0.03, 0.8, 0.9],
    ['interface-down', null, [C], null, 1, 1.1],
    ['pause', null, [B], null, 1.2, 1.5],
  ])
  assert.deepEqual(skipped, [])
})

test('a number follows its member to a new address', async () => {
  const { faults } = await perform(
    [stepOf('crash', { forMs: 100, returns: 'move' }), stepOf('pause', { atMs: 2000, forMs: 100 })],
    { isBrief: true },
  )
  assert.deepEqual(
    faults.map(([kind, , to]) => [kind, ...to]),
    [
      ['crash', B],
      ['join', D],
      ['pause', D],
    ],
  )
})

test('steps without an effect are in the record', async () => {
  const { skipped, marks } = await perform(
    [
      stepOf('crash', { forMs: 0 }),
      stepOf('pause', { atMs: 1000 }),
      stepOf('interface-down', { atMs: 1000 }),
      stepOf('updates', { atMs: 1000, forMs: 50, amount: 2 }),
      stepOf('crash', { atMs: 1100, members: [3] }),
      stepOf('leave', { atMs: 2000, members: [1] }),
    ],
    { isBrief: true },
  )
  assert.deepEqual(skipped, [1, 2, 3, 5])
  assert.deepEqual(
    marks.filter((name) => name.startsWith('step:')),
    ['step:crash', 'step:crash'],
  )
})

test('a load sends its amount to its members, and a list exactly its calls', async () => {
  const [updates, calls] = [[], []]
  const alter = () => ({
    publish: (member, payload) => updates.push([member, payload.length]) > 0,
    exercise: (member, seed) => calls.push([member, seed]) > 0,
  })
  const list = [
    { member: 3, seed: 7 },
    { member: 1, seed: 513 },
  ]
  await perform(
    [
      stepOf('updates', { forMs: 100, amount: 5, bytes: 40 }),
      stepOf('calls', { forMs: 100, amount: 2, members: [1, 3], list }),
    ],
    { isBrief: true, alter },
  )
  assert.deepEqual(updates, Array(5).fill([B, 40]))
  assert.deepEqual(calls, [
    [C, 7],
    [A, 513],
  ])
})

test('after healing, views, levels and responsiveness are judged', async () => {
  const { marks, violated } = await perform([stepOf('cut', { forMs: 200 })])
  const expected = [
    'formed',
    'step:cut',
    'healed',
    'recovered',
    'released',
    'responsive',
    'finished',
  ]
  assert.deepEqual(
    marks.filter((name) => expected.includes(name)),
    expected,
  )
  assert.deepEqual(violated, [])
})

test('a cluster that stays split fails, and its run does not finish', async () => {
  const alter = (stage) => ({
    async disturb(conditions) {
      await stage.disturb(conditions)
      return async () => {}
    },
  })
  const { marks, violated } = await perform([stepOf('cut', { forMs: 200 })], { alter })
  assert.deepEqual([violated, marks.includes('finished')], [['not-converged'], false])
})

test('views are not judged after a return that the subject does not guarantee', async () => {
  const judgesViews = async (returns) => {
    const steps = [stepOf('crash', { forMs: 100, returns })]
    const { marks } = await perform(steps, { notGuaranteed: { 'address-reuse': 'by design' } })
    return ['recovered', 'responsive', 'finished'].map((name) => marks.includes(name))
  }
  assert.deepEqual(await judgesViews('restart'), [true, true, true])
  assert.deepEqual(await judgesViews('replace'), [false, false, true])
})

test('a storm ends the run after any schedule, also one with a load or with damage', async () => {
  /** From the second 3 on, each member sends 900 packets a second instead of 10. */
  const alter = (stage) => ({
    timeline() {
      const timeline = stage.timeline()
      const traffic = Array.from({ length: Math.floor(timeline.nowS) }, (_, fromS) => {
        const packets = fromS < 3 ? 10 : 900
        const [udp, tcp] = [
          { packets, bytes: 500 * packets },
          { packets: 0, bytes: 0 },
        ]
        return [A, B, C].map((member) => ({ member, fromS, toS: fromS + 1, udp, tcp }))
      })
      return { ...timeline, traffic: traffic.flat() }
    },
  })
  const endings = []
  for (const kind of ['loss', 'updates', 'damage']) {
    const step = stepOf(kind, { forMs: 2500, amount: kind === 'updates' ? 3 : 0.01 })
    const { marks, record } = await perform([step], { alter })
    endings.push([marks.includes('finished'), Math.floor(record.durationS)])
  }
  assert.deepEqual(endings, [
    [false, 12],
    [false, 12],
    [false, 34],
  ])
})
