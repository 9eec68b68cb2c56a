import assert from 'node:assert/strict'
import { test } from 'node:test'
import { assessRun, spoiledIn } from '../../../../analysis/judgement/findings/assess-run.ts'
import { DELIVERED, FLAWLESS, FLAWS, flawed, MEMORY_STOP } from '../../../support/flawed-runs.ts'

const warned = (...codes) => ({ warnings: codes.map((code) => ({ code, message: code })) })
const probes = (changes) => ({ probes: { ...FLAWLESS.probes, ...changes } })
const updates = (changes) => ({ updates: { ...DELIVERED, ...changes } })
const errors = (count) => ({ errors: [{ ...FLAWS['many-errors'].errors[0], count }] })
const backlog = (backlogS, code) => ({ ...warned(code), peers: { backlogS } })
const [EXIT] = FLAWS.exit.exits
const [MISSED] = FLAWS['crashes-missed'].detection
const STOPPED = { ...EXIT, memory: MEMORY_STOP }

// The columns are the kind, the changes to a flawless run that have it, and those that do not.
for (const [kind, having, lacking] of [
  [
    'instrument-failed',
    ['network-lost', 'captures-cut-off', 'adapter-failed', 'simulator-failed', 'peers-failed'].map(
      (code) => warned('other', code),
    ),
    [warned('scenario-failed')],
  ],
  [
    'short-of-memory',
    [{ exits: [STOPPED] }],
    [{ exits: [STOPPED, { ...EXIT, memory: { ...MEMORY_STOP, isCulprit: true } }] }],
  ],
  [
    'peers-unknown',
    [warned('peers-unknown')],
    [warned('peers-unknown', 'peers-behind'), warned('peers-unknown', 'peers-failed')],
  ],
  ['overwhelmed', [warned('datagrams-dropped'), warned('peers-suspected')], []],
  ['gossip-saturated', [backlog(9, 'gossip-saturated')], [backlog(null, 'gossip-saturated')]],
  [
    'gossip-backlog',
    [backlog(null, 'gossip-saturated'), backlog(9, 'peers-unsettled')],
    [backlog(9, 'gossip-saturated')],
  ],
  [
    'probes-skipped',
    [probes({ sent: 5, skipped: 6 })],
    [probes({ sent: 5, skipped: 5 }), probes({ sent: null, skipped: 6 })],
  ],
  [
    'probes-timed-out',
    [probes({ timedOut: 1 })],
    [
      { ...probes({ timedOut: 1 }), faults: FLAWS.misconfigured.faults },
      { ...probes({ timedOut: 1 }), peers: {} },
    ],
  ],
  ['many-errors', [errors(1000)], [errors(999)]],
  ['updates-lost', [updates({ missed: 0.0101 })], [updates({ missed: 0.01 })]],
  ['updates-missed', [updates({ missed: 0.0001 })], [updates({ missed: 0.0101 })]],
  ['updates-damaged', [updates({ damaged: 1 })], [updates({ unknown: 1 })]],
  [
    'thresholds-missed',
    [{ thresholds: [{ isMet: true }, { isMet: false }] }],
    [{ thresholds: [{ isMet: true }] }],
  ],
  [
    'crashes-missed',
    [{ detection: [{ ...MISSED, allDeadS: 3 }, MISSED] }],
    [{ detection: [{ ...MISSED, allDeadS: 3 }] }],
  ],
  [
    'excused-exit',
    [FLAWS['excused-exit']],
    [
      { ...FLAWS['excused-exit'], exits: [EXIT] },
      { ...FLAWS['excused-exit'], exits: [STOPPED] },
    ],
  ],
  [
    'cpu-overload',
    [FLAWS['cpu-overload']],
    [FLAWS['short-of-cpu'], { ...FLAWS['cpu-overload'], outcome: 'interrupted' }],
  ],
  ['not-recovered', [FLAWS['not-recovered']], [FLAWS['recovery-unseen'], warned('not-agreed')]],
  ['rtt-unmeasured', [FLAWS['rtt-unmeasured']], [{ rtt: null }, { rttWithheld: 'why' }]],
  ['states-missing', [FLAWS['states-missing']], [{ ...FLAWS['states-missing'], peers: {} }]],
  ['no-packets', [FLAWS['no-packets']], [{ traffic: { packetsPerMemberPerSecond: 0.1 } }]],
]) {
  test(`the limits of ${kind}`, () => {
    const has = (changes) => assessRun({ ...FLAWLESS, ...changes }, [kind]).length > 0
    assert.deepEqual([...having, ...lacking].map(has), [
      ...having.map(() => true),
      ...lacking.map(() => false),
    ])
  })
}

test('each failure of our instruments spoils its own metrics', () => {
  const ids =
    'cpu.perAgent memory.perAgent growth.memory updates.cpuPerUpdate updates.missed rtt.p50 lag.p50 probes.lost'.split(
      ' ',
    )
  assert.deepEqual(
    ['members-unreached', 'rtt-unmeasured', 'packets-unobserved'].map((kind) =>
      ids.filter(spoiledIn(flawed(kind))),
    ),
    [ids.slice(0, 4), ids.slice(5), ids.slice(5)],
  )
})

test('a cluster has fallen apart only with false deaths, no fault, and an incomplete last view', () => {
  const sizes = (...leasts) => ({ sizes: leasts.map((least) => ({ least })) })
  const changes = [sizes(3, 2), sizes(2, 3), FLAWS.misconfigured, { falsePositives: { deaths: 0 } }]
  assert.deepEqual(
    changes.map((one) => assessRun({ ...flawed('fell-apart'), ...one }, ['fell-apart']).length),
    [1, 0, 0, 0],
  )
})

test('one suspicion from the crowded start of a comparison is not a cluster that fell apart', () => {
  const { nodes } = FLAWLESS.config
  const lacking = (...counts) => ({ sizes: counts.map((count) => ({ least: nodes - count })) })
  const compared = { ...flawed('fell-apart'), ...lacking(1), measuredUnder: { duet: true } }
  const changes = [
    {},
    lacking(0, 1),
    lacking(1, 2),
    probes({ timedOut: 1 }),
    { falsePositives: { suspicions: 2, deaths: 2 } },
    { measuredUnder: {} },
  ]
  assert.deepEqual(
    changes.map((one) => assessRun({ ...compared, ...one }, ['fell-apart']).length),
    [0, 1, 1, 1, 1, 1],
  )
})
