import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runValues } from '../../../../analysis/compare/judgement/run-values.ts'
import { effectOf } from '../../../../analysis/compare/metrics/compare-metric.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { allCharts } from '../../../../analysis/documents/document.ts'
import { assessRun } from '../../../../analysis/judgement/findings/assess-run.ts'
import {
  defaultPrimary,
  findingsOfSides,
} from '../../../../analysis/judgement/findings/assess-sides.ts'
import { backlogOf } from '../../../../analysis/metrics/capacity/backlog.ts'
import { memberCost } from '../../../../analysis/metrics/capacity/member-cost.ts'
import { rolloutFigures } from '../../../../analysis/metrics/capacity/pace.ts'
import { peerWarnings } from '../../../../analysis/metrics/capacity/peers.ts'
import { METRICS } from '../../../../analysis/metrics/catalogue.ts'
import { methodsOf, methodWarnings } from '../../../../analysis/metrics/measurement-methods.ts'
import { checkThresholds, parseThreshold } from '../../../../analysis/metrics/thresholds.ts'
import { costNumbers } from '../../../../analysis/peers/cost-numbers.ts'
import { runDocument } from '../../../../analysis/run/report/run-document.ts'
import { decideRun } from '../../../../analysis/run/report/run-verdict.ts'
import { decidedSurvey } from '../../../../analysis/sweep/report/sweep-document.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'
import { sampleRun } from '../../../support/sample-run.ts'

/**
 * 200 peers are replaced in 10 s, and their gossip takes `busyS`. At rest the member spends 1 ms and 100 bytes a second,
 * while it gossips 10 ms and 1,000 bytes more, and on each state sync 50 ms and 5,000 bytes.
 */
function rollout({
  endS = 60,
  busyS = 40,
  syncsAtS = [-11],
  outdatedUntilS = 15,
  count = 1000,
} = {}) {
  const samples = Array.from({ length: endS + 13 }, (_, index) => {
    const atS = index - 12
    const [gossipS, goneS] = [busyS, 10].map((limit) => Math.min(limit, Math.max(0, atS)))
    const periodic = syncsAtS.filter((syncS) => syncS <= atS).length
    const volume = { packets: 0, bytes: 100 * index + 1000 * gossipS + 5000 * periodic }
    return {
      atS,
      cpuS: (index + 10 * gossipS + 50 * periodic) / 1000,
      rssBytes: 1000,
      sent: volume,
      received: volume,
      outdated: atS > 0 && atS < outdatedUntilS ? 5 : 0,
      changes: {
        joins: 20 * goneS,
        leaves: 10 * goneS,
        crashes: 10 * goneS,
        pauses: 0,
        updates: 0,
      },
      gossip: { sent: 1000 * gossipS, received: 1000 * gossipS },
      syncs: { periodic, joins: 0 },
      queuedS: (goneS * busyS) / 10 - gossipS,
    }
  })
  const { changes } = samples.at(-1)
  return {
    count,
    known: count,
    join: { durationS: 1, cpuS: 1 },
    changes,
    samples,
    changedAtS: 10,
    ...(backlogOf(samples, 10, 3) ?? { backlogS: null, restS: null }),
    ...rolloutFigures(
      changes,
      { departure: busyS / 400, join: busyS / 400, update: 0 },
      { departuresPerS: 20, updatesPerS: 0 },
    ),
    syncsPerS: 0.01,
    script: { lagS: 0, dropped: 0, unreadable: 0, backlog: 0, refutations: 0 },
  }
}

function recordOf(peers, more = {}) {
  const config = { ...FLAWLESS.config, scenario: 'churn', preset: 'lan' }
  const record = { ...FLAWLESS, config, peers, ...more }
  return { ...record, warnings: peerWarnings(record) }
}

const rounded = (value) => Number(value.toPrecision(6))
const flawsOf = (peers) => assessRun(recordOf(peers)).map(({ code }) => code)

test('the backlog lasts until gossip is quiet and the member lists the right peers', () => {
  assert.equal(rollout().backlogS, 30)
  assert.equal(rollout({ busyS: 10, outdatedUntilS: 25 }).backlogS, 15)
  assert.deepEqual([rollout({ endS: 42 }).backlogS, rollout({ endS: 43 }).backlogS], [null, 30])
})

