/** Each rule alone, on both sides of each of its thresholds. node-1 is the member in question. */
import { describe } from 'node:test'
import type { Observation } from '../../../../analysis/records/observation.ts'
import {
  ALIVE,
  type Fact,
  logged,
  outage,
  REFUTE,
  SUSPECT,
} from '../../../support/planted-observations.ts'
import {
  ACK,
  deadUntil,
  FAILED,
  inbound,
  MAYBE,
  ME,
  many,
  NAMES,
  NO,
  outbound,
  PEERS,
  peer,
  probes,
  ruleOf,
  STARTED,
  TCP_ONLY,
  YES,
} from '../../../support/single-rule.ts'
import { captured, probe, stream, threshold, times } from '../../../support/thresholds.ts'

describe('udp-blocked', () => {
  const { says, holds } = ruleOf('udp-blocked')
  const around = (fact: Fact, acks: number, all: number): Observation[] =>
    probes(fact, many(acks, ACK), many(all - acks - 1, fact))
  threshold(
    'captured probes with a direct ack, of 100',
    (acks) => holds(around(TCP_ONLY, acks, 100)),
    { 15: true, 16: false },
  )
  threshold('TCP-only acks', (count) => says(inbound(count, TCP_ONLY)), { 5: MAYBE, 6: YES })
  threshold(
    'suspicions beside 12 TCP-only acks',
    (count) => holds(inbound(12, TCP_ONLY), inbound(count, SUSPECT)),
    { 4: true, 5: false },
  )
  threshold(
    'TCP-only acks for 20 missed direct acks',
    (count) => holds(inbound(20, probe('no-direct-ack')), inbound(count, TCP_ONLY)),
    { 13: false, 14: true },
  )
  const oneLink = (...timesS: number[]): Observation[] =>
    timesS.map((atS) => logged(100 + atS, peer(0), TCP_ONLY, ME))
  threshold(
    'seconds between failures of a link, with rounds of 4 s',
    (gapS) => holds(oneLink(0, gapS)),
    { 8: true, 9: false },
  )
  threshold('the gap after one of 20 s', (gapS) => holds(oneLink(0, 20, 20 + gapS)), {
    30: true,
    31: false,
  })
  threshold(
    'seconds in which no link failed twice',
    (spanS) => holds(inbound(3, TCP_ONLY, 100, spanS / 2)),
    { 30: true, 32: false },
  )
  threshold(
    'direct acks among 100 indirect ones',
    (acks) => holds(around(probe('indirect'), acks, 100)),
    { 4: true, 5: false },
  )
  const syncs = [120, 150].map((atS) => captured(atS, peer(0), stream('ok'), ME))
  threshold(
    'direct acks of a member that still syncs',
    (acks) => holds(syncs, probes(FAILED, many(acks, probe('acked')), many(99 - acks, FAILED))),
    { 2: true, 3: false },
  )
  threshold(
    'unanswered connections to it',
    (count) =>
      holds(outbound(12, TCP_ONLY), inbound(1, SUSPECT), inbound(count, stream('connect-timeout'))),
    { 2: true, 3: false },
  )
})

describe('packet-loss', () => {
  const { says, holds } = ruleOf('packet-loss')
  const streaks = (count: number, length: number, acks: number): Observation[] =>
    probes(times(count, () => [...many(length, FAILED), ...many(acks, ACK)]))
  threshold('separate failures', (count) => says(streaks(count, 1, 2)), {
    2: NO,
    3: MAYBE,
    9: MAYBE,
    10: YES,
  })
  threshold('acks between failures', (acks) => holds(streaks(3, 1, acks)), { 73: true, 74: false })
  threshold('failures in a row, between 40 acks', (length) => holds(streaks(5, length, 40)), {
    2: true,
    3: false,
  })
  threshold(
    'separate failures beside an outage',
    (count) => holds(deadUntil(30, 10), streaks(count, 1, 3)),
    { 4: false, 5: true },
  )
  threshold(
    'suspicions for one TCP-only ack',
    (count) => holds(inbound(1, TCP_ONLY), inbound(count, SUSPECT)),
    { 6: true, 7: false },
  )
  threshold(
    'missed direct acks for 10 suspicions',
    (count) => holds(inbound(count, probe('no-direct-ack')), inbound(10, SUSPECT)),
    { 17: false, 18: true },
  )
  const inOutage = (count: number): Observation[] => [
    ...deadUntil(130),
    ...inbound(count, TCP_ONLY, 106, 0.5),
    ...inbound(20 - count, TCP_ONLY, 200),
  ]
  threshold('of 20 failures, those in an outage', (count) => holds(inOutage(count)), {
    18: true,
    19: false,
  })
  threshold(
    'of 20 failures, those before a restart',
    (count) => holds(inOutage(count), logged(129, ME, STARTED)),
    { 10: true, 11: false },
  )
  threshold(
    'seconds after an outage',
    (afterS) => holds(deadUntil(130), inbound(4, TCP_ONLY, 130 + afterS, 0)),
    { 3: false, 4: true },
  )
})

