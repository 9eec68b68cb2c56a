import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { CounterLog, NAMES_MAX } from '../../../../harness/run/record/counter-log.ts'

type Member = { readyS?: number; exitS?: number; readings: [atS: number, value: number][] }

/** Replays the readings, as a counter and as a gauge, around a measurement from 10 to 20 s. */
function replay(...members: Member[]) {
  const window = { beganAtNs: undefined, endedAtNs: undefined } as Record<
    'beganAtNs' | 'endedAtNs',
    number | undefined
  >
  const log = new CounterLog(window)
  const events = members.flatMap(({ readyS = 0, exitS, readings }) => {
    const life = {
      ready: { timeNs: readyS * 1e9 },
      process: { exit: exitS && { atNs: exitS * 1e9 } },
    }
    return readings.map(([atS, value]) => ({ life, atS, value }))
  })
  for (const { life, atS, value } of events.sort((a, b) => a.atS - b.atS)) {
    if (atS > 10) window.beganAtNs = 10e9
    if (atS > 20) window.endedAtNs = 20e9
    log.take(life as never, {
      event: 'counters',
      agent: 'a',
      timeNs: atS * 1e9,
      values: { n: value },
      gauges: { g: value },
    })
  }
  Object.assign(window, { beganAtNs: 10e9, endedAtNs: 20e9 })
  const { values = [], gauges = [] } = log.recorded(40, 500) ?? {}
  return { counter: values[0], gauge: gauges[0] }
}

/** A start-up cost of a million, then 100 per second. */
const steady = (...times: number[]): Member['readings'] =>
  times.map((atS) => [atS, 1e6 + 100 * atS])

describe('the counters of a run', () => {
  test('leave out a negative total, but not a negative level', () => {
    const { counter, gauge } = replay({ readings: [10, 15, 20].map((atS) => [atS, -atS]) })
    assert.deepEqual([counter, gauge?.max], [undefined, -15])
  })

  test('sum the increase of all members in the measured time, per second, cycle and update', () => {
    const member: Member = { readings: [[0, 0], ...steady(10, 15, 20), [30, 9e6]] }
    assert.deepEqual(replay(member, member).counter, {
      name: 'n',
      total: 2000,
      perSecond: 200,
      perCycle: 50,
      perUpdate: 4,
    })
  })

  test('are scaled to the measured time if members report on their own schedule', () => {
    assert.equal(replay({ readings: steady(1, 9, 17, 25) }).counter?.total, 1000)
  })

  test('are unknown, not zero, if the readings do not cover the measured time', () => {
    for (const times of [[0], [15], [0, 9], [0, 45]])
      assert.equal(replay({ readings: steady(...times) }).counter?.total, null, `${times}`)
  })

  test('count a restarted member from zero, and a killed one until its exit', () => {
    const survivor = { readings: steady(10, 20) }
    const killed = { exitS: 13, readings: steady(10) }
    const restarted: Member = { readyS: 15, readings: [[20, 500]] }
    assert.equal(replay(survivor, killed, restarted).counter?.total, 1000 + 300 + 500)
  })

  test('take a falling total as a reset', () => {
    assert.equal(
      replay({
        readings: [
          [10, 50],
          [14, 90],
          [16, 5],
          [20, 20],
        ],
      }).counter?.total,
      60,
    )
  })

  test('of a gauge cover only the measured time', () => {
    assert.deepEqual(
      replay({
        readings: [
          [5, 99],
          [12, 2],
          [20.1, 6],
          [25, 99],
        ],
      }).gauge,
      { name: 'g', mean: 4, max: 6 },
    )
    assert.deepEqual(replay({ readings: [[5, 99]] }).gauge, { name: 'g', mean: null, max: null })
  })

  test('of a gauge show its growth even if the last reading is late', () => {
    assert.equal(
      replay({
        readings: [
          [10, 5],
          [21, 27],
          [25, 0],
        ],
      }).gauge?.growthPerS,
      2,
    )
  })

  test('keep a bounded number of short names, with a warning', () => {
    const log = new CounterLog({ beganAtNs: 0, endedAtNs: 1 })
    assert.deepEqual([log.recorded(1, 1), log.warnings()], [undefined, []])
    const names = [
      'x'.repeat(81),
      'constructor',
      ...Array.from({ length: 100 }, (_, at) => `n${at}`),
    ]
    const values = Object.fromEntries(names.map((name) => [name, 1]))
    log.take(
      { ready: undefined, process: { exit: undefined } },
      { event: 'counters', agent: 'a', timeNs: 0, values },
    )
    assert.deepEqual(
      log.recorded(1, 1)?.values.map(({ name }) => name),
      names.slice(1, NAMES_MAX + 1),
    )
    assert.deepEqual(
      log.warnings().map(({ code }) => code),
      ['counters-dropped'],
    )
  })
})
