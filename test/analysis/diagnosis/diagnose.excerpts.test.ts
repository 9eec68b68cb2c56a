import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { type Diagnosis, diagnose } from '../../../analysis/diagnosis/diagnose.ts'
import { ObservationStore } from '../../../analysis/diagnosis/observation-store.ts'
import { evidenceSummary } from '../../../analysis/reports/diagnosis/evidence-summary.ts'
import { START_S } from '../../support/log-formats.ts'
import { readLogs } from '../../support/read-logs.ts'

const at = (afterS: number, text: string): string =>
  `${new Date((START_S + afterS) * 1000).toISOString()} [INFO] ${text}`
const repeated = (fromS: number, text: string): string[] =>
  [0, 2, 4, 6].map((afterS) => at(fromS + afterS, text))
const join = (name: string): string => `serf: EventMemberJoin: ${name}`
const overTcp = (name: string): string =>
  `memberlist: Was able to connect to ${name} but other probes failed`
const failedJoin = (error: string): string =>
  `Failed to join 10.0.0.9: dial tcp 10.0.0.9:7946: ${error}`

const CLUSTER = ['oak', 'yew', 'fig'].map((name) => at(0, join(name)))
const SUSPECT = 'memberlist: Suspect fig has failed, no acks received'
const REFUTE = 'memberlist: Refuting a suspect message (from: fig)'
const LEAVE = at(50, 'serf: EventMemberLeave: fig')
const FORCED = at(90, 'serf: EventMemberLeave (forced): fig')
const SEED_UNREACHABLE = '10.0.0.9:7946 unreachable'
const FAILED = 'serf: EventMemberFailed: fig'
const ROLLOUT = ['yew', 'bay'].flatMap((name, turn) => [
  at(40 + 10 * turn, `serf: EventMemberLeave: ${name}`),
  at(44 + 10 * turn, join(name)),
])
const BRIEF_FAILURE = [at(60, FAILED), at(64, join('fig'))]
const refutationAndSyncs = (firstS: number): string[] => [
  at(0, REFUTE),
  ...[0, 30, 60].map((afterS) =>
    at(firstS + afterS, 'memberlist: Initiating push/pull sync with: yew 10.0.0.2:7946'),
  ),
]

function diagnoseLog(lines: readonly string[]): Diagnosis {
  const { observations, coverage } = readLogs({ 'oak.log': lines.join('\n') })
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  return diagnose(store, coverage)
}

