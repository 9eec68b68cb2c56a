import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  circumstanceName,
  circumstancesOf,
  circumstanceText,
} from '../../../analysis/metrics/circumstances.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { untold } from '../../support/untold-record.ts'

const { record } = sampleRun({ agents: 2, durationS: 2 })

test('a transport, preset or host list that a run does not have is no condition of it', () => {
  const other = untold(record)
  const conditions = circumstancesOf({
    ...other,
    implementation: { ...other.implementation, transport: null },
  })
  assert.deepEqual(
    ['transport', 'preset', 'hosts'].filter((key) => key in conditions),
    [],
  )
})

test('serial, parallel and duet runs have different conditions', () => {
  const duet = { measuredUnder: { ...record.measuredUnder, duet: true } }
  const worlds = [{}, { parallel: { clusters: 2 } }, duet].map(
    (changes) => circumstancesOf({ ...record, ...changes } as never)['world'],
  )
  assert.equal(new Set(worlds).size, 3)
})

test('the backend is shown in words, and stored under its released key', () => {
  const duet = { ...record, measuredUnder: { ...record.measuredUnder, duet: true } }
  const { world } = circumstancesOf(duet)
  assert.equal(world, 'local (duet)')
  assert.equal(circumstanceName('world'), 'backend')
  assert.equal(circumstanceText('world', world), 'loopback (both sides at once)')
})
