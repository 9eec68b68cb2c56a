/** Every made-up program declares its victim dead 6 s after the crash, whether or not it says so. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { deathCheck } from '../../../../harness/doctor/death-check.ts'
import { patternsOf } from '../../../../harness/doctor/draft-patterns.ts'
import { chooseExamples, isStar } from '../../../../harness/doctor/patterns/choose-examples.ts'
import { outageMs } from '../../../../harness/doctor/patterns/outage-length.ts'
import { patternLines } from '../../../../harness/doctor/starting-adapter.ts'
import { member, trial, trialLog } from '../../../support/made-up-trial.ts'

/** `@` stands for the peer's address. */
const says = (text) => (peer) => text.replaceAll('@', peer.address).split('\n')
const at = (delayS, text) => [delayS, says(text)]
const everySecond = (text) => [1, 2, 3, 4, 5].map((delayS) => at(delayS, text))
const join = says('@ joined')
const [A, B, C] = [0, 1, 2].map((index) => member(index).address)

/** When a run would first see a death with the drafted pattern. */
function detectionS(program) {
  const log = trialLog({ join, ...program })
  const { dead } = patternsOf(chooseExamples(log).examples)
  const line = log.lines.find(({ text, atMs }) => atMs >= log.crashedAtMs && dead?.test(text))
  return line && (line.atMs - log.crashedAtMs) / 1000
}

const DEATHS = [
  'member @ is DEAD',
  'failure_detector: @ marked as FAILED',
  'EventMemberFailed: node-3 @',
  'Marking @ as failed, suspect timeout reached',
  '@ changed from SUSPECT to DEAD',
  'no ack from @, declaring it dead',
  '@ is dead and will be removed in 10s',
  '{"event":"peer_down","peer":"@"}',
]

const DECOYS = {
  'timeouts under the name of the detector': {
    outage: everySecond('failure_detector: TIMEOUT waiting for PONG from @'),
  },
  deadlines: { outage: everySecond('PING to target @ reached deadline') },
  'a single deadline': { outage: [at(1, '@ missed its deadline')] },
  'repeated failures': { outage: everySecond('check of @ failed') },
  'a failure that a pause causes too': {
    pause: says('@ seen offline'),
    outage: [at(1, '@ seen offline')],
  },
  'a suspicion': { outage: [at(2, 'marking @ as suspect: probe failed')] },
  'a suspected death': { outage: [at(2, '@ is suspected to be dead')] },
  'a suspicion in other words': { outage: [at(2, '@ is unreachable')] },
  'an application that gives up on a suspect': {
    outage: [at(1, 'pool: @ is DEAD'), ...everySecond('checking suspect @')],
  },
  'a forecast': { outage: [at(2, '@ will be declared dead in 4s')] },
  'a refused connection': { outage: [at(0.7, 'sync with @ failed: connection refused')] },
  'a dead connection': { outage: [at(0.7, 'connection to @ is dead')] },
  'a connection that is marked down': { outage: [at(0.7, 'marking connection to @ as down')] },
  'a closed socket': { outage: [at(0.01, '@ went offline')] },
  'a late removal': { outage: [at(12, 'removing dead member @')] },
  'a late cleanup': { outage: [at(12, 'reaped @')] },
  'a late mention of the death': { outage: [at(12, 'dropping dead member @')] },
  'a table in rows': { outage: [at(9, `${A} ALIVE\n${B} ALIVE\n${C} ALIVE\n@ DEAD`)] },
  'a table in one line': { outage: [at(9, `live [${A} ${B} ${C}] dead [@]`)] },
  'a list that was empty': { start: () => 'dead nodes: []', outage: [at(9, 'dead nodes: [@]')] },
  'a line that a restart causes too': {
    outage: [at(2, 'removed timer of @')],
    rejoin: says('removed timer of @'),
  },
  'a full buffer': { outage: [at(11, `${'tick\n'.repeat(900)}@ has died`)] },
  'a buffer that a timer flushes': {
    start: () => '09:59:50 hello',
    outage: [at(11, '10:00:06 @ has died')],
  },
}

