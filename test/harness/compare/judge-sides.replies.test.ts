/** From the outcomes of made-up runs to the answer of a run and of a comparison. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { unjudgedRequests } from '../../../analysis/compare/judgement/replies.ts'
import { withDecision } from '../../../analysis/compare/report/comparison-verdict.ts'
import { countFailures } from '../../../analysis/judgement/failures/run-failures.ts'
import { heldRows } from '../../../analysis/judgement/findings/held-table.ts'
import { decideRun } from '../../../analysis/run/report/run-verdict.ts'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'
import { judgeComparison } from '../../../harness/compare/judge-sides.ts'
import { measuredSides } from '../../../harness/compare/measured-sides.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { reasonAfter } from '../../support/stopping.ts'
import { times } from '../../support/thresholds.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const BLOCKS = 8
const CRITERIA = { margin: 0.05, normalizeBy: 'none' }
const NONE = countFailures(times(BLOCKS, () => null))
const SET = {
  id: 'xId',
  seed: 1,
  planned: BLOCKS,
  sequential: { looks: [BLOCKS] },
  folder: '/nonexistent/xId',
  base: { name: 'a', checkout: 'a', commit: null },
  candidate: { name: 'b', checkout: 'b', commit: null },
  options: { isSized: true, scenario: 'steady' },
  criteria: CRITERIA,
  failures: { base: NONE, candidate: NONE },
  stopped: 'decided',
}

const PING = { transport: 'udp', requestBytes: 11, replyBytes: 10, count: 100, p50: 1e-3 }
const ACK = { type: { request: 'ping', words: ['ack'] }, name: 'ack', bytes: 10 }
const REFUSAL = { type: { request: 'ping', words: ['later'] }, name: 'later', bytes: 12 }
const HTTP_500 = { ...ACK, status: 'HTTP 500' }
const UNTIMED = { rtt: null, requestKinds: undefined, rttWithheld: 'the pings could not be paired' }
const HEARTBEATS = {
  ...UNTIMED,
  outcomes: undefined,
  rttWithheld: 'requests cannot be told apart from one-way gossip or heartbeats',
}

/** Of 100 requests, `lost` get no reply, `others` get `other`, and the rest `reply`. */
function run({
  time = 1,
  lost = 0,
  reply = ACK,
  other = ACK,
  others = 0,
  counts = {},
  ...more
} = {}) {
  const replies = [
    { ...reply, count: 100 - lost - others },
    { ...other, count: others },
  ].filter(({ count }) => count > 0)
  return {
    ...SAMPLE,
    warnings: [],
    probes: { ...SAMPLE.probes, sent: null, timedOut: null },
    rtt: { ...SAMPLE.rtt, count: 800, tail: undefined, p50: 1e-3 * time, p99: 1e-2 },
    traffic: { packetsPerMemberPerSecond: 10, bytesPerMemberPerSecond: 100 },
    requestKinds: [{ ...PING, replyBytes: reply.bytes, p50: 1e-3 * time }],
    outcomes: { replies, unanswered: lost, unread: 0, ...counts },
    ...more,
  }
}

async function comparisonOf(candidate: object, base = {}) {
  const blocks = times(BLOCKS, (at) => ({
    block: at + 1,
    first: at % 2 ? 'base' : 'candidate',
    problems: [],
    base: run(base),
    candidate: run({ ...base, ...candidate }),
  }))
  const options = { ...CRITERIA, seed: 1, resultsDir: 'results' }
  return withDecision(await judgeComparison(measuredSides({ ...SET, blocks }), options))
}

const QUIC = {
  outcomes: undefined,
  warnings: [{ code: 'probe-unproven', message: 'only QUIC answers', advice: null }],
}
const ENCRYPTED = { counts: { isEncrypted: true } }
const ONE_WAY = { isOneWay: true, replies: [], rtt: undefined }
const STAR = { links: linksOf('ab', 'ac', 'ad', 'ba', 'ca', 'da') }
const STATE = numbered(4)