test("the backlog is the member's own queue, and the cost includes the joiners' gossip after it", () => {
  const withSent = (sentAt) => {
    const peers = rollout()
    const samples = peers.samples.map((one) => ({
      ...one,
      gossip: { ...one.gossip, sent: sentAt(one.atS) },
    }))
    return { ...peers, samples, ...backlogOf(samples, 10, 3) }
  }
  const early = withSent((atS) => Math.min(atS, 18))
  const resumed = withSent((atS) => Math.min(atS, 18) + (atS >= 33 ? 1 : 0))
  assert.deepEqual([early.backlogS, resumed.backlogS, early.restS], [8, 23, 30])
  assert.equal(rounded(memberCost({ peers: early }).cpuSPerReplaced), 0.002)
})

test('a backlog of 0.8.0 is compared only with others of its kind', () => {
  const sideOf = (backlogS, fields) => ({
    label: '',
    runs: [1, 1.01, 1.02].map((factor, block) => ({
      block,
      values: { 'peers.backlog': factor * backlogS, 'peers.cpuPerReplaced': factor * backlogS },
      methods: methodsOf(recordOf({ ...rollout(), ...fields })),
    })),
  })
  const signOf = (id, base, candidate) => {
    const metric = METRICS.find((one) => one.id === id)
    const { effect } = effectOf(metric, base, candidate, { design: 'recorded' })
    return effect && Math.sign(effect.estimate)
  }
  const whole = sideOf(52, { restS: undefined })
  const short = sideOf(10, { restS: undefined, joinersBacklogS: 93 })
  const [own, shorter] = [sideOf(12, { joinersBacklogS: 93 }), sideOf(5, {})]
  assert.deepEqual(
    [
      signOf('peers.backlog', whole, short),
      signOf('peers.backlog', whole, own),
      signOf('peers.backlog', shorter, own),
      signOf('peers.cpuPerReplaced', whole, own),
    ],
    [undefined, undefined, 1, -1],
  )
})

test('a member that still gossiped in the warm-up does not make a backlog pass for rest', () => {
  const samples = rollout().samples.map((one) => ({
    ...one,
    gossip: { ...one.gossip, sent: 1000 * Math.min(one.atS + 12, 52) },
  }))
  assert.equal(backlogOf(samples, 10, 3).backlogS, 30)
})

test('no cost depends on whether a state sync fell into the run, or on how long the run went on', () => {
  for (const variant of [{}, { syncsAtS: [-11, -5, 5, 30] }, { endS: 200 }]) {
    const {
      rest,
      rollout: during,
      peak,
      stateSync,
      cpuSPerReplaced,
    } = memberCost({ peers: rollout(variant) })
    assert.deepEqual(
      [
        cpuSPerReplaced,
        rest.cpuCores,
        rest.sentBytesPerS,
        during.sentBytesPerS,
        stateSync.sentBytes,
      ].map(rounded),
      [0.002, 0.0015, 150, 1150, 5000],
    )
    assert.ok(peak.sentBytesPerS >= 5100 && peak.sentBytesPerS <= 6100)
  }
})

test('a load above the limit is saturation, even if the run is too short for a queue to show', () => {
  assert.deepEqual(
    [40, 12, 8].map((busyS) => flawsOf(rollout({ busyS }))),
    [['gossip-saturated'], ['gossip-saturated'], []],
  )
})

test('a burst has no load, so its queue shows the saturation', () => {
  const burst = (busyS) => ({ ...rollout({ busyS }), replacedPerSecond: null, gossipLoad: null })
  assert.deepEqual([flawsOf(burst(40)), flawsOf(burst(12))], [['gossip-saturated'], []])
})

test('a rollout leads with the capacity, the time of a full rollout and the load, and advises only if it must', () => {
  const [fast, slow, cut] = [{}, { busyS: 8 }, { endS: 20 }].map((one) =>
    decideRun(recordOf(rollout(one))),
  )
  assert.deepEqual([fast.mark, slow.mark, cut.mark], ['attention', 'good', 'attention'])
  for (const { sentence: text } of [fast, cut]) {
    assert.match(
      text,
      /^Gossip carries 5 .* at least 3m 20s if half of the peers crash\. .* 20 a second: 400 % .*--every 250ms/,
    )
    assert.doesNotMatch(text, /saturated/)
  }
  assert.match(slow.sentence, /^Gossip carries 25 .* at least 40 s .*\. .* 20 a second: 80 % /)
  assert.doesNotMatch(slow.sentence, /--every/)
})

