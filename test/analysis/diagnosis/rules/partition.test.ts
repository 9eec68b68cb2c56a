import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  diagnosed,
  formed,
  namesOf,
  outage,
  PLANTERS,
} from '../../../support/planted-observations.ts'

test('a partition does not absorb the deaths of a member that flaps on one side', () => {
  const names = namesOf(8)
  const [minority, majority] = [names.slice(0, 2), names.slice(2)]
  const { findings } = diagnosed([
    ...formed(names),
    ...minority.flatMap((member) => outage(member, majority, 60)),
    ...majority.slice(0, -1).flatMap((member) => outage(member, minority, 61)),
    ...PLANTERS.flapping('node-8', majority.slice(0, -1)),
  ])
  assert.deepEqual(findings.map(({ member, cause }) => `${member} ${cause}`).sort(), [
    'node-1 partition',
    'node-2 partition',
    'node-8 flapping',
  ])
  const deaths = findings.find(({ cause }) => cause === 'flapping')?.evidence
  assert.deepEqual(
    deaths?.map(({ atS }) => atS),
    [105, 135, 195],
  )
})