function numbered(type: number) {
  return {
    type: { request: '1', words: [], byte: `0>${type}` },
    name: `0x0${type}`,
    bytes: 900,
    count: 24,
  }
}

function linksOf(...ends: string[]) {
  return ends.map(([from, to]) => ({ from, to, count: 120 / ends.length }))
}

/** Four members' probes and syncs, with these changes to each. */
function table(probes = {}, syncs: object | null = {}) {
  const links = linksOf('ab', 'bc', 'cd', 'da', 'ac', 'bd')
  const usual = { transport: 'udp', unanswered: 0, unread: 0, rtt: { p50: 1e-3 }, links }
  const ping = {
    name: 'UDP 0x01',
    isTimed: true,
    isEchoed: true,
    requestBytes: 11,
    count: 120,
    perSecond: 60,
  }
  const sync = { name: 'UDP 0x03', requestBytes: 900, count: 24, perSecond: 12, replies: [STATE] }
  const exchanges = [{ ...usual, ...ping, replies: [{ ...ACK, count: 120 }], ...probes }]
  if (syncs) exchanges.push({ ...usual, ...sync, ...syncs })
  return { exchanges, config: { ...SAMPLE.config, nodes: 4 } }
}

// biome-ignore format: one case per line
const COMPARISONS = [
  ['a faster ack', { time: 0.5 }, {}, 'improvement', /faster/],
  ['a longer ack', { reply: { ...ACK, type: { request: 'ping', words: ['ack', 'load'] }, bytes: 40 } }, {}, 'no-regression', /RTT/],
  ['a new wire format', { reply: { type: { request: 'p', words: ['a'] }, bytes: 8 } }, {}, 'no-regression', /RTT/],
  ['a loss that the base has too', {}, { lost: 5 }, 'no-regression', /RTT/],
  ['a loss of 10 %', { lost: 10, time: 0.5 }, {}, 'regression', /answers 90.* the base 100/],
  ['an error status', { reply: HTTP_500, time: 0.1 }, {}, 'regression', /HTTP 500/],
  ['an error status for some', { other: HTTP_500, others: 10 }, {}, 'regression', /HTTP 500/],
  ['no reply to named pings', { lost: 100, ...UNTIMED }, {}, 'regression', /answers 0/],
  ['no reply to unnamed pings', HEARTBEATS, {}, 'regression', /answers 0/],
  ['another type of reply', { reply: REFUSAL, time: 0.1 }, {}, 'not-measured', /“ack”.*“later”/],
  ['another type for some', { other: REFUSAL, others: 10 }, {}, 'not-measured', /“ack”.*“later”/],
  ['a reply that calls itself an error', { reply: { ...REFUSAL, name: '200 error' } }, {}, 'regression', /200 error/],
  ['errors on both sides', {}, { reply: HTTP_500 }, 'no-regression', /RTT/],
  ['requests without an RTT on both sides', {}, { lost: 100, ...UNTIMED }, 'not-measured', /./],
  ['a quick encrypted reply of another size', { reply: { ...ACK, bytes: 30 }, time: 0.1 }, ENCRYPTED, 'not-measured', /30 B instead of 10 B/],
  ['a longer encrypted reply', { reply: { ...ACK, bytes: 30 } }, ENCRYPTED, 'no-regression', /RTT/],
  ['another timed request', table({ isTimed: undefined }, { isTimed: true }), table(), 'not-measured', /0x01 and UDP 0x03/],
  ['untimed errors', table({}, { replies: [{ ...HTTP_500, count: 24 }] }), table(), 'regression', /0 % of the requests of UDP 0x03.*HTTP 500/],
  ['untimed losses', table({}, { replies: [{ ...STATE, count: 18 }], unanswered: 6 }), table(), 'regression', /75.* of UDP 0x03/],
  ['an untimed kind without replies', table({}, ONE_WAY), table(), 'regression', /0 % of the requests of UDP 0x03/],
  ['a rare untimed kind without replies', table({}, { ...ONE_WAY, count: 4, perSecond: 2 }), table(), 'regression', /0 % of the requests of UDP 0x03/],
  ['another untimed type of reply', table({}, { replies: [numbered(9)] }), table(), 'not-measured', /0x04.*0x09/],
  ['a lost echo', table({ isEchoed: false }), table(), 'not-measured', /echo/],
  ['a tenth of the probes', table({ count: 12, perSecond: 6 }), table(), 'not-measured', /6.00 probes a second/],
  ['a fifth fewer probes', table({ count: 96, perSecond: 48 }), table(), 'no-regression', /RTT/],
  ['members that nobody probes', table({ links: linksOf('ab', 'ba', 'ca', 'cb', 'da', 'db') }), table(), 'not-measured', /no longer probed/],
  ['a member that has fallen quiet', table({ links: linksOf('ab', 'ba', 'bc', 'cd', 'ca') }), table(), 'not-measured', /no longer probe$|no longer probe\b/],
  ['a new star', table(STAR, STAR), table(), 'not-measured', /star/],
  ['heartbeats', {}, HEARTBEATS, 'inconclusive', /in place of the RTT/],
  ['a faster transport', { time: 0.5 }, QUIC, 'inconclusive', /in place of the RTT/],
]

