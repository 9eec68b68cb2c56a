import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FAILURE_KINDS } from '../../../../analysis/records/failures.ts'
import { COMMANDS } from '../../../../analysis/records/findings/declaration.ts'
import {
  declarationOf,
  displayOf,
  effectOf,
  FINDING_KINDS,
  kindOf,
} from '../../../../analysis/records/findings/finding.ts'
import { RUN_KINDS } from '../../../../analysis/records/findings/run-kinds.ts'

const KINDS = Object.keys(RUN_KINDS)
const faultOf = (kind) => declarationOf(kind).fault
const isAbove = (cause, symptom) => FINDING_KINDS.indexOf(cause) < FINDING_KINDS.indexOf(symptom)
const wordsOf = (...texts) => texts.join(' ').split(' ').sort()
const kindsWhere = (applies) => KINDS.filter(applies).sort()

const CRASHES = 'exit thread-crash'
const AMONG_PEERS = 'probes-unanswered wrong-member-list'
/** Only a case or a cost run can show these. */
const OF_CALLERS = 'flood growth missed-expectation work-undone'
const BROKEN = `${CRASHES} ${AMONG_PEERS} not-formed peers-unknown hung ${OF_CALLERS}`
const REPORTED = 'exit-on-stop thread-crash-on-stop hung-on-stop race violation'
const BREAKDOWNS = 'instrument-failed short-of-memory peers-behind'
/** These have the default effect. */
const DOUBTS =
  'members-isolated not-probing not-probed rtt-implausible strangers counts-do-not-balance agents-silent sends-refused malformed-datagrams host-out-of-reach part-missing'
const BETWEEN_COMMITS = {
  void: [BREAKDOWNS],
  fail: [BROKEN, 'not-converged'],
  discard: ['short-of-cpu unfinished interrupted'],
  count: [
    REPORTED,
    'fell-apart crashes-missed not-recovered overwhelmed',
    'saturated updates-damaged updates-unknown updates-repeated backlog',
  ],
}

/** The same rules by command, as a user meets them. All other kinds have no effect. */
const EXPECTED = {
  run: {
    fail: [
      BROKEN,
      REPORTED,
      'short-of-memory unfinished interrupted excused-exit probes-skipped thresholds-missed',
      'crashes-missed false-deaths not-recovered saturated updates-damaged updates-lost',
    ],
    deny: [
      'instrument-failed short-of-cpu peers-behind not-converged misconfigured no-packets',
      'updates-missed updates-unknown updates-repeated updates-unjudged updates-unchecked backlog',
      'gossip-saturated gossip-backlog overwhelmed cost-unfinished late-acks',
      'memory-growth recovery-unseen probes-timed-out error-replies requests-untimed',
      'members-unreached states-missing unreadable-events packets-unobserved',
      'false-suspicions deaths-unjudged acks-discarded',
      'probe-unproven probe-unknown few-requests',
      'members-dropped network-behind pattern-unmatched decoder-unmatched many-cycles-skipped',
      DOUBTS,
    ],
  },
  compare: {
    ...BETWEEN_COMMITS,
    weigh: ['logged-error false-deaths false-suspicions'],
    deny: [
      'updates-unjudged no-packets gossip-backlog cost-unfinished late-acks network-behind',
      DOUBTS,
      'members-unreached packets-unobserved rtt-unmeasured suspicions-unreported',
      'acks-discarded probe-unproven probe-unknown',
    ],
  },
  bisect: { ...BETWEEN_COMMITS, weigh: ['logged-error'], deny: ['cost-unfinished', DOUBTS] },
  check: {
    deny: [DOUBTS],
    void: [BREAKDOWNS, 'short-of-cpu interrupted'],
    fail: [CRASHES, AMONG_PEERS, REPORTED, OF_CALLERS],
    weigh: ['cpu-overload logged-error incomplete'],
  },
  sweep: {
    deny: [DOUBTS],
    void: [BREAKDOWNS, 'short-of-cpu not-converged'],
    fail: [BROKEN],
    discard: ['unfinished interrupted'],
    count: [REPORTED, 'overwhelmed'],
  },
  field: {
    deny: [DOUBTS],
    void: [BREAKDOWNS],
    fail: [BROKEN],
    discard: ['short-of-cpu not-converged unfinished interrupted'],
    count: ['race violation'],
  },
}

for (const command of COMMANDS) {
  test(`what ${command} does with each kind`, () => {
    const treated = kindsWhere((kind) => effectOf(kind, command) !== 'none')
    const expected = Object.entries(EXPECTED[command]).flatMap(([effect, texts]) =>
      wordsOf(...texts).map((kind) => [kind, effect]),
    )
    assert.deepEqual(
      Object.fromEntries(treated.map((kind) => [kind, effectOf(kind, command)])),
      Object.fromEntries(expected),
    )
  })
}

test('every code belongs to one kind', () => {
  const codes = FINDING_KINDS.flatMap((kind) => [kind, ...(declarationOf(kind).storedAs ?? [])])
  assert.deepEqual(codes, [...new Set(codes)])
  assert.deepEqual(
    ['members-stalled', 'hung', 'different-nodes', 'java-unnamed', 'indifferent-x'].map(kindOf),
    ['hung', 'hung', 'different-conditions', 'symbols-missing', 'undeclared'],
  )
})

test('a code without a declaration denies the ✓ in every command', () => {
  assert.deepEqual(
    [...new Set(COMMANDS.map((command) => effectOf('of-a-later-release', command)))],
    ['deny'],
  )
})

test("only the subject's findings count against it, and only the machine's are notes", () => {
  const counted = kindsWhere((kind) =>
    COMMANDS.some(
      (one) => one !== 'run' && ['fail', 'count', 'weigh'].includes(effectOf(kind, one)),
    ),
  )
  const notes = FINDING_KINDS.filter((code) => displayOf({ code }) === 'machine')
  assert.deepEqual(
    [counted, notes].map((kinds) => [...new Set(kinds.map(faultOf))]),
    [['subject'], ['machine']],
  )
})

test('the failures that each voiding finding cannot excuse', () => {
  const unexcused = (cause) =>
    FAILURE_KINDS.filter((kind) => kind !== cause && !isAbove(cause, kind)).sort()
  const own = `${CRASHES} flood growth cpu-overload logged-error`
  assert.deepEqual(
    [
      'instrument-failed',
      'short-of-memory',
      'short-of-cpu',
      'peers-behind',
      'not-converged',
      'interrupted',
    ].map(unexcused),
    [
      [],
      [],
      wordsOf(own),
      wordsOf(own),
      wordsOf(own, 'not-formed'),
      wordsOf(own, 'not-formed not-converged peers-unknown'),
    ],
  )
})