test('the headline names bursts, assumed settings and only a flag that the scenario has', () => {
  const sentenceOf = (peers, config = {}, settings = {}) => {
    const more = {
      config: { ...FLAWLESS.config, scenario: 'rolling-restart', preset: 'lan', ...config },
      implementation: { ...FLAWLESS.implementation, settings },
    }
    return decideRun(recordOf(peers, more)).sentence
  }
  const bursts = sentenceOf({ ...rollout(), gossipLoad: 0.7 })
  assert.match(bursts, /on average: 70 % .* queued up 30 s/)
  assert.doesNotMatch(bursts + sentenceOf(rollout()), /saturated|--every|LAN/)
  assert.match(sentenceOf(rollout(), { preset: null }), /only if .* LAN settings/)
  assert.doesNotMatch(sentenceOf(rollout(), { preset: null }, { gossipIntervalS: 1 }), /LAN/)
})

test('a backlog that 0.8.0 cut short stays a lower bound', () => {
  const { threshold } = parseThreshold('peers.backlog<1m')
  const shown = (restS) => {
    const record = recordOf({ ...rollout(), restS, joinersBacklogS: 200 })
    const { value } = costNumbers(record).find(({ label }) => label === 'Backlog')
    return [value, checkThresholds(record, [threshold])[0].isMet]
  }
  assert.deepEqual(
    [shown(undefined), shown(30)],
    [
      ['≥ 30 s', false],
      ['30 s', true],
    ],
  )
})

test('the capacity is a metric at any pace', () => {
  const ids = ['peers.capacityPerSecond', 'peers.load']
  const { values } = runValues(recordOf(rollout({ busyS: 8 })))
  assert.deepEqual(
    ids.map((id) => rounded(values[id])),
    [25, 0.8],
  )
})

test("the member's own warning about a queue is quoted", () => {
  const errors = ['Intent queue depth: 1113', 'Failed ping'].map((example) => ({
    level: 'warn',
    count: 4,
    example,
  }))
  const quoted = recordOf(rollout(), { errors }).warnings.filter(
    ({ code }) => code === 'member-queue',
  )
  assert.deepEqual(
    quoted.map(({ message }) => message.endsWith('depth: 1113')),
    [true],
  )
})

test('an unfinished cost is a lower bound: a flaw, and no way to meet a threshold', () => {
  const [whole, cut] = [rollout(), rollout({ endS: 20 })]
  assert.deepEqual(flawsOf(cut), ['gossip-backlog', 'cost-unfinished'])
  assert.equal(rounded(memberCost({ peers: cut }).cpuSPerReplaced), 0.001)
  const { threshold } = parseThreshold('peers.cpuPerReplaced<3ms')
  const isMet = (peers) => checkThresholds(recordOf(peers), [threshold])[0].isMet
  assert.deepEqual([isMet(whole), isMet(cut)], [true, false])
})

test('gossip that is not at rest five minutes after a pause is unfinished too', () => {
  const changes = { joins: 0, leaves: 0, crashes: 0, pauses: 1, updates: 0 }
  const endless = (endS) => {
    const peers = rollout({ endS, busyS: 999 })
    return {
      ...peers,
      ...rolloutFigures(changes),
      changes,
      samples: peers.samples.map((one) => ({ ...one, queuedS: 0 })),
    }
  }
  assert.deepEqual([flawsOf(endless(20)), flawsOf(endless(310))], [[], ['cost-unfinished']])
})

const sides = (base, candidate) => ({
  base: base.map((peers) => recordOf(peers)),
  candidate: candidate.map((peers) => recordOf(peers)),
})
const design = (...primary) => ({ command: 'compare', primary, isPaired: true })

test('one unfinished run denies a comparison its ✓, and does not bring back the diluted CPU use', () => {
  const whole = Array(8).fill(rollout())
  const compared = sides(whole, whole.with(0, rollout({ endS: 20 })))
  assert.deepEqual(defaultPrimary(compared), ['peers.cpuPerReplaced', 'memory.perAgent'])
  assert.deepEqual(
    findingsOfSides(compared, design('peers.cpuPerReplaced')).map(({ code }) => code),
    ['cost-unfinished'],
  )
})

