import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { RecordedSide } from '../../../harness/compare/named-side.ts'
import { comparableRuns } from '../../../harness/compare/recorded-sides.ts'
import { shownRun } from '../../support/shown-run.ts'
import type { ToldRecord } from '../../support/told-record.ts'

const { config, environment, implementation } = shownRun()
const eight = { config: { ...config, nodes: 8 } }
const dgram = { implementation: { ...implementation, transport: 'dgram' } }
const elsewhere = { environment: { ...environment, host: 'elsewhere' } }

function side(
  kind: RecordedSide['kind'],
  ...changes: readonly Partial<ToldRecord>[]
): RecordedSide {
  const runs = changes.map((change, index) => ({
    id: `run-${index}`,
    folder: '',
    record: shownRun(change),
  }))
  return { kind, label: kind, runs, broken: [], revision: undefined }
}

const ids = (runs: readonly { readonly id: string }[]) => runs.map(({ id }) => id)

describe('runs of two sides', () => {
  test('are all compared if their settings match, whatever their seed and load', () => {
    const other = { seed: 99, environment: { ...environment, loadAverage1m: 9 } }
    const chosen = comparableRuns(side('revision', {}, other), side('revision', {}))
    assert.deepEqual(ids(chosen.base), ['run-0', 'run-1'])
    assert.deepEqual(chosen.warnings, [])
  })

  test('are filtered to matching settings, and the omitted ones are reported', () => {
    const base = side('revision', {}, eight, eight, {})
    const chosen = comparableRuns(base, side('revision', eight, dgram))
    assert.deepEqual(ids(chosen.base), ['run-1', 'run-2'])
    assert.deepEqual(ids(chosen.candidate), ['run-0'])
    assert.deepEqual(
      chosen.warnings.map(({ message }) => message),
      [
        '2 runs of revision were excluded because of different settings',
        '1 run of revision was excluded because of different settings',
      ],
    )
  })

  test('of commits are not compared if other settings differ, and the difference is named', () => {
    const refused = () =>
      comparableRuns(side('revision', {}), side('revision', { ...eight, ...elsewhere }))
    assert.throws(refused, /agents 3 against 8; machine bench-1 against elsewhere/)
    assert.throws(refused, { suggestion: /--no-measure/ })
  })

  test('that the user named are compared even if their settings differ', () => {
    const chosen = comparableRuns(side('records', {}), side('records', dgram))
    assert.equal(chosen.base.length + chosen.candidate.length, 2)
  })
})
