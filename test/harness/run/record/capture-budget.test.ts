import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { budgetNote, CaptureBudget } from '../../../../harness/run/record/capture-budget.ts'
import { shortRun } from '../../../support/short-run.ts'

const LINE = 'x'.repeat(999)
const PLANNED_MS = 1_000_000

describe('raw captures', () => {
  test('stay within their budget, and are sampled evenly over the run', () => {
    const room = new CaptureBudget(1_000_000, PLANNED_MS)
    const taken: number[] = []
    for (let atMs = 0; atMs < PLANNED_MS; atMs += 100) {
      if (room.take(LINE, true, atMs)) taken.push(atMs)
    }
    assert.ok(taken.length <= 1000)
    const inQuarters = [0, 1, 2, 3].map(
      (quarter) => taken.filter((atMs) => Math.floor((4 * atMs) / PLANNED_MS) === quarter).length,
    )
    for (const count of inQuarters) assert.ok(count > 100, inQuarters.join())
    assert.ok(Math.abs(room.leftOutShare - 0.91) < 0.01)
  })

  test('keep a reserve for rare events when probe cycles have used up their share', () => {
    const room = new CaptureBudget(1_000_000, PLANNED_MS)
    while (room.take(LINE, true, 0));
    assert.equal(room.take(LINE, false, 0), true)
  })

  test('may use the whole budget at once if the duration is unknown', () => {
    const room = new CaptureBudget(10_000, undefined)
    let lines = 0
    while (room.take(LINE, false, 0)) lines += 1
    assert.equal(lines, 10)
  })
})

test('only a run that will exceed its budget gets an advance notice', () => {
  const options = shortRun('out', { spans: true })
  assert.equal(budgetNote(options), undefined)
  const day = { ...options, nodes: 4, durationMs: 24 * 3600e3 }
  const protocol = { ...options.protocol, probeIntervalMs: 10 }
  assert.match(
    budgetNote({ ...day, protocol }) ?? '',
    /^raw captures of this run would take about 69\.\d GiB: 2(\.00)? GiB are kept/,
  )
})
