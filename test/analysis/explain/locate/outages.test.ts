import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { memberFailuresOf, narrowed } from '../../../../analysis/explain/locate/member-failures.ts'
import { hasLostAllPeers, takeOutages } from '../../../../analysis/explain/locate/outages.ts'
import {
  capture,
  cluster,
  investigated,
  log,
  node,
  type Observations,
  tally,
} from '../../../support/investigated.ts'
import { ALIVE, DEAD, REFUTE, SUSPECT } from '../../../support/planted-observations.ts'
import { probe, stream, threshold } from '../../../support/thresholds.ts'

const [ACKED, FAILED, TIMEOUT] = [probe('acked'), probe('failed'), stream('connect-timeout')]
const GOSSIPED = { kind: 'membership', state: 'dead' } as const

const outages = (...observations: Observations) =>
  takeOutages(investigated(cluster(5), ...observations))
const isOutage = (...observations: Observations) => outages(...observations).episodes.has(node(5))

/** Member 1 suspects member 5 at 100 s and declares it dead at 105 s. */
const death = (fact = DEAD) => [...log(SUSPECT, '1>5'), ...log(fact, '1>5', 105)]
const faultyReporter = log(TIMEOUT, '1>2 1>3', 101)
const back = (atS: number) => log(ALIVE, '1>5', atS)

describe('a death is an outage', () => {
  test('unless its only reporter also fails with two other members', () => {
    assert.equal(isOutage(death(), faultyReporter.slice(1)), true)
    assert.equal(isOutage(death(), faultyReporter), false)
  })
  threshold(
    'unless the reporter has those failures within 15 probe intervals',
    (atS) => isOutage(death(), log(TIMEOUT, '1>2 1>3', atS, 0)),
    { 84: true, 85: false, 120: false, 121: true },
  )
  threshold(
    'unless the member answered two probes meanwhile',
    (count) => isOutage(death(), capture(ACKED, '2>5 '.repeat(count), 101)),
    { 1: true, 2: false },
  )
  threshold(
    'if its port was closed within two seconds of the silence',
    (atS) => isOutage(death(), faultyReporter, log(stream('refused', 'ping'), '2>5', atS)),
    { 97: false, 98: true, 107: true, 108: false },
  )

  test('but not because the member found another port closed', () => {
    assert.equal(
      isOutage(death(), faultyReporter, log(stream('refused', 'ping'), '5>2', 102)),
      false,
    )
  })

  for (const [name, support] of [
    ['a peer confirmed it', death({ ...DEAD, confirmations: 1 } as never)],
    [
      'a second member suspected it',
      [...death(), ...log(SUSPECT, '2>5'), ...log(TIMEOUT, '2>3 2>4')],
    ],
    ['the reporter only learned of it by gossip', death(GOSSIPED as never)],
  ] as const) {
    threshold(
      `if ${name}, unless it is back within a second`,
      (atS) => isOutage([...support], faultyReporter, back(atS)),
      { 106: false, 106.5: true },
    )
  }

  test('if a second log has it within 30 s and it lasts longer than that', () => {
    const held = (secondS: number, backS: number) =>
      isOutage(death(), faultyReporter, log(DEAD, '2>5', secondS), back(backS))
    assert.deepEqual([held(135, 136), held(106, 135), held(136, 200)], [true, false, false])
  })

  test('if any reporter is healthy, even with a quick return', () => {
    assert.equal(isOutage(death(), faultyReporter, log(SUSPECT, '2>5', 101), back(106)), true)
  })
})

describe('an outage explains', () => {
  const explains = (link: string) => (atS: number) =>
    outages(death(), back(200), log(TIMEOUT, link, atS)).symptoms.get(node(5))?.length === 3
  threshold('failures to reach the member within ten probe intervals', explains('2>5'), {
    89: false,
    90: true,
    210: true,
    211: false,
  })
  threshold('failures of the member within two seconds', explains('5>2'), {
    97: false,
    98: true,
    202: true,
    203: false,
  })

  test('a death that the silent member declared, because the better supported death goes first', () => {
    const ofSilent = [log(SUSPECT, '5>4', 99), log(DEAD, '5>4', 104), log(ALIVE, '5>4', 150)]
    const { episodes } = outages(death(), log(SUSPECT, '2>5'), ...ofSilent)
    assert.equal(tally(episodes), '5:1')
  })
})