describe('stalled', () => {
  const { says, holds } = ruleOf('stalled')
  const LATE = probe('failed', 2)
  const HANGS = stream('stalled', 'ping')
  threshold('late acks without a suspicion', (count) => holds(probes(many(count, LATE))), {
    2: false,
    3: true,
  })
  threshold(
    'lost acks beside three late ones',
    (count) => holds(probes(many(3, LATE), many(count, FAILED))),
    { 6: true, 7: false },
  )
  threshold(
    'seconds that two acks take',
    (rttS) => holds(inbound(1, SUSPECT), probes(FAILED, many(2, probe('acked', rttS)), FAILED)),
    { 0.5: false, 0.6: true },
  )
  threshold(
    'probes whose connection hangs',
    (count) => says(inbound(count, SUSPECT), inbound(count, HANGS)),
    { 1: NO, 2: MAYBE, 9: MAYBE, 10: YES },
  )
  threshold(
    'of 20 failed probes, those that connected',
    (count) => holds(inbound(20, SUSPECT), inbound(count, HANGS)),
    { 14: false, 15: true },
  )
  threshold(
    'TCP-only acks beside 12 hanging connections',
    (count) => holds(inbound(12, SUSPECT), inbound(12, HANGS), inbound(count, TCP_ONLY)),
    { 6: true, 7: false },
  )
  threshold(
    'seconds from its return to its refutation',
    (afterS) => holds(deadUntil(130), logged(130 + afterS, ME, { ...REFUTE, of: 'dead' }, ME)),
    { 2: true, 3: false },
  )
})

describe('partition', () => {
  const { holds, detects } = ruleOf('partition')
  threshold(
    'its own failed probes while it was dead',
    (count) => holds(deadUntil(130), outbound(count, SUSPECT, 110)),
    { 0: false, 2: true },
  )
  threshold(
    'its own failed probes before it was declared dead',
    (count) => holds(deadUntil(130), outbound(count, SUSPECT, 102)),
    { 1: false, 2: true },
  )
  threshold(
    'seconds before its return at which two of its probes failed',
    (beforeS) => holds(deadUntil(130), outbound(2, SUSPECT, 130 - beforeS, 0)),
    { 1: false, 2: true },
  )
  threshold(
    'seconds after its death at which it suspects a peer',
    (afterS) => holds(deadUntil(130), outbound(1, SUSPECT, 105 + afterS)),
    { 4: false, 5: true },
  )
  threshold(
    'relayed acks on one link',
    (count) =>
      holds(times(count, (index) => captured(100 + index, peer(0), probe('indirect'), ME))),
    { 3: false, 4: true },
  )
  const cut = (size: number): Observation[] =>
    NAMES.flatMap((name, index) =>
      outage(name, index < size ? NAMES.slice(size) : NAMES.slice(0, size)),
    )
  threshold('members on the smaller side of a split', (size) => detects(cut(size)), {
    1: NO,
    2: YES,
  })
})

describe('tcp-blocked and mtu', () => {
  const [tcp, mtu] = [ruleOf('tcp-blocked'), ruleOf('mtu')]
  threshold(
    'seconds of refused syncs',
    (spanS) => tcp.holds(inbound(2, stream('refused'), 100, spanS)),
    { 19: false, 20: true },
  )
  threshold(
    'missed acks beside four timeouts',
    (count) =>
      tcp.holds(inbound(4, stream('connect-timeout')), inbound(count, probe('no-direct-ack'))),
    { 3: true, 4: false },
  )
  threshold(
    'missed acks beside four stalled syncs',
    (count) => mtu.holds(inbound(4, stream('stalled')), inbound(count, probe('no-direct-ack'))),
    { 3: true, 4: false },
  )
  threshold(
    'failed probes of 100, beside a lost segment',
    (count) =>
      mtu.holds(
        captured(100, peer(0), stream('large-lost'), ME),
        probes(FAILED, many(100 - count, ACK), many(count - 1, FAILED)),
      ),
    { 15: true, 16: false },
  )
  threshold(
    'hanging connections to a host outside the cluster',
    (count) => ruleOf('mtu', PEERS).holds(inbound(count, stream('stalled'))),
    { 2: false, 3: true },
  )
})

