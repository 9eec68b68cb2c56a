import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fieldValues, type Phase } from '../../../analysis/field/run-values.ts'
import type { Life, StateReport, Timeline } from '../../../analysis/records/timeline.ts'

function life(member: string, changes: Partial<Life> = {}): Life {
  return {
    member,
    name: member,
    identity: null,
    renewals: [],
    startedAtS: -2,
    readyAtS: -1,
    exit: null,
    ...changes,
  }
}

/** `ab` is a's report about b. */
function report(
  atS: number,
  [agent = '', member = '']: string,
  status: StateReport['status'],
  identity: string | null = null,
): StateReport {
  return { atS, agent, member, status, identity }
}

/** The values of a phase from 10 s to 46 s, in a cluster of a, b and c that converged at 0 s. */
function valuesOf(
  name: Phase,
  members: string[],
  reports: readonly StateReport[],
  rest: Partial<Timeline> = {},
) {
  const formed = ['ab', 'ac', 'ba', 'bc', 'ca', 'cb'].map((pair) => report(0, pair, 'alive'))
  return fieldValues(
    {
      lives: [life('a'), life('b'), life('c')],
      reports: [...formed, ...reports],
      traffic: null,
      isTruncated: false,
      ...rest,
    },
    [
      { name, atS: 10, members },
      { name: 'end', atS: 46, members: [] },
    ],
  )
}

test('detection lasts from the exit to the last survivor, and is missed if one only suspects', () => {
  const lives = [
    life('a'),
    life('b'),
    life('c', { exit: { atS: 11, outcome: 'killed', code: null, signal: 'SIGKILL' } }),
  ]
  const detection = (last: StateReport) =>
    valuesOf('crash', ['c'], [report(14, 'ac', 'dead'), last], { lives }).detectionS
  assert.deepEqual(detection(report(17, 'bc', 'dead')), [6])
  assert.deepEqual(detection(report(17, 'bc', 'suspect')), [null])
  assert.deepEqual(detection(report(47, 'bc', 'dead')), [null])
})

test('a silent or hung member is timed from the mark, and its own view is ignored', () => {
  const reports = [report(11, 'ca', 'dead'), report(14, 'ac', 'dead'), report(17, 'bc', 'dead')]
  assert.deepEqual(valuesOf('silent', ['c'], reports), { silentDetectionS: [7] })
  assert.deepEqual(valuesOf('silent-under-loss', ['c'], reports), { lossDetectionS: [7] })
  assert.deepEqual(valuesOf('hung', ['c'], reports.slice(0, 2)), { hungDetectionS: [null] })
})

test('recovery needs all views to be whole at the same moment', () => {
  const reports = [report(5, 'ab', 'dead'), report(12, 'ca', 'dead'), report(13, 'ab', 'alive')]
  assert.deepEqual(valuesOf('recovery', [], reports), { recoveryS: [null] })
  assert.deepEqual(valuesOf('recovery', [], [...reports, report(20, 'ca', 'alive')]), {
    recoveryS: [10],
  })
})

test('join time excludes process start-up and needs both directions', () => {
  const lives = [life('a'), life('d', { startedAtS: 3, readyAtS: 9.5 })]
  const reports = [report(9.75, 'ad', 'alive'), report(11, 'da', 'alive')]
  assert.deepEqual(valuesOf('join', ['d'], reports, { lives }), { joinS: [1.5] })
})

test('a false death counts once per observer, and not for suspects, old identities or slow members', () => {
  const reports = [
    report(11, 'ba', 'suspect'),
    report(12, 'ab', 'alive', 'old'),
    report(13, 'ab', 'alive', 'new'),
    report(14, 'ab', 'dead', 'old'),
    report(19, 'ca', 'dead'),
    report(19, 'ac', 'dead'),
    report(30, 'ca', 'reaped'),
  ]
  assert.deepEqual(valuesOf('slow', ['c'], reports), { slowDeaths: { events: 1, hours: 0.02 } })
  assert.deepEqual(valuesOf('one-way', ['c'], reports), {
    oneWayDeaths: { events: 1, hours: 0.02 },
  })
  assert.deepEqual(valuesOf('pause', ['c'], reports), {
    pauseDeaths: { events: 2, hours: 0.03 },
    pauseRemovals: [1],
  })
  assert.deepEqual(valuesOf('loss', [], reports), {
    lossDeaths: { events: 2, hours: 0.03 },
    lossDeadShare: [0.25],
  })
})

test('traffic adds UDP and TCP within the phase', () => {
  const volumes = {
    member: 'a',
    udp: { packets: 108, bytes: 1080 },
    tcp: { packets: 108, bytes: 3240 },
  }
  const traffic = [
    { ...volumes, fromS: 0, toS: 9 },
    { ...volumes, fromS: 9, toS: 11 },
  ]
  assert.deepEqual(valuesOf('traffic', [], [], { traffic }), { bytesPerS: [20], packetsPerS: [1] })
})