describe('a member has lost all its peers', () => {
  function lostAll(...observations: Observations): boolean {
    const { history } = investigated(...observations)
    const first = history.events.find(({ signal }) => signal === 'membership:dead')
    return hasLostAllPeers(first as never, history)
  }

  threshold(
    'if it declares them dead within 15 probe intervals',
    (gapS) => lostAll(cluster(3), log(DEAD, '1>2 1>3', 100, gapS)),
    {
      15: true,
      16: false,
    },
  )

  test('only if it has several, and declared each of them dead itself', () => {
    assert.equal(lostAll(cluster(2), log(DEAD, '1>2')), false)
    assert.equal(lostAll(cluster(3), log(DEAD, '1>2 3>1')), false)
  })

  test('in an excerpt only if it has four, or was suspected itself', () => {
    assert.equal(lostAll(log(DEAD, '1>2 1>3 1>4')), false)
    assert.equal(lostAll(log(DEAD, '1>2 1>3 1>4 1>5')), true)
    assert.equal(lostAll(log(DEAD, '1>2 1>3 1>4'), log(REFUTE, '1', 175)), true)
    assert.equal(lostAll(log(DEAD, '1>2 1>3 1>4'), log(REFUTE, '1', 176)), false)
  })
})

describe('a blackout', () => {
  const spans = (...observations: Observations) => outages(...observations).blackouts.get(node(5))
  const streak = capture(FAILED, '1>5 2>5 5>3')

  test('is three captured failures in a row, with two members that probe it', () => {
    assert.deepEqual(spans(streak), [{ fromS: 100, toS: 102 }])
    assert.equal(spans(streak.slice(0, 2)), undefined)
    assert.equal(spans(capture(FAILED, '1>5 1>5 5>3')), undefined)
    assert.equal(spans(log(FAILED, '1>5 2>5 5>3')), undefined)
    assert.equal(spans(streak, capture(ACKED, '4>5', 100.5)), undefined)
  })

  // Of n probes, two are lost outside the streak, so the chance of a streak is n · (2/n)³.
  threshold(
    'must have less than a 1 % chance under the loss elsewhere',
    (probes) => {
      const lost = [capture(FAILED, '1>2', 300), capture(probe('indirect'), '1>2', 301)]
      return spans(streak, ...lost, capture(ACKED, '1>2 '.repeat(probes - 5), 400))?.length
    },
    { 28: undefined, 29: 1 },
  )

  test('also explains the suspicions that its probes raise within ten seconds', () => {
    const acks = capture(ACKED, '1>2 '.repeat(20), 400)
    const count = (more) => outages(streak, acks, more).symptoms.get(node(5))?.length
    assert.deepEqual([log(SUSPECT, '1>5', 112), log(SUSPECT, '4>5', 102)].map(count), [4, 4])
    assert.deepEqual(
      [
        log(SUSPECT, '1>5', 113),
        log(SUSPECT, '4>5', 103),
        capture(probe('indirect'), '1>5', 103),
      ].map(count),
      [3, 3, 3],
    )
  })

  test('of a longer streak takes the failures that it shares with a shorter one', () => {
    const { blackouts } = outages(capture(FAILED, '1>4 5>4 4>5 2>5 3>5 1>5'))
    assert.equal(tally(blackouts), '5:1')
  })

  threshold(
    'makes a death an outage if it reaches to within two seconds of it',
    (fromS) => isOutage(death(), faultyReporter, capture(FAILED, '2>5 3>5 4>5', fromS)),
    { 95: false, 96: true },
  )
})