for (const [name, changes] of Object.entries({
  'a rollout beside updates': { updates: 50 },
  'a rollout of 19 peers': { joins: 19 },
  'a partition': { joins: 0, leaves: 0, crashes: 0, pauses: 400 },
})) {
  test(`${name} is judged by a CPU use that the wait for rest does not dilute`, () => {
    const runs = [{ ...rollout(), changes: { ...rollout().changes, ...changes } }]
    assert.deepEqual(defaultPrimary(sides(runs, runs)), ['peers.scenarioCpu', 'memory.perAgent'])
  })
}

test('the same work in a shorter run has the same CPU use with the backlog, and more work has more', () => {
  // The member spends 1.5 ms a second at rest, with its state syncs. The scenario is planned for 10 s.
  const milliCoresOf = (durationS, workS, peers = rollout()) => {
    const cpu = { perAgent: 0.0015 + workS / durationS }
    const config = { ...FLAWLESS.config, requestedDurationS: 10 }
    const cores = runValues(recordOf(peers, { cpu, durationS, config })).values['peers.scenarioCpu']
    return cores && Number((1000 * cores).toFixed(3))
  }
  assert.deepEqual(
    [milliCoresOf(60, 0.4), milliCoresOf(20, 0.4), milliCoresOf(60, 0.8), milliCoresOf(60, -0.03)],
    [41.5, 41.5, 81.5, 1],
  )
  assert.equal(milliCoresOf(60, 0.4, { ...rollout(), backlogS: undefined }), null)
})

/** A letter is a run: `w` has the whole cost, `c` is cut short at half of it, and a capital costs three times as much. */
function verdictOn(base, candidate) {
  const valuesOf = (letter, block) => {
    const run = runValues(recordOf(rollout(/c/i.test(letter) ? { endS: 20 } : {})), { block })
    const factor =
      (/[A-Z]/.test(letter) ? 3 : 1) * (1 + Math.sin(block + letter.charCodeAt(0)) / 100)
    const id = 'peers.cpuPerReplaced'
    return { ...run, values: { [id]: factor * run.values[id] } }
  }
  const sideOf = (letters) => ({ label: letters, runs: [...letters].map(valuesOf) })
  const options = {
    margin: 0.05,
    primary: ['peers.cpuPerReplaced'],
    design: 'interleaved',
    seed: 1,
  }
  return compareSides(sideOf(base), sideOf(candidate), options).verdict
}

for (const [base, candidate, verdict] of [
  ['cccccccc', 'wwwwwwww', 'inconclusive'],
  ['wwwwwwww', 'cccccccc', 'inconclusive'],
  ['cccccccw', 'wwwwwwww', 'inconclusive'],
  ['ccwwwwww', 'wwwwwwww', 'equivalent'],
  ['cwwwwwww', 'WWWWWWWW', 'regression'],
  ['WWWWWWWW', 'cwwwwwww', 'improvement'],
  ['wwwwwwww', 'CCCCCCCC', 'regression'],
  ['cccccccc', 'CCCCCCCC', 'regression'],
]) {
  test(`a lower bound cannot be the cheaper side: ${base} against ${candidate} is ${verdict}`, () => {
    assert.equal(verdictOn(base, candidate), verdict)
  })
}

test('a latency that would fall among unanswered pings misses its threshold', () => {
  const thresholds = ['p50', 'p99', 'max'].map(
    (name) => parseThreshold(`peers.acks.${name}<1s`).threshold,
  )
  const met = (unanswered) => {
    const acks = {
      count: 1000,
      p50: 1e-4,
      p99: 1e-3,
      max: 0.01,
      late: unanswered,
      unanswered,
      timeoutS: 0.5,
      slowest: [],
    }
    return checkThresholds(recordOf({ ...rollout(), acks }), thresholds).map(({ isMet }) => isMet)
  }
  assert.deepEqual([0, 1, 20].map(met), [
    [true, true, true],
    [true, true, false],
    [true, false, false],
  ])
})