for (const [name, candidate, base, expected, says] of COMPARISONS)
  test(`the answer to ${name} is ${expected}`, async () => {
    const { answer, sentence } = (await comparisonOf(candidate, base)).decision
    assert.equal(answer, expected, sentence)
    assert.match(sentence, says)
  })

const RARE = table({}, { ...ONE_WAY, count: 4, perSecond: 2 })
const QUIET = {
  warnings: [{ code: 'members-not-probing', message: 'a never probed', advice: 'x' }],
}
// biome-ignore format: one case per line
const NOTES = [
  ['the same table', table(), table(), /^$/],
  ['a new kind', table(), table({}, null), /also sends UDP 0x03/],
  ['a kind that is gone', table({}, null), table(), /no longer sends UDP 0x03/],
  ['a renamed kind', table({}, { name: 'UDP 0x07' }), table(), /UDP 0x07 in place of UDP 0x03/],
  ['a kind that is too rare to pair', { ...RARE, exchanges: [...RARE.exchanges, { ...RARE.exchanges[1], name: 'UDP 0x04', requestBytes: 9 }] }, table(), /0x03 2.00 times a second, .* 12.0 times/],
  ['errors on both sides', {}, table({}, { replies: [{ ...HTTP_500, count: 24 }] }), /both sides, UDP 0x03 gets errors .HTTP 500/],
  ['a star on both sides', {}, table(STAR, STAR), /both sides, 3 of 4 members talk only to/],
  ['a probe of our choice', {}, { warnings: [{ code: 'timed-request', message: 'xChoice', advice: null }] }, /xChoice/],
  ['a quiet member on both sides', {}, QUIET, /a never probed/],
]

for (const [name, candidate, base, says] of NOTES)
  test(`${name} passes, with at most a note`, async () => {
    const { decision, warnings } = await comparisonOf(candidate, base)
    const notes = warnings.filter(({ code }) =>
      ['shared-habit', 'exchanges-changed', 'probe-chosen'].includes(code),
    )
    assert.equal(decision.answer, 'no-regression', decision.sentence)
    assert.match(notes.map(({ message }) => message).join(), says)
  })

test('a rare kind that a few runs fail to pair has lost no replies', () => {
  const sideOf = (unpaired) => times(BLOCKS, (at) => run(at < unpaired ? RARE : table()))
  const rows = heldRows({ base: sideOf(0), candidate: sideOf(3) })
  assert.deepEqual(new Set(rows.map(({ verdict }) => verdict)), new Set(['equivalent']))
})

