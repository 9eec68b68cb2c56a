import assert from 'node:assert/strict'
import { describe, it } from 'node:test'
import { type Admitted, mayStart, scaleCost } from '../../../../harness/run/pool/admission.ts'

const GIB = 2 ** 30
const machine = {
  cores: 2,
  harnessCores: 0.1,
  pressure: 0,
  availableBytes: 8 * GIB,
  quotaBytes: 8 * GIB,
}
const cost = { cores: 0.2, typicalCores: 0.2, rssBytes: GIB / 4, startupCpuS: 0.2 }
const light: Admitted = {
  nodes: 8,
  cost,
  clustersMax: 32,
  isStarting: false,
  isStrained: false,
  ageMs: 60_000,
}
const jvm = { ...light, cost: { ...cost, startupCpuS: 12 } }

/** How many runs like this one are admitted to an empty pool. */
function admitted(run: Admitted, capacity = machine): number {
  const running: Admitted[] = []
  while (mayStart(run, running, capacity)) running.push(run)
  return running.length
}

describe('admission to a pool', () => {
  it('fills the CPU budget, up to the number of jobs', () => {
    assert.equal(admitted(light), 5)
    assert.equal(admitted({ ...light, clustersMax: 3 }), 3)
  })

  it('keeps a smaller reserve while all runs are expendable', () => {
    const expendable = { ...light, isExpendable: true }
    assert.equal(admitted(expendable, { ...machine, harnessCores: 0.2 }), 6)
    assert.equal(mayStart(expendable, Array(5).fill(light), machine), false)
  })

  it('spaces random runs by their cost, the cores and the delays of the pool', () => {
    const gapMs = (run, capacity) => {
      const expendable = { ...light, isExpendable: true, isOurs: true, ...run }
      let ageMs = 0
      while (!mayStart(expendable, [{ ...expendable, ageMs }], { ...machine, ...capacity }))
        ageMs += 100
      return ageMs
    }
    const heavy = { cost: { ...cost, cores: 0.5 } }
    assert.deepEqual([gapMs(), gapMs(heavy), gapMs({}, { cores: 8 })], [800, 1700, 200])
    assert.deepEqual(
      [0.2, 0.4].map((pressure) => gapMs({}, { pressure })),
      [2300, 6800],
    )
    assert.equal(gapMs({ isStrained: true }), 800)
    assert.equal(gapMs({ isExpendable: false }, { pressure: 1 }), 0)
  })

  it('keeps room for runs whose faults will raise their CPU use', () => {
    const bySize = [8, 16, 32, 64].map((nodes) => admitted({ ...light, nodes, isBursty: true }))
    assert.deepEqual(bySize, [4, 3, 2, 2])
    const inBurst = { ...cost, typicalCores: 0.05 }
    assert.equal(admitted({ ...light, isBursty: true, cost: inBurst }), 5)
  })

  it('respects free memory and the cgroup limit, but always admits one run', () => {
    assert.equal(admitted(light, { ...machine, availableBytes: 0 }), 1)
    assert.equal(admitted(light, { ...machine, quotaBytes: 2 * GIB }), 3)
  })

  it('staggers expensive start-ups', () => {
    assert.equal(admitted({ ...light, isStarting: true }), 2)
    assert.equal(admitted({ ...jvm, isStarting: true }), 1)
  })

  it('keeps room for programs that are expensive to start, in proportion to their size', () => {
    assert.equal(admitted(jvm), 3)
    assert.equal(admitted({ ...jvm, isBursty: true }), 2)
    assert.equal(admitted({ ...jvm, isOurs: true }), 5)
    assert.equal(admitted({ ...jvm, nodes: 4, cost: scaleCost(jvm.cost, 0.5) }), 6)
  })

  it('waits for a run that is delayed, of unknown cost, or being repeated alone', () => {
    for (const state of [{ isStrained: true }, { cost: undefined }, { clustersMax: 1 }]) {
      assert.equal(mayStart(light, [{ ...light, ...state }], machine), false)
    }
  })
})
