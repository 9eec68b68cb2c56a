import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Detections } from '../../../../analysis/metrics/detection/detections.ts'
import { type Outage, outagesOf } from '../../../../analysis/metrics/detection/outages.ts'
import type { ViewChange } from '../../../../analysis/records/view-change.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { says } from '../../../support/view-script.ts'

const AGENTS = ['a', 'b', 'c', 'd']
const KNOWN = AGENTS.flatMap((agent) =>
  AGENTS.filter((member) => member !== agent).map((member) => says(agent, member, 'alive', -1)),
)

function detectionsOf(
  outages: readonly Outage[],
  changes: readonly ViewChange[],
  agents: readonly string[],
  endS: number,
) {
  const found = new Detections()
  found.take(
    changes.toSorted((a, b) => a.atS - b.atS),
    outages,
    agents,
  )
  return found.conclude(outages, agents, endS).detection
}

describe('the detection of a crash', () => {
  test('has the times of first suspicion, first detection and full detection', () => {
    const changes = [
      ...KNOWN,
      says('b', 'a', 'suspect', 11),
      says('c', 'a', 'suspect', 11.5),
      says('b', 'a', 'dead', 13),
      says('c', 'a', 'dead', 13.25),
      says('d', 'a', 'dead', 13.5),
      says('b', 'a', 'alive', 20.5, { incarnation: 1 }),
      says('c', 'a', 'alive', 21, { incarnation: 1 }),
      says('d', 'a', 'alive', 20.25, { incarnation: 1 }),
    ]
    const outages = outagesOf([faultOf('crash', 'a', 10, 20)])
    assert.deepEqual(detectionsOf(outages, changes, AGENTS, 30), [
      {
        member: 'a',
        goneAtS: 10,
        firstSuspectS: 1,
        firstDeadS: 3,
        allDeadS: 3.5,
        survivors: 3,
        detectedBy: 3,
        backAtS: 20,
        rejoinedAtS: 21,
      },
    ])
  })

  test('is incomplete while a survivor has not declared the member dead', () => {
    const changes = [...KNOWN, says('b', 'a', 'suspect', 11), says('b', 'a', 'dead', 13)]
    const [detection] = detectionsOf(outagesOf([faultOf('crash', 'a', 10)]), changes, AGENTS, 30)
    assert.equal(detection?.firstDeadS, 3)
    assert.equal(detection?.allDeadS, null)
    assert.equal(detection?.detectedBy, 1)
    assert.equal(detection?.survivors, 3)
    assert.equal(detection?.backAtS, null)
    assert.equal(detection?.rejoinedAtS, null)
  })

  test('ignores agents that were down, or went down before declaring the member dead', () => {
    const changes = [...KNOWN, says('b', 'a', 'dead', 13)]
    const outages = outagesOf([
      faultOf('crash', 'c', 5),
      faultOf('crash', 'a', 10),
      faultOf('crash', 'd', 12),
    ])
    const detection = detectionsOf(outages, changes, AGENTS, 30).find(
      ({ member }) => member === 'a',
    )
    assert.equal(detection?.survivors, 1)
    assert.equal(detection?.allDeadS, 3)
  })

  test('counts a survivor that declared the member dead before going down itself', () => {
    const changes = [...KNOWN, ...['b', 'c', 'd'].map((agent) => says(agent, 'a', 'dead', 13))]
    const outages = outagesOf([faultOf('crash', 'a', 10), faultOf('crash', 'd', 14)])
    assert.equal(detectionsOf(outages, changes, AGENTS, 30)[0]?.survivors, 3)
  })

  test('excludes agents that still consider the member dead from an earlier failure', () => {
    const changes = [
      ...KNOWN,
      says('b', 'a', 'dead', 3),
      says('c', 'a', 'suspect', 12),
      says('c', 'a', 'dead', 14),
    ]
    const [found] = detectionsOf(
      outagesOf([faultOf('crash', 'a', 10)]),
      changes,
      ['a', 'b', 'c'],
      30,
    )
    assert.equal(found?.firstDeadS, 4)
    assert.equal(found?.survivors, 1)
  })

  test('counts a status from before the crash as immediate', () => {
    const changes = [...KNOWN, says('b', 'a', 'suspect', 9.5), says('b', 'a', 'dead', 11)]
    const [detection] = detectionsOf(
      outagesOf([faultOf('crash', 'a', 10)]),
      changes,
      ['a', 'b'],
      30,
    )
    assert.equal(detection?.firstSuspectS, 0)
    assert.equal(detection?.allDeadS, 1)
  })

  test('ignores stale updates after the restart', () => {
    const changes = [...KNOWN, says('b', 'a', 'dead', 12)]
    const outages = outagesOf([faultOf('crash', 'a', 10, 11)])
    const [detection] = detectionsOf(outages, changes, ['a', 'b'], 30)
    assert.equal(detection?.firstDeadS, null)
    assert.equal(detection?.allDeadS, null)
  })

  test('counts the member as rejoined when all see it alive at the same time', () => {
    const changes = [
      ...KNOWN,
      ...['b', 'c', 'd'].map((agent) => says(agent, 'a', 'dead', 13)),
      says('b', 'a', 'alive', 20.1, { incarnation: 1 }),
      says('b', 'a', 'dead', 20.2),
      says('c', 'a', 'alive', 20.3, { incarnation: 1 }),
      says('d', 'a', 'alive', 20.4, { incarnation: 1 }),
      says('b', 'a', 'alive', 20.5, { incarnation: 2 }),
    ]
    const outages = outagesOf([faultOf('crash', 'a', 10, 20)])
    assert.equal(detectionsOf(outages, changes, AGENTS, 30)[0]?.rejoinedAtS, 20.5)
  })

  test('counts the member as rejoined at its restart if no agent noticed the crash', () => {
    const outages = outagesOf([faultOf('crash', 'a', 10, 10.5)])
    assert.equal(detectionsOf(outages, KNOWN, AGENTS, 30)[0]?.rejoinedAtS, 10.5)
  })
})

test('survivors that report no joins detect a second crash of the same member', () => {
  const outages = outagesOf([faultOf('crash', 'a', 10, 20), faultOf('crash', 'a', 30, 40)])
  const deaths = [
    ['b', 13],
    ['c', 14],
    ['b', 35],
    ['c', 36],
  ]
  const changes = deaths.map(([agent, atS]) => says(agent, 'a', 'dead', atS))
  const found = detectionsOf(outages, changes, ['a', 'b', 'c'], 50)
  assert.deepEqual(
    found.map(({ firstDeadS, allDeadS }) => [firstDeadS, allDeadS]),
    [
      [3, 4],
      [5, 6],
    ],
  )
})