test('a late ack is a flaw, and a metric', () => {
  const acks = { count: 9, p50: 1e-4, p99: null, max: 4, late: 3, timeoutS: 0.5, slowest: [] }
  const peers = { ...rollout({ busyS: 8 }), acks }
  const thresholds = ['peers.acks.late<1', 'peers.acks.p50<1ms', 'peers.acks.p99<1s']
  const results = checkThresholds(
    recordOf(peers),
    thresholds.map((text) => parseThreshold(text).threshold),
  )
  assert.deepEqual(
    [flawsOf(peers), results.map(({ isMet }) => isMet)],
    [['late-acks'], [false, true, false]],
  )
})

test('costs of 0.7.0 and of today are not compared without a warning', () => {
  const { backlogS: _, ...former } = rollout()
  const sides = [former, rollout()].map((peers) => ({
    label: '',
    runs: [{ methods: methodsOf(recordOf(peers)) }],
  }))
  assert.deepEqual(
    methodWarnings(sides).map(({ code }) => code),
    ['different-method-peers'],
  )
})

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 5 })

test("a rollout's figures have the pace and the joiner, and only saturated Serf has the limit about leaves", () => {
  const figuresOf = (name, busyS) => {
    const join = { durationS: 1, cpuS: 1, whole: { cpuS: 2, sentBytes: 3 * 2 ** 20 } }
    const peers = { ...rollout({ busyS }), joinerBusyS: 59.5, join }
    const numbers = costNumbers({ ...SAMPLE, implementation: { name }, peers })
    return Object.fromEntries(numbers.map(({ label, value, note }) => [label, `${value} ${note}`]))
  }
  const figures = figuresOf('serf', 40)
  assert.match(figures['Gossip carries'], /^5\/s .* 3m 20s if half/)
  assert.match(figures.Load, /^400 % .* 20 a second$/)
  assert.match(figures['A joiner is busy'], /^(1m|60 s) .* 3.00 MiB .* 2.00 s /)
  assert.deepEqual(
    [figures, figuresOf('serf', 8), figuresOf('foca', 40)].map((one) => 'Graceful leaves' in one),
    [true, false, false],
  )
})

test('all charts have one time axis, with the rollout and each state sync', () => {
  const overTime = [1, 2].map((atS) => ({ atS, durationS: 1e-4 }))
  const acks = {
    count: 2,
    p50: null,
    p99: null,
    max: 1e-4,
    late: 0,
    timeoutS: 0.5,
    slowest: [],
    overTime,
  }
  const peers = { ...rollout({ syncsAtS: [-11, 30] }), acks }
  const frames = allCharts(runDocument({ ...SAMPLE, peers }).blocks).map(({ option }) => {
    const { markArea, markLine } = option.series.at(-1)
    return [option.xAxis.max, markArea.data, markLine.data]
  })
  assert.deepEqual(frames, Array(4).fill([60, [[{ xAxis: 0 }, { xAxis: 10 }]], [{ xAxis: 30 }]]))
})

test('a sweep draws neither a trend nor a point from a lower bound', () => {
  const points = [100, 1000, 10_000].map((count) => {
    const peers = rollout({ count, endS: count > 1000 ? 20 : 60 })
    const run = {
      ...SAMPLE,
      config: { ...SAMPLE.config, scenario: 'churn' },
      peers,
      warnings: recordOf(peers).warnings,
    }
    return { side: 'serf', settings: { peers: String(count) }, records: [run, run] }
  })
  const { verdict, blocks } = decidedSurvey({ command: 'compare', id: 'sweep', points }).document
  assert.deepEqual(blocks[0].rows[2].slice(1), ['2.00 ms', '2.00 ms', '≥ 1.00 ms', '× 1.00'])
  assert.match(verdict.text, /does not grow with the cluster \(× 1.00 from 100 to 1,000 peers/)
  assert.match(verdict.text, /^Gossip carries 5 .* 400 % .* --every 250ms/)
  const chart = allCharts(blocks).find(({ title }) => /per replaced peer/.test(title))
  assert.deepEqual([verdict.tone, chart.option.series[0].data.length], ['attention', 2])
})

test('a member list that is right for only a moment does not end the backlog', () => {
  const { samples } = rollout({ busyS: 10, outdatedUntilS: 25 })
  const flickering = samples.map((one) => (one.atS === 20 ? { ...one, outdated: 0 } : one))
  assert.equal(backlogOf(flickering, 10, 3).backlogS, 15)
})
