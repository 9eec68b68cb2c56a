import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { thinned } from '../../../../analysis/metrics/latency/probe-sample.ts'
import {
  cycleAt,
  cyclesWith,
  PROBE_OUTCOMES,
  type ProbeTable,
} from '../../../../analysis/records/probe-table.ts'
import { ProbeTableBuilder } from '../../../../analysis/records/probe-table-builder.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

const answer = fc.oneof(
  { weight: 8, arbitrary: fc.double({ min: 1e-5, max: 1, noNaN: true }) },
  { weight: 1, arbitrary: fc.constant(Number.NaN) },
)
const row = fc.record({
  answerS: answer,
  isRelayed: fc.boolean(),
  cycles: fc.integer({ min: 1, max: 9 }),
})
const table = fc.array(row, { minLength: 1, maxLength: 300 }).map((rows) => {
  const builder = new ProbeTableBuilder()
  rows.forEach(({ answerS, isRelayed, cycles }, at) => {
    const outcome = Number.isNaN(answerS) ? 'timed-out' : isRelayed ? 'acked-indirect' : 'acked'
    builder.append(
      { agent: 'a', target: 'b', intendedAtS: at, sentAtS: at, answerS, outcome },
      cycles,
    )
  })
  return builder.build()
})

const rowsOf = (of: ProbeTable) => Array.from({ length: of.length }, (_, at) => cycleAt(of, at))

describe('a table that is thinned', () => {
  test('keeps the number of cycles with each outcome', async () => {
    await fc.assert(
      fc.property(table, fc.integer({ min: 1, max: 100 }), fc.nat(), (before, each, seed) => {
        const after = thinned(before, each, seededRandom(seed)).build()
        for (const outcome of PROBE_OUTCOMES) {
          assert.equal(cyclesWith(after, outcome), cyclesWith(before, outcome))
        }
      }),
    )
  })

  test('keeps the slowest cycles unchanged, and invents none', async () => {
    await fc.assert(
      fc.property(table, fc.integer({ min: 1, max: 100 }), fc.nat(), (before, each, seed) => {
        const after = rowsOf(thinned(before, each, seededRandom(seed)).build())
        const all = rowsOf(before)
        const known = new Set(all.map((cycle) => JSON.stringify(cycle)))
        for (const cycle of after) assert.ok(known.has(JSON.stringify(cycle)))
        const waits = all.map(({ answerS }) => (Number.isNaN(answerS) ? Infinity : answerS))
        const slowest = Math.max(...waits)
        // With more time-outs than there is room for the slowest, they are thinned like everything else.
        if (waits.filter((waitS) => waitS === slowest).length > each) return
        const kept = after.filter(
          ({ answerS }) => (Number.isNaN(answerS) ? Infinity : answerS) === slowest,
        )
        assert.equal(kept.length, waits.filter((waitS) => waitS === slowest).length)
      }),
    )
  })

  test('stays within its row limit, however long the run is', () => {
    const random = seededRandom(1)
    const [room, each] = [1000, 250]
    let rows = new ProbeTableBuilder()
    for (let at = 0; at < 100_000; at += 1) {
      if (rows.length === room) rows = thinned(rows.build(), each, random)
      assert.ok(rows.length < room)
      const times = { intendedAtS: at, sentAtS: at, answerS: random() }
      rows.append({ agent: 'a', target: 'b', ...times, outcome: 'acked' })
    }
    const { cycles, sentAtS, length } = rows.build()
    assert.ok(length > each)
    // All parts of the run are represented equally, so the weighted mean time is near its middle.
    const middle = sentAtS.reduce((sum, at, row) => sum + at * (cycles[row] ?? 0), 0) / 100_000
    assert.ok(Math.abs(middle - 50_000) < 3000, String(middle))
  })
})
