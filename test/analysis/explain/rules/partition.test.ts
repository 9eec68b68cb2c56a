import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  DEAD,
  diagnosed,
  formed,
  logged,
  namesOf,
  outage,
  PLANTERS,
  SUSPECT,
} from '../../../support/planted-observations.ts'
import { threshold } from '../../../support/thresholds.ts'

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

threshold(
  'seconds from suspicions on its own side to a death that the partition does not explain',
  (beforeS) => {
    const names = namesOf(8)
    const [minority, majority] = [names.slice(0, 2), names.slice(2, 7)]
    const { findings } = diagnosed([
      ...formed(names),
      ...minority.flatMap((member) => outage(member, majority, 60)),
      ...majority.flatMap((member) => outage(member, minority, 61)),
      ...majority.map((peer) => logged(200 - beforeS, peer, SUSPECT, 'node-8')),
      logged(200, 'node-3', DEAD, 'node-8'),
    ])
    return findings.find(({ symptoms }) => symptoms.some(({ atS }) => atS === 200))?.cause
  },
  { 30: 'unreachable', 31: 'partition' },
)