const CASES: readonly [name: string, lines: string[], expected: string][] = [
  ['a failed probe right after a leave', [...CLUSTER, LEAVE, at(51, SUSPECT)], 'healthy'],
  [
    'failed probes long after a leave',
    [...CLUSTER, LEAVE, ...repeated(900, overTcp('fig'))],
    'fig udp-blocked',
  ],
  [
    'a failed probe long after a shutdown',
    [...CLUSTER, at(50, 'Gracefully shutting down agent'), at(900, SUSPECT)],
    'fig unreachable',
  ],
  ['a brief failure', [...CLUSTER, ...BRIEF_FAILURE], 'fig unreachable'],
  [
    'a brief failure in a rolling restart',
    [...CLUSTER, ...ROLLOUT, ...BRIEF_FAILURE],
    'inconclusive',
  ],
  [
    'a suspected member in a rolling restart',
    [...CLUSTER, ...ROLLOUT, at(56, SUSPECT), ...BRIEF_FAILURE],
    'fig unreachable',
  ],
  [
    'a long failure in a rolling restart',
    [...CLUSTER, ...ROLLOUT, at(60, FAILED), at(200, join('fig'))],
    'fig unreachable',
  ],
  [
    'a brief failure long after a rolling restart',
    [...CLUSTER, ...ROLLOUT, at(2000, FAILED), at(2004, join('fig'))],
    'fig unreachable',
  ],
  ['a late leave intent', [...CLUSTER, at(89, 'serf: EventMemberFailed: fig'), FORCED], 'healthy'],
  [
    'a long wait for a seed',
    [...repeated(0, failedJoin('i/o timeout')), at(2000, join('fig'))],
    SEED_UNREACHABLE,
  ],
  [
    'many refutations after a start',
    [...CLUSTER, at(3, REFUTE), at(12, REFUTE.replace('fig', 'yew')), at(21, REFUTE)],
    'oak unreachable',
  ],
  [
    'a loop of graceful restarts',
    [0, 60, 120, 180, 240].flatMap((atS) => [
      at(atS, join('fig')),
      at(atS + 50, 'serf: EventMemberLeave: fig'),
    ]),
    'fig flapping',
  ],
  [
    'pings for a member that left long ago',
    [...CLUSTER, LEAVE, at(900, "Got ping for unexpected node 'fig'")],
    'fig wrong-address',
  ],
  [
    'a failed Docker node',
    [at(0, 'Node fig/10.0.0.9, added to failed nodes list')],
    'fig unreachable',
  ],
  [
    'an unhealthy ring',
    [...CLUSTER, 'level=warn msg="too many unhealthy instances in the ring"'],
    'undefined stale-member',
  ],
  ['a forced leave', [...CLUSTER, FORCED], 'fig unreachable'],
  [
    'a join that reached nobody',
    [at(0, 'memberlist fast-join finished joined_nodes=0')],
    'inconclusive',
  ],
  [
    'a member that joined only itself',
    [at(0, join('oak')), at(1, failedJoin('i/o timeout')), at(1, '(LAN) joined: 1')],
    SEED_UNREACHABLE,
  ],
  [
    'failed WAN joins in a working LAN',
    [
      ...CLUSTER,
      ...repeated(60, `(WAN) couldn't join: ${failedJoin('connection refused')}`),
      at(99, join('bay')),
    ],
    SEED_UNREACHABLE,
  ],
  [
    'a refutation after a start without a banner',
    [...CLUSTER, at(2, REFUTE), at(62, join('bay'))],
    'healthy',
  ],
  ['a log that ends after that refutation', [...CLUSTER, at(2, REFUTE)], 'inconclusive'],
  ['a refutation, and syncs from one interval later', refutationAndSyncs(30), 'healthy'],
  ['a refutation, and syncs from sooner than that', refutationAndSyncs(20), 'oak unreachable'],
  [
    'refutations between TCP-only probes',
    [...repeated(0, overTcp('fig')), at(1, REFUTE), at(20, REFUTE)],
    'fig udp-blocked',
  ],
  [
    'failed fallback pings',
    repeated(
      0,
      'memberlist: Failed fallback ping: read tcp 10.0.0.1:5->10.0.0.9:7946: i/o timeout',
    ),
    SEED_UNREACHABLE,
  ],
  [
    'errors of an HTTP transport',
    repeated(0, 'memberlist: Failed to send gossip to 10.0.0.9:80: context deadline exceeded'),
    '10.0.0.9:80 unknown',
  ],
  [
    'briefly refused gossip',
    [
      at(0, 'joined memberlist cluster'),
      ...repeated(60, 'WriteTo failed addr=10.0.0.9:7946 err="connection refused"'),
    ],
    'inconclusive',
  ],
]

describe('the diagnosis of a log excerpt', () => {
  for (const [name, lines, expected] of CASES) {
    test(`${name}: ${expected}`, () => {
      const { findings, status } = diagnoseLog(lines)
      assert.equal(
        findings.map(({ member, cause }) => `${member} ${cause}`).join() || status,
        expected,
      )
    })
  }

  test('counts a failure and its forced leave once', () => {
    assert.equal(diagnoseLog([at(9, 'serf: EventMemberFailed: fig'), FORCED]).suspicions.length, 1)
  })

  test('reads conflicting addresses in any notation', () => {
    const line =
      'memberlist: Conflicting address for fig. Mine: [10 0 0 5]:7946 Theirs: fd00::9:7946'
    assert.deepEqual(diagnoseLog([at(0, line)]).findings[0]?.aliases, [
      '10.0.0.5:7946',
      '[fd00::9]:7946',
    ])
  })

  test('attributes lines to the section that they are in', () => {
    for (const header of [
      'NAME | CHANGED | rc=0 >>',
      '[1] 10:00:00 [SUCCESS] NAME',
      '==== START logs for container consul of pod infra/NAME ====',
      'me@laptop:~$ kubectl -n infra logs -f --tail 50 pod/NAME -c consul | grep memberlist',
      '# docker logs NAME',
    ]) {
      const lines = ['bay', 'yew'].flatMap((name) => [header.replace('NAME', name), at(0, SUSPECT)])
      assert.deepEqual(diagnoseLog(lines).members, ['bay', 'fig', 'yew'], header)
    }
  })

  test('summarizes how many peers were affected, and how often', () => {
    const diagnosis = diagnoseLog([
      ...CLUSTER,
      ...repeated(60, overTcp('fig')),
      ...repeated(61, overTcp('yew')),
    ])
    const numbers = diagnosis.findings.map((one) => evidenceSummary(one, diagnosis).match(/\d+/g))
    assert.deepEqual(numbers, [['2', '2', '8']])
  })
})