describe('down and flapping', () => {
  const [down, flapping] = [ruleOf('down'), ruleOf('flapping')]
  const restart = (atS: number): Observation =>
    captured(atS, peer(0), { ...ALIVE, isRestart: true }, ME)
  threshold(
    'seconds from its return to a restart',
    (afterS) => down.holds(deadUntil(130), restart(130 + afterS)),
    { 2: true, 3: false },
  )
  threshold(
    'seconds from a suspicion to a restart',
    (afterS) => down.holds(inbound(1, SUSPECT), restart(100 + afterS)),
    { 5: true, 6: false },
  )
  const stopped = (atS: number): Observation[] => [
    logged(atS, ME, { kind: 'stopping' }),
    logged(atS + 1, peer(0), ALIVE, ME),
  ]
  threshold(
    'seconds from a shutdown to the first suspicion',
    (beforeS) => down.holds(outage(ME, PEERS), stopped(100 - beforeS)),
    { 10: true, 11: false },
  )
  threshold(
    'returns',
    (count) =>
      flapping.holds(times(count, (index) => deadUntil(120 + 60 * index, 100 + 60 * index))),
    { 1: false, 2: true },
  )
  const starts = (count: number, gapS: number): Observation[] =>
    times(count, (index) => logged(100 + index * gapS, ME, STARTED))
  threshold('starts without a shutdown', (count) => flapping.detects(starts(count, 30)), {
    3: NO,
    4: MAYBE,
  })
  threshold('seconds between four starts', (gapS) => flapping.detects(starts(4, gapS)), {
    2: NO,
    3: MAYBE,
    600: MAYBE,
    601: NO,
  })
  const leaves = (count: number): Observation[] =>
    times(count, (index) => [
      logged(100 + 60 * index, peer(0), { ...ALIVE, state: 'left' }, ME),
      logged(110 + 60 * index, peer(0), ALIVE, ME),
    ])
  threshold('graceful restarts', (count) => flapping.detects(leaves(count)), { 4: NO, 5: MAYBE })
})

describe('unreachable and unknown', () => {
  const [unreachable, unknown] = [ruleOf('unreachable'), ruleOf('unknown')]
  threshold(
    'refused connections',
    (count) => unreachable.holds(inbound(count, stream('refused'))),
    { 2: false, 3: true },
  )
  threshold(
    'unanswered connections',
    (count) => unreachable.holds(inbound(count, stream('connect-timeout'))),
    { 1: false, 2: true },
  )
  const joined = logged(0, peer(0), stream('ok', 'join'))
  threshold(
    'seconds of refused gossip',
    (spanS) => unreachable.holds(joined, inbound(3, stream('refused', 'packet'), 100, spanS / 2)),
    { 30: false, 32: true },
  )
  threshold(
    'seconds to its refutation',
    (afterS) =>
      unreachable.classify(inbound(1, SUSPECT), logged(100 + afterS, ME, REFUTE, peer(0)))?.variant,
    { 5: 'intermittent', 6: undefined },
  )
  threshold('peers that suspect it', (count) => unreachable.says(inbound(count, SUSPECT)), {
    2: MAYBE,
    3: YES,
  })
  threshold('broken connections', (count) => unknown.holds(inbound(count, stream('failed'))), {
    2: false,
    3: true,
  })
  threshold(
    'undecodable messages',
    (count) => unknown.detects(inbound(count, { kind: 'rejection', reason: 'garbage' })),
    { 2: NO, 3: MAYBE },
  )
})

describe('rules for messages that state their cause', () => {
  threshold(
    'refuted "alive" messages',
    (count) => ruleOf('name-conflict').detects(outbound(count, { ...REFUTE, of: 'alive' })),
    { 2: NO, 3: MAYBE },
  )
  threshold(
    'full queues',
    (count) => ruleOf('overload').detects(outbound(count, { kind: 'overload' })),
    { 1: MAYBE, 2: YES },
  )
  threshold(
    'peers that it cannot send to',
    (count) => ruleOf('send-failure').detects(outbound(count, { kind: 'send-failure' })),
    { 1: MAYBE, 2: YES },
  )
  threshold(
    'peers that reject its key',
    (count) => ruleOf('key-mismatch').detects(inbound(count, { kind: 'rejection', reason: 'key' })),
    { 1: MAYBE, 2: YES },
  )
  threshold(
    'peers that reject its label',
    (count) =>
      ruleOf('foreign-cluster').detects(inbound(count, { kind: 'rejection', reason: 'label' })),
    { 1: MAYBE, 2: YES },
  )
  threshold(
    'its TCP-only acks while it is suspected',
    (count) => ruleOf('wrong-address').holds(inbound(1, SUSPECT), outbound(count, TCP_ONLY)),
    { 7: false, 8: true },
  )
})
