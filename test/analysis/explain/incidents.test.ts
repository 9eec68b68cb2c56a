/** Failures are split by time and grouped by what their members share. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { diagnosisDocument } from '../../../analysis/explain/report/diagnosis-document.ts'
import type { Observation } from '../../../analysis/records/observation.ts'
import {
  ALIVE,
  diagnosed,
  logged,
  outage,
  REFUTE,
  SUSPECT,
} from '../../support/planted-observations.ts'
import { stream, threshold, times } from '../../support/thresholds.ts'
import {
  byAll,
  causes,
  explain,
  GOSSIPED,
  kill,
  lossTo,
  NAMES,
  node,
  OBSERVERS,
  pause,
  roster,
  scopes,
  TCP_ONLY,
  udpBlocked,
  VICTIM,
  zone,
} from '../../support/zoned-cluster.ts'

describe('time', () => {
  test('blocked UDP, a pause and a kill are three incidents, and the death comes first', () => {
    const all = [...roster(), ...udpBlocked(100, 190), ...pause(300), ...kill(500)]
    const { incidents, findings } = explain(all)
    assert.deepEqual(
      incidents.map((one) => [
        one.cause,
        one.startedAtS,
        one.endedAtS,
        one.findings.map((index) => findings[index]?.cause),
      ]),
      [
        ['down', 500, null, ['down']],
        ['udp-blocked', 100, null, ['udp-blocked']],
        ['stalled', 300, 340, ['stalled']],
      ],
    )
    assert.deepEqual(incidents[0]?.scope, { kind: 'member', member: VICTIM })
    assert.equal(diagnosisDocument(diagnosed(all), { label: '' }).verdict?.text, incidents[0]?.text)
  })

  test('a small ongoing incident comes before a large one that is over', () => {
    assert.equal(
      causes(
        zone(2)
          .slice(0, 4)
          .flatMap((one) => pause(100, one)),
        udpBlocked(300, 330),
      ),
      'udp-blocked,stalled',
    )
  })

  threshold(
    'quiet seconds between two faults',
    (gapS) => causes(udpBlocked(100, 190), pause(190 + gapS)).split(',').length,
    { 30: 1, 31: 2 },
  )
  threshold('seconds between two pauses', (gapS) => causes(pause(100), pause(105 + gapS)), {
    600: 'stalled',
    601: 'stalled,stalled',
  })
  threshold(
    'pauses, hours apart',
    (count) => causes(times(count, (index) => pause(100 + 7200 * index))),
    { 2: 'stalled,stalled', 3: 'stalled' },
  )
  threshold(
    'seconds from a fault to a stray suspicion',
    (gapS) => causes(udpBlocked(100, 190), logged(190 + gapS, node(0), SUSPECT, VICTIM)),
    { 90: 'udp-blocked', 91: 'unreachable,udp-blocked' },
  )
  threshold(
    'seconds of blocked UDP right before a kill',
    (spanS) =>
      causes(
        times(12, (index) =>
          logged(200 - (spanS * index) / 11, OBSERVERS[index % 3] as string, TCP_ONLY, VICTIM),
        ),
        kill(205),
      ).split(',').length,
    { 29: 1, 30: 2 },
  )
  threshold(
    'TCP-only acks right before a kill',
    (count) =>
      causes(
        times(count, (index) =>
          logged(200 - 5 * index, OBSERVERS[index % 3] as string, TCP_ONLY, VICTIM),
        ),
        kill(205),
      ).split(',').length,
    { 9: 1, 10: 2 },
  )
  threshold(
    'refutations after which a member counts as recovered',
    (count) =>
      explain(
        roster([...OBSERVERS, VICTIM]),
        times(count, (index) => [
          logged(100 + 9 * index, node(0), SUSPECT, VICTIM),
          logged(101 + 9 * index, VICTIM, REFUTE, node(0)),
        ]),
        [logged(220, node(0), { kind: 'identity', address: '192.0.2.99:7946' }, 'elm')],
      ).incidents[0]?.endedAtS !== null,
    { 5: true, 6: false },
  )
})

describe('groups', () => {
  for (const [addressOf, subnet] of [
    [(index: number) => `10.0.${index % 3}.${index + 1}`, '10.0.2.0/24'],
    [(index: number) => `10.0.${16 * (index % 3) + (index % 16)}.9${index % 10}`, '10.0.32.0/20'],
    [(index: number) => `fd00:42:0:${index % 3}::${index + 1}`, 'fd00:42:0:2::/64'],
  ] as const) {
    test(`loss towards ${subnet} is one incident, with a finding for the group and for each member`, () => {
      const { incidents, findings } = explain(roster(OBSERVERS, addressOf), lossTo(zone(2)))
      assert.deepEqual(
        incidents.map(({ cause, scope, members }) => [cause, scope, members]),
        [['packet-loss', { kind: 'group', shares: { subnet } }, zone(2).sort()]],
      )
      assert.deepEqual(
        findings.map(({ member, groupFinding }) => [member, groupFinding]),
        [[undefined, undefined], ...findings[0].group.map((member) => [member, 0])],
      )
      assert.deepEqual(findings[0].group.toSorted(), zone(2).sort())
      assert.deepEqual(incidents[0].findings, [...findings.keys()])
    })
  }

  for (const [cause, fact] of [
    ['udp-blocked', TCP_ONLY],
    ['tcp-blocked', stream('connect-timeout', 'push-pull')],
    ['mtu', stream('stalled', 'push-pull')],
  ] as const) {
    test(`each member of a group with ${cause} has an entry with its own evidence`, () => {
      const [spared, ...hit] = zone(2)
      const failures = times(180, (index) =>
        logged(100 + index / 3, OBSERVERS[index % 3], fact, hit[Math.floor(index / 3) % 9]),
      )
      const { incidents, findings } = explain(roster(), failures, kill(2000, node(4)))
      const own = incidents.find((one) => one.cause === cause).findings
      const [group, ...members] = own.map((index) => findings[index])
      assert.deepEqual([group.member, group.isCertain], [undefined, true])
      assert.deepEqual(members.map(({ member }) => member).sort(), zone(2).sort())
      for (const one of members) {
        const { member, aliases, evidence } = one
        assert.deepEqual(
          [one.cause, one.groupFinding, one.group, one.isCertain],
          [cause, own[0], undefined, member !== spared],
        )
        assert.deepEqual(aliases, [`10.0.2.${NAMES.indexOf(member) + 1}`])
        assert.ok(one.text.startsWith(`${member} (`))
        if (member !== spared) assert.ok(evidence.every(({ text }) => text.endsWith(member)))
      }
      const death = incidents.find((one) => one.cause === 'down')
      assert.deepEqual(
        death.findings.map((index) => findings[index].member),
        [node(4)],
      )
    })
  }

  test('loss on every link is one incident, which does not hide a death', () => {
    const { incidents } = explain(
      roster(),
      lossTo(NAMES.slice(4, 29), 40),
      kill(150),
      byAll(400, ALIVE, 'node-31'),
    )
    assert.deepEqual(incidents.map(({ cause, scope }) => `${scope.kind} ${cause}`).sort(), [
      'cluster packet-loss',
      'member down',
    ])
  })

  test('members that are terminated together are one incident with a problem each', () => {
    const { incidents, findings } = explain(
      roster(),
      zone(2).flatMap((one, index) => outage(one, OBSERVERS, 100 + index)),
    )
    assert.deepEqual(
      incidents.map(({ scope, findings: own }) => [scope, own.length]),
      [[{ kind: 'group', shares: { subnet: '10.0.2.0/24', moment: 100 } }, 10]],
    )
    assert.deepEqual(findings.map(({ member }) => member).sort(), zone(2).sort())
  })

  test('a zone that is cut off is named from one log on each side', () => {
    const [inside, outside] = [zone(2), [...zone(0), ...zone(1)]]
    const lost = (writer: string, members: string[]): Observation[] =>
      members.map((one) => logged(100, writer, GOSSIPED, one))
    const { incidents } = explain(
      roster([node(0), node(2)]),
      lost(node(0), inside),
      lost(node(2), outside),
    )
    assert.deepEqual(
      incidents.map(({ cause, members }) => [cause, members]),
      [['partition', inside.sort()]],
    )
  })

  const killed = (count: number, gapS: number): Observation[] =>
    times(count, (index) => kill(100 + index * gapS, node(10 + index)))
  const elsewhere = (count: number): Observation[] => lossTo(zone(0).slice(2), count, 11)
  threshold('members that fail together', (count) => scopes(roster(), killed(count, 1)), {
    2: 'member,member',
    3: 'group',
  })
  threshold('seconds between three failures', (gapS) => scopes(roster(), killed(3, gapS)), {
    30: 'group',
    31: 'member,member,member',
  })
  threshold(
    'failed probes towards a zone',
    (count) => scopes(roster(), lossTo(zone(2), count, 10)).includes('group'),
    { 3: false, 4: true },
  )
  threshold(
    'seconds of loss towards a zone',
    (spanS) =>
      explain(roster(), lossTo(zone(2), 11, spanS / 10)).findings.some(({ group }) => group),
    { 14: false, 15: true },
  )
  threshold(
    'failures elsewhere beside 24 towards a zone',
    (count) => scopes(roster(), lossTo(zone(2)), elsewhere(count)),
    { 6: 'group', 7: 'cluster' },
  )
  threshold(
    'members of a zone that lose packets',
    (count) =>
      explain(roster(), lossTo(zone(2).slice(0, count))).findings.some(({ group }) => group),
    { 4: false, 6: true },
  )
  threshold(
    'failures that confirm loss towards a zone',
    (count) => explain(roster(), lossTo(zone(2), count)).incidents[0]?.isCertain,
    { 29: false, 30: true },
  )
  threshold(
    'observers that lose packets to everybody',
    (count) => scopes(roster(), lossTo(NAMES.slice(4), 30, 7, OBSERVERS.slice(0, count))),
    { 1: 'member', 2: 'member,member', 3: 'cluster' },
  )
  threshold(
    'seconds for which loss keeps a member dead',
    (deadS) =>
      scopes(
        roster(),
        lossTo(zone(2)),
        outage(VICTIM, OBSERVERS, 150),
        byAll(155 + deadS, ALIVE),
      ).split(',').length,
    { 30: 1, 31: 2 },
  )
})