test('another type of reply is a finding, which a bisection also reports', () => {
  const runs = {
    base: times(BLOCKS, () => run()),
    candidate: times(BLOCKS, () => run({ reply: REFUSAL })),
  }
  assert.equal(unjudgedRequests(runs)[0].code, 'requests-unjudged')
})

test('a new wire format is the same request, also in runs of several lengths', () => {
  const side = (name: string, requestBytes: number) =>
    [2, 2, 2, 6, 6].map((seconds) => run(table({ name, requestBytes, count: 60 * seconds })))
  assert.deepEqual(
    unjudgedRequests({ base: side('UDP ping', 80), candidate: side('UDP 0x01', 8) }),
    [],
  )
})

test('equal sides that lose requests in bursts are hardly ever called worse', () => {
  const random = seededRandom(1)
  const side = () =>
    times(BLOCKS, () => run({ lost: random() < 0.2 ? Math.ceil(30 * random()) : 0 }))
  const states = times(200, () => heldRows({ base: side(), candidate: side() })[0].verdict)
  assert.ok(states.filter((state) => state === 'regression').length <= 1)
})

test('a run gets no ✓ for lost, refused or untimed requests, unlike for heartbeats', () => {
  const markOf = (outcome: object) => decideRun(run(outcome)).mark
  const broken = [
    { lost: 3 },
    { reply: HTTP_500 },
    { lost: 100, ...UNTIMED },
    { counts: { unread: 60 } },
  ]
  assert.deepEqual(broken.map(markOf), Array(4).fill('attention'))
  assert.deepEqual([{}, HEARTBEATS, { counts: { unread: 3 } }].map(markOf), Array(3).fill('good'))
})

test('a run says that every probe was answered only if none is unaccounted for', () => {
  const probes = { ...SAMPLE.probes, sent: 100, timedOut: 0 }
  const unread = { counts: { unread: 1 } }
  const claims = [{ probes }, {}, { probes, ...unread }, unread, { outcomes: undefined }].map(
    (one) => /answered/.test(decideRun(run(one)).sentence),
  )
  assert.deepEqual(claims, [true, true, false, false, false])
})

test('lost replies and replies of another type end the timing, although the RTT is open', async () => {
  const reasonWith = (candidate) => {
    const blocks = times(BLOCKS, (block) => ({
      block,
      first: 'base',
      problems: [],
      base: run(),
      candidate: run({ ...candidate, time: block % 2 ? 2 : 0.5 }),
    }))
    const set = { ...SET, planned: 40, sequential: { looks: [BLOCKS, 40], alpha: 0.02 } }
    return reasonAfter(set, { blocks, failures: SET.failures, elapsedMs: 0, blockMs: 1 })
  }
  assert.deepEqual(await Promise.all([{}, { lost: 10 }, { reply: REFUSAL }].map(reasonWith)), [
    undefined,
    'decided',
    'decided',
  ])
})

test('gossip that passes for replies in some runs holds the candidate to nothing', () => {
  const sideWith = (timedRuns: number, probes: object, syncs = {}) =>
    times(BLOCKS, (at) =>
      run({ ...HEARTBEATS, ...(at < timedRuns ? table(probes, syncs) : { exchanges: [] }) }),
    )
  const isHeld = (base: object[], candidate: object[]) =>
    unjudgedRequests({ base, candidate }).length > 0
  const rare = sideWith(4, { count: 12, perSecond: 6 })
  assert.ok(isHeld(sideWith(5, {}), rare))
  assert.ok(!isHeld(sideWith(4, {}), rare))
  assert.ok(!isHeld(sideWith(5, { answeredShare: 0.08 }), rare))
  assert.ok(!isHeld(sideWith(4, {}), sideWith(4, { isTimed: undefined }, { isTimed: true })))
})
