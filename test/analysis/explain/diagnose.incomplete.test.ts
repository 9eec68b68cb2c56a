/** Inputs that lack a part: the ends of packets, the rest of a log, or the quotes of a message. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { diagnose } from '../../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../../analysis/explain/observation-store.ts'
import { captureFixture, observed, packetsOf, pcap } from '../../support/captures.ts'
import { explained, verdict } from '../../support/explained.ts'
import { probe } from '../../support/gossip-traffic.ts'
import { START_S } from '../../support/log-formats.ts'

const time = (afterS: number) => new Date((START_S + afterS) * 1000).toISOString()
const causesIn = ({ findings }) => findings.map(({ member, cause }) => `${member} ${cause}`).sort()

describe('a capture with a short snap length', () => {
  test('shows the killed and the paused member', async () => {
    const packets = packetsOf(captureFixture('crash-and-pause'))
    // These are 96 and 128 bytes with an Ethernet header, which the fixture lacks.
    for (const snapLength of [82, 114]) {
      const { observations, coverage } = await observed([pcap(packets, { snapLength })])
      const store = new ObservationStore()
      for (const observation of observations) store.add(observation)
      assert.deepEqual(causesIn(diagnose(store, [coverage])), [
        '10.77.0.3:9000 down',
        '10.77.0.6:9000 stalled',
      ])
    }
  })

  test('does not take the ack after a lost ping for a late one', async () => {
    const packets = Array.from({ length: 30 }, (_, second) =>
      probe(second, 1, 2, second + 1).slice(0, second % 3 === 1 ? 1 : 2),
    ).flat()
    const rttsS = async (snapLength: number) =>
      (await observed([pcap(packets, { snapLength })])).observations.flatMap(
        ({ rttS }) => rttS ?? [],
      )
    const whole = await rttsS(65_535)
    assert.equal(whole.length, 20)
    // Pings are followed only from the first truncated datagram on.
    assert.deepEqual(await rttsS(128), whole.slice(1))
  })
})

describe('a failed join is no problem until the log reaches its retry', () => {
  const line = (afterS: number, rest: string) => `ts=${time(afterS)} level=info ${rest}`
  const cluster = 'caller=cluster.go:1 component=cluster'
  const errors = {
    'an unknown name': 'Failed to resolve peers:9094: lookup peers on 10.0.0.53:53: no such host',
    'a closed port':
      'Failed to join 10.0.0.2:9094: dial tcp 10.0.0.2:9094: connect: connection refused',
  }
  const starts = {
    Alertmanager: [
      line(0, 'caller=main.go:1 msg="Starting Alertmanager"'),
      `${cluster} msg="failed to join cluster"`,
    ],
    'Alertmanager without its banner': [
      line(0.3, `${cluster} msg="Waiting for gossip to settle..."`),
      `${cluster} msg="failed to join cluster"`,
    ],
    dskit: [
      line(0, 'caller=memberlist_client.go:1 msg="Using memberlist cluster node name" name=oak'),
      'caller=memberlist_client.go:1 msg="joining memberlist cluster: failed to reach any nodes"',
    ],
  }
  for (const [program, [start, message]] of Object.entries(starts)) {
    for (const [name, error] of Object.entries(errors)) {
      test(`${program}, with ${name}`, () => {
        const failure = (afterS: number) =>
          line(afterS, `${message} err="1 error occurred:\\n\\t* ${error}\\n\\n"`)
        const opening = [start, failure(0.2)].sort()
        assert.equal(verdict(explained(opening)), 'inconclusive')
        assert.equal(explained([...opening, failure(15), failure(30)]).status, 'problems')
      })
    }
  }
})

test('a message without quotes is read to the end of its line', () => {
  for (const key of ['msg', 'level=error msg', 'message']) {
    const lines = [0, 60, 120].map(
      (afterS) =>
        `${time(afterS)}\t${key}=discarding stream with unacceptable label "blue": from=192.0.2.14:41000`,
    )
    assert.deepEqual(causesIn(explained(lines)), ['192.0.2.14 foreign-cluster'])
  }
})

test('a foreign label is named only if the member sent no other', () => {
  const sentLabel = (...labels: string[]): string | undefined => {
    const report = explained(
      labels.map(
        (label, at) =>
          `${time(60 * at)}\tmsg=discarding stream with unacceptable label "${label}": from=192.0.2.14:41000`,
      ),
    )
    return /label "(.*)"/.exec(report.findings[0].text)?.[1]
  }
  assert.equal(sentLabel('blue', 'blue', 'blue'), 'blue')
  assert.equal(sentLabel('blue', 'red', 'blue'), undefined)
})

test('failed state syncs alone show blocked TCP, in the wordings of old and new Docker', () => {
  for (const wording of ['failed on node fig-0a1b2c3d4e5f', 'to node fig-0a1b2c3d4e5f failed']) {
    const lines = [0, 30, 60].map(
      (afterS) =>
        `time="${time(afterS)}" level=error msg="periodic bulk sync failure for network n1: bulk sync ${wording}: failed to send a TCP message during bulk sync: dial tcp 10.0.0.3:7946: i/o timeout"`,
    )
    assert.deepEqual(causesIn(explained(lines)), ['fig-0a1b2c3d4e5f tcp-blocked'])
  }
})

test("a command's error about the remote state is a failed join", () => {
  const error = 'Reading remote state failed: read tcp 10.0.0.1:5000->10.0.0.3:7946: i/o timeout'
  assert.equal(
    explained([error, error, error].map((text, index) => `${time(30 * index)} ${text}`)).status,
    'problems',
  )
})