describe('the failures attributed to a member', () => {
  function memberFailures(size: number, observations: Observations, faulty: string[] = []) {
    const investigation = investigated(cluster(size), ...observations)
    const faults = {
      symptoms: new Map([
        [node(1), investigation.unexplained()],
        ...faulty.map((one) => [one, []]),
      ] as never),
      episodes: new Map([[node(1), investigation.episodes.toReversed()]]),
      blackouts: new Map([
        [
          node(1),
          [
            { fromS: 100, toS: 101 },
            { fromS: 300, toS: 301 },
          ],
        ],
      ]),
    }
    return memberFailuresOf(node(1), faults as never, investigation.history)
  }

  test('are corroborated by three healthy peers, or by two in a cluster of four', () => {
    const [two, three] = [log(TIMEOUT, '2>1 3>1'), log(TIMEOUT, '2>1 3>1 4>1')]
    assert.deepEqual(
      [memberFailures(4, [two]), memberFailures(5, [three])].map(
        ({ isCorroborated }) => isCorroborated,
      ),
      [true, true],
    )
    const doubtful = [
      memberFailures(4, [two.slice(1)]),
      memberFailures(5, [two]),
      memberFailures(5, [three], [node(4)]),
      memberFailures(5, [two, log(DEAD, '4>1'), log(TIMEOUT, '1>5')]),
    ]
    assert.ok(doubtful.every(({ isCorroborated }) => !isCorroborated))
  })

  test('have a miss rate over the captured probes between the first and last miss', () => {
    const acks = capture(ACKED, '2>1 '.repeat(5), 99.5)
    assert.equal(memberFailures(5, [capture(FAILED, '2>1 1>3', 100, 3), acks]).missRate, 0.4)
    assert.equal(memberFailures(5, [log(FAILED, '2>1 1>3', 100, 3), acks]).missRate, undefined)
  })

  test('keep the outages and blackouts of the symptoms that they are narrowed to', () => {
    const deaths = [100, 300].flatMap((atS) => [
      log(SUSPECT, '2>1', atS),
      log(DEAD, '2>1', atS + 5),
      log(ALIVE, '2>1', atS + 50),
    ])
    const whole = memberFailures(5, deaths)
    const starts = ({ outages, blackouts }) =>
      [outages, blackouts].map((spans) => spans.map(({ fromS }) => fromS))
    assert.deepEqual(starts(whole), [
      [100, 300],
      [100, 300],
    ])
    assert.deepEqual(starts(narrowed(whole, whole.symptoms.slice(2))), [[300], [300]])
    assert.deepEqual(starts(narrowed(whole, whole.symptoms.slice(3))), [[300], []])
  })
})

describe('a death that a faulty reporter learned of by gossip', () => {
  test('is not an outage if it was only captured', () => {
    assert.equal(
      isOutage(log(SUSPECT, '1>5'), capture(GOSSIPED, '1>5', 105), faultyReporter),
      false,
    )
  })

  test('in an excerpt is an outage only if the member returns', () => {
    const inExcerpt = (...more: Observations) =>
      takeOutages(investigated(death(GOSSIPED as never), faultyReporter, ...more)).episodes.has(
        node(5),
      )
    assert.deepEqual([inExcerpt(), inExcerpt(back(120))], [false, true])
    assert.equal(isOutage(death(GOSSIPED as never), faultyReporter), true)
  })
})

test('a death whose suspicions are already explained needs a confirmation and no return', () => {
  const after = (...observations: Observations) => {
    const investigation = investigated(cluster(5), ...observations)
    investigation.explain(investigation.unexplained('suspicion'))
    return takeOutages(investigation).episodes.has(node(5))
  }
  const confirmed = death({ ...DEAD, confirmations: 1 } as never)
  assert.deepEqual(
    [after(confirmed), after(confirmed, back(120)), after(death())],
    [true, false, false],
  )
})

test('sampled successes rule out a blackout, and count with their weight in a miss rate', () => {
  const investigation = investigated(
    cluster(5),
    capture(FAILED, '1>5 2>5 5>3'),
    capture(ACKED, '4>5', 104),
    capture(FAILED, '1>5', 105),
  )
  Object.assign(investigation.history, { successWeight: 4 })
  const faults = takeOutages(investigation)
  assert.equal(faults.blackouts.size, 0)
  faults.symptoms.set(node(5), investigation.unexplained())
  assert.equal(memberFailuresOf(node(5), faults, investigation.history).missRate, 0.5)
})
