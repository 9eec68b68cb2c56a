import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  ableToMeasure,
  storedOptions,
  upgradedOptions,
} from '../../../harness/measurements/block-run-options.ts'
import { differences } from '../../../harness/measurements/experiment/storage.ts'
import { tinyRuns } from '../../support/tiny-repository.ts'

describe('the stored options of a measurement', () => {
  test('are all of its options but the folders, as they read back from disk', () => {
    const options = storedOptions(tinyRuns('/somewhere'))
    assert.deepEqual(options, JSON.parse(JSON.stringify(options)))
    assert.deepEqual(options, storedOptions(tinyRuns('/elsewhere')))
    assert.equal(options['nodes'], 2)
  })

  test('that differ are named one by one, with both values', () => {
    const before = storedOptions(tinyRuns('/a'))
    const { protocol } = tinyRuns('/a')
    const other = tinyRuns('/a', {
      nodes: 3,
      scenarioOptions: { crashes: 5 },
      protocol: { ...protocol, nack: !protocol.nack },
    })
    assert.deepEqual(differences(before, before), [])
    assert.deepEqual(differences(before, storedOptions(other)), [
      'nodes: 2, now 3',
      `nack: ${protocol.nack}, now ${!protocol.nack}`,
      'crashes: none, now 5',
    ])
  })

  test('that were stored under an older name count as equal', () => {
    const { bareRtt, ...rest } = storedOptions(tinyRuns('/a'))
    const older = { ...rest, floor: bareRtt }
    assert.deepEqual(differences(upgradedOptions(older), storedOptions(tinyRuns('/a'))), [])
  })
})

test('runs wait for rest only if no metric is named, or one that allows for the wait', () => {
  const named = [
    undefined,
    ['cpu.perAgent'],
    ['traffic.bytesPerMember'],
    ['memory.perAgent', 'peers.backlog'],
  ]
  assert.deepEqual(
    named.map((metrics) => ableToMeasure({ untilRest: true } as never, metrics).untilRest),
    [true, undefined, undefined, true],
  )
})
