// The patterns of real dskit members at info level, where a suspicion has only a name and a failed write only an address.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { diagnose } from '../../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../../analysis/explain/observation-store.ts'
import { START_S } from '../../support/log-formats.ts'
import { readLogs } from '../../support/read-logs.ts'

const [TIMEOUT, NO_ROUTE] = ['i/o timeout', 'connect: no route to host']
const PEERS = ['oak', 'yew', 'elm']
const FIG = 'fig-0a1b2c3d'

const line = (atS, level, rest) =>
  `level=${level} ts=${new Date((START_S + atS) * 1000).toISOString()} caller=log.go:1 ${rest}`
const times = (fromS, stepS, count) => Array.from({ length: count }, (_, n) => fromS + n * stepS)
const start = (name, seeds = '10.0.0.1:7946,10.0.0.2:7946', atS = 0) => [
  line(
    atS,
    'info',
    `msg="Using memberlist cluster label and node name" cluster_label= node=${name}`,
  ),
  line(atS, 'info', `msg="joining memberlist cluster" join_members=${seeds}`),
  line(atS + 1, 'info', 'msg="joining memberlist cluster succeeded" reached_nodes=2'),
]
const unsent = (atS, error, address = '10.0.0.4:7946') =>
  line(
    atS,
    'warn',
    `component="memberlist TCPTransport" msg="WriteTo failed" addr=${address} err="dial tcp ${address}: ${error}"`,
  )
const suspect = (atS, name) =>
  line(atS, 'info', `msg="Suspect ${name} has failed, no acks received"`)
const refute = (atS) => line(atS, 'warn', 'msg="Refuting a suspect message (from: oak-0a1b2c3d)"')

/** Each peer probes fig four times. */
const peerLogs = (probe) =>
  Object.fromEntries(
    PEERS.map((peer, index) => [
      `${peer}.log`,
      [...start(`${peer}-0a1b2c3d`), ...times(100 + 3 * index, 15, 4).flatMap(probe)],
    ]),
  )
const timingOut = (atS) => [unsent(atS, TIMEOUT), suspect(atS + 3, FIG)]
const RUNNING = { 'fig.log': [...start(FIG), ...times(115, 15, 3).map(refute)] }

function findingsIn(logs: Record<string, string[]>) {
  const files = Object.entries(logs).map(([name, lines]) => [name, `${lines.join('\n')}\n`])
  const { observations, coverage } = readLogs(Object.fromEntries(files))
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  return diagnose(store, coverage).findings
}
const causesIn = (logs) => findingsIn(logs).map(({ member, cause }) => `${member} ${cause}`)

test('a name and an address that fail together are one member', () => {
  const [finding, ...others] = findingsIn({ ...peerLogs(timingOut), ...RUNNING })
  assert.deepEqual(
    [finding?.member, finding?.aliases, finding?.cause, others],
    [FIG, ['10.0.0.4:7946'], 'tcp-blocked', []],
  )
})

test('two members that fail at once get no address by guessing', () => {
  const both = (atS) => [
    unsent(atS, TIMEOUT, '10.0.0.5:7946'),
    ...timingOut(atS),
    suspect(atS + 4, 'ash-0a1b2c3d'),
  ]
  const findings = findingsIn(peerLogs(both))
  assert.ok(findings.length > 0)
  assert.deepEqual(
    findings.flatMap(({ aliases }) => aliases),
    [],
  )
})

test('timeouts mixed with "no route to host" mean that no host has the advertised address', () => {
  const vacant = (atS) => [unsent(atS - 1, NO_ROUTE), ...timingOut(atS)]
  assert.deepEqual(causesIn({ ...peerLogs(vacant), ...RUNNING }), [`${FIG} wrong-address`])
})

test('a pod that was replaced at another address has no blocked port', () => {
  const replaced = { 'fig.log': [...start(FIG), ...start('fig-99999999', undefined, 110)] }
  const causes = findingsIn({ ...peerLogs(timingOut), ...replaced }).map(({ cause }) => cause)
  assert.deepEqual(causes, ['down'])
})

test('a reused address merges clusters only if its new owner has the seeds of another', () => {
  const pinged = times(100, 5, 9).map((atS) =>
    line(atS, 'warn', `msg="Got ping for unexpected node '${FIG}' from=10.0.0.1:7946"`),
  )
  const withHeir = (seeds) => ({
    ...peerLogs((atS) => suspect(atS, FIG)),
    'fig.log': start(FIG),
    'ash.log': start('ash-0a1b2c3d', seeds),
    'box.log': [...start('box-0a1b2c3d', seeds, 98), ...pinged],
  })
  assert.deepEqual(causesIn(withHeir('10.0.0.8:7946')), ['undefined merged-clusters'])
  assert.deepEqual(causesIn(withHeir('10.0.0.1:7946')), [`${FIG} wrong-address`])
})