for (const [name, decoy] of Object.entries(DECOYS)) {
  test(`detection stays unknown with only ${name}`, () => {
    assert.equal(detectionS({ ...decoy, contactS: 6 }), undefined)
  })

  test(`the death is found beside ${name}`, () => {
    for (const death of DEATHS) {
      const outage = [...decoy.outage, at(6, death)]
      for (const contactS of [0, 6])
        assert.equal(detectionS({ ...decoy, outage, contactS }), 6, `${death}, ${contactS}`)
    }
  })
}

test('a failed operation, a doubt or a timer is not the death, even if it is logged once', () => {
  for (const decoy of [
    'ping to @ failed',
    'heartbeat to peer @ failed',
    'push/pull with node-3 (@) failed',
    'health check failed for @',
    '@ appears to be down',
    '@ is likely dead',
    'is @ dead?',
    'starting death timer for @',
    'failure count for @ is now 3',
    'scheduling removal of @',
  ]) {
    assert.equal(detectionS({ outage: [at(2, decoy)] }), undefined, decoy)
    assert.equal(detectionS({ outage: [at(2, decoy), at(6, 'removed @')] }), 6, decoy)
  }
})

test('a death may give a failed operation as its reason, or its reporter', () => {
  for (const death of [
    'ping to @ failed, marking it as down',
    'status of @ FAILED',
    'update from n1: @ failed',
    'node at @ failed',
  ])
    assert.equal(detectionS({ outage: [at(6, death)] }), 6, death)
})

test('a later mention of a death does not displace its milder wording', () => {
  for (const late of ['gc: dead member @', 'writing to dead member @', '@ has been dead for 10s'])
    assert.equal(detectionS({ outage: [at(6, '@ is down'), at(16, late)] }), 6, late)
  assert.equal(detectionS({ outage: [at(6, 'removed @'), at(16, '@ is dead')], contactS: 6 }), 6)
})

test('two equally explicit lines at different times need the packets to decide', () => {
  assert.equal(detectionS({ outage: [at(2, '@ failed'), at(6, '@ is down')] }), undefined)
})

test('a death in unknown words needs the packets to end with it', () => {
  const outage = [at(2, 'Knoten @ ist verdächtig'), at(6, 'Knoten @ ist tot')]
  assert.deepEqual(
    [6, 0, 30, 2].map((contactS) => detectionS({ outage, contactS })),
    [6, undefined, undefined, undefined],
  )
})

test('the packets decide between a failure and a later death', () => {
  assert.equal(detectionS({ outage: [at(2, '@ failed'), at(6, '@ is dead')], contactS: 6 }), 6)
  assert.equal(detectionS({ outage: [at(6, '@ failed'), at(12, '@ is dead')], contactS: 6 }), 6)
})

test('a verbose moment is not taken for a full buffer', () => {
  const lines = `${'10:00:06,001 closing one more resource\n'.repeat(120)}10:00:06,004 @ is dead`
  assert.equal(detectionS({ outage: [at(6, lines)] }), 6)
})

test('the pattern also matches a death without a suspicion before it', () => {
  const { dead } = patternsOf(trial({ join, crash: says('@ went from SUSPECT to DEAD') }).examples)
  const lines = [`${A} went from ALIVE to DEAD`, `${A} went from DEAD to ALIVE`]
  assert.deepEqual(
    lines.map((line) => dead.test(line)),
    [true, false],
  )
})

test('of two explicit deaths, the earlier is not chosen against the packets', () => {
  assert.equal(
    detectionS({ outage: [at(1, 'pool: @ is dead'), at(6, '@ has died')], contactS: 6 }),
    undefined,
  )
})

test('a line that waited for doctor itself is not taken for buffered', () => {
  const stalls = [{ fromMs: 15_500, toMs: 20_990 }]
  assert.equal(trial({ ...DECOYS['a buffer that a timer flushes'], stalls }).detectedBy.length, 3)
})

test('a later line does not stand in for a death that is logged repeatedly', () => {
  const outage = [at(6, '@ is dead'), at(13, 'probing dead member @'), at(20, '@ is dead')]
  assert.equal(detectionS({ outage }), undefined)
})

test('false deaths after the real one neither disprove its line, nor are blamed on the pause', () => {
  const outage = [at(6, '@ is dead'), ...[A, B, C].map((peer) => at(20, `${peer} is dead`))]
  assert.equal(
    deathCheck({ ...trial({ join, outage }), outageMs: 30_000, survivors: 3 }).status,
    'ok',
  )
})

test('a removal is the death if nothing shows an earlier one', () => {
  const outage = [at(2, 'suspecting @'), at(6, 'removed @')]
  assert.deepEqual(
    [0, 2, 6].map((contactS) => detectionS({ outage, contactS })),
    [6, 6, 6],
  )
})

test('a death needs no joins, and gossip may repeat it briefly', () => {
  assert.equal(detectionS({ join: undefined, outage: [at(6, '@ is dead'), at(7, '@ is dead')] }), 6)
})

test('a death by id is preferred to a later cleanup by address', () => {
  const join = ({ id, address }) => `${id} joined from ${address}`
  assert.equal(
    detectionS({ join, outage: [[6, ({ id }) => `${id} is dead`], at(12, 'removed @')] }),
    6,
  )
})

test('a death that only one survivor logs is not enough', () => {
  const ofSeed = (victim, self) => (self.index === 0 ? `${victim.address} is dead` : [])
  assert.equal(detectionS({ outage: [[6, ofSeed]] }), undefined)
})

test('the change of state is preferred to the timeout that caused it this time', () => {
  const outage = [
    at(6, 'Marking @ as failed, suspect timeout reached'),
    at(6.001, 'EventMemberFailed: @'),
  ]
  assert.equal(detectionS({ outage }), 6.001)
})

test('the finding has the chosen line and then its rivals, each with its delay', () => {
  const outage = [at(2, 'suspecting @'), at(6, '@ is dead'), at(12, 'removed @')]
  const { status, detail } = deathCheck({
    ...trial({ join, outage }),
    outageMs: 30_000,
    survivors: 3,
  })
  const facts = detail.match(/[\d.]+ s\b|is dead|suspecting|removed/g)
  assert.deepEqual(
    [status, facts],
    ['ok', ['6.00 s', 'is dead', '2.00 s', 'suspecting', '12.0 s', 'removed']],
  )
})

test('the victim stays down for twice the delay, and longer while the answer is open', () => {
  const outageS = (program, spentMs = 10_000) => {
    const log = trialLog(program)
    return outageMs(log, chooseExamples(log), spentMs) / 1000
  }
  assert.equal(outageS({ join, outage: [at(6, '@ is dead')] }), 14)
  assert.equal(outageS({ join, outage: [at(6, 'removed @')] }), 24)
  assert.equal(outageS({ join, outage: [at(2, 'suspecting @')], contactS: 30 }), 90)
  assert.equal(outageS({ join, contactS: 6 }), 17.5)
  assert.equal(outageS({}, 30_000), 22)
})

test('a "failed" peer that is given up only later may be a suspect', () => {
  for (const sequel of [[], [at(6, 'removed @')], [at(6, 'reaped @')]])
    assert.equal(detectionS({ outage: [at(2, '@ failed'), ...sequel], contactS: 6 }), undefined)
  const outage = [at(2, 'suspecting @'), at(6, '@ failed'), at(12, 'removed @')]
  assert.equal(detectionS({ outage, contactS: 12 }), 6)
})

test('a line long after the last packet is the death only if something explains that end', () => {
  for (const text of ['@ is dead', '@ failed', 'removed @']) {
    assert.equal(detectionS({ outage: [at(16, text)], contactS: 6 }), undefined, text)
    assert.equal(detectionS({ outage: [at(2, 'suspecting @'), at(6, text)], contactS: 2 }), 6)
  }
  assert.equal(detectionS({ outage: [at(6, '@ is dead')], contactS: 0.5 }), 6)
  assert.equal(detectionS({ outage: [at(6, 'removed @'), at(16, '@ is dead')] }), undefined)
})

test('a choice that the experiment cannot confirm is a warning', () => {
  for (const [contactS, outage, expected] of [
    [6, [at(6, '@ failed'), at(12, 'removed @')], 'ok'],
    [30, [at(6, '@ failed'), at(12, 'removed @')], 'warn'],
    [30, [at(2, 'suspecting @'), at(6, '@ failed')], 'ok'],
    [2, [at(2, '@ failed'), at(6, '@ is dead')], 'warn'],
    [0, [at(2, '@ failed'), at(6, '@ is dead')], 'warn'],
    [6, [at(2, '@ is dead'), at(6, 'removed @')], 'warn'],
    [2, [at(2, 'suspecting @'), at(12, 'removed @')], 'warn'],
    [6, [at(6, 'removed @')], 'ok'],
  ]) {
    const { status, detail } = deathCheck({
      ...trial({ join, outage, contactS }),
      outageMs: 0,
      survivors: 3,
    })
    assert.equal(status, expected, detail)
    for (const [delayS] of outage) assert.ok(detail.includes(`${delayS.toPrecision(3)} s`), detail)
  }
})

test('stale suspicions do not leave only the wording of a death that gossip brought', () => {
  const by = (indices, delayS, text) => [
    delayS,
    (victim, self) => (indices.includes(self.index) ? says(text)(victim) : []),
  ]
  const outage = [
    by([0], 6, '@ detected as dead'),
    by([1, 2], 10, '@ confirmed dead\n@ detected as dead'),
    by([0, 1], 15, 'got a suspect message about @'),
  ]
  assert.equal(detectionS({ outage }), 6)
})

test('in a star, the helpers of an indirect probe need not log the death', () => {
  const star = (ofHelpers) => ({
    join: (peer, self) => (peer.index === 0 || self.index === 0 ? join(peer) : []),
    outage: [
      [2, (peer, self) => (self.index === 0 ? [] : says(ofHelpers)(peer))],
      [6, (peer, self) => (self.index === 0 ? says('@ is dead')(peer) : [])],
    ],
  })
  const helped = star('asked to probe @')
  assert.deepEqual([helped, star('@ is suspect')].map(detectionS), [6, undefined])
  const mesh = { join, crash: says('@ is dead') }
  assert.deepEqual(
    [helped, mesh].map((one) => isStar(trialLog(one), trial(one))),
    [true, false],
  )
})

test('an earlier step is timed as the suspicion, and is ready to use as the death', () => {
  const outage = [at(3, '@ is now UNREACHABLE'), at(12, '@ has failed, and is quarantined')]
  const choice = trial({ join, outage, contactS: 12 })
  const draft = patternLines({ ...choice.examples, rivals: choice.death.rivals }).join('\n')
  const timesOf = (text) => {
    const { patterns } = new Function(`return {${text}}`)()
    const timeOf = (pattern) => outage.find(([, lines]) => pattern.test(lines(member(3))[0]))[0]
    return [patterns.firstSuspicion, patterns.dead].map(timeOf)
  }
  assert.deepEqual(timesOf(draft), [3, 12])
  assert.equal(timesOf(draft.replace('// dead:', 'dead:'))[1], 3)
  assert.equal(deathCheck({ ...choice, outageMs: 30_000, survivors: 3 }).status, 'warn')
})

test('a short death beside the equally short lines of its timer is not a member list', () => {
  for (const activity of ['pinged', 'ping', 'probing', 'ACK']) {
    const lines = ['@ failed', ...[A, B, C].map((peer) => `${peer} ${activity}`)]
    assert.equal(detectionS({ outage: [at(6, lines.join('\n'))] }), 6, activity)
  }
})
