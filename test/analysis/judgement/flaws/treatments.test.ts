import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  COMMANDS,
  FLAW_KINDS,
  faultOf,
  isAbove,
  treatmentOf,
} from '../../../../analysis/judgement/flaws/treatments.ts'
import { FAILURE_KINDS } from '../../../../analysis/records/failures.ts'

const KINDS = [...new Set([...FLAW_KINDS, ...FAILURE_KINDS])]
const wordsOf = (...texts) => texts.join(' ').split(' ').sort()
const kindsWhere = (applies) => KINDS.filter(applies).sort()

const CRASHES = 'exit thread-crash'
const AMONG_PEERS = 'probes-unanswered wrong-member-list'
const BROKEN = `${CRASHES} ${AMONG_PEERS} not-formed peers-unknown hung`
const REPORTED = 'exit-on-stop thread-crash-on-stop race violation'
const BREAKDOWNS = 'instrument-failed short-of-memory peers-behind'
const BETWEEN_COMMITS = {
  void: [BREAKDOWNS],
  fail: [BROKEN, 'not-converged work-undone'],
  discard: ['short-of-cpu unfinished interrupted'],
  count: [
    REPORTED,
    'fell-apart crashes-missed not-recovered overwhelmed',
    'saturated updates-damaged updates-unknown updates-repeated backlog',
  ],
}

/** The same rules by command, as a user meets them. All other kinds are kept. */
const EXPECTED = {
  run: {
    fail: [
      BROKEN,
      REPORTED,
      'short-of-memory unfinished interrupted excused-exit probes-skipped thresholds-missed',
      'crashes-missed false-deaths not-recovered saturated updates-damaged updates-lost',
    ],
    note: [
      'instrument-failed short-of-cpu peers-behind not-converged misconfigured no-packets',
      'updates-missed updates-unknown updates-repeated updates-unjudged updates-unchecked backlog',
      'gossip-saturated gossip-backlog overwhelmed cost-unfinished late-acks',
      'memory-growth many-errors recovery-unseen not-probing probes-timed-out',
      'members-unreached states-unreported unreadable-events packets-unobserved',
      'false-suspicions disturbed-suspicions',
    ],
  },
  compare: {
    ...BETWEEN_COMMITS,
    weigh: ['logged-error false-deaths false-suspicions'],
    note: [
      'updates-unjudged updates-unchecked gossip-backlog cost-unfinished late-acks not-probing',
      'members-unreached packets-unobserved rtt-unmeasured suspicions-unreported',
    ],
  },
  bisect: { ...BETWEEN_COMMITS, weigh: ['logged-error'], note: ['cost-unfinished'] },
  check: {
    void: [BREAKDOWNS, 'short-of-cpu interrupted'],
    fail: [CRASHES, AMONG_PEERS, REPORTED, 'flood growth missed-expectation'],
    weigh: ['cpu-overload logged-error incomplete'],
  },
  sweep: {
    void: [BREAKDOWNS, 'short-of-cpu not-converged'],
    fail: [BROKEN],
    discard: ['unfinished interrupted'],
    count: [REPORTED, 'overwhelmed'],
  },
  field: {
    void: [BREAKDOWNS],
    fail: [BROKEN],
    discard: ['short-of-cpu not-converged unfinished interrupted'],
    count: ['race violation'],
  },
}

for (const command of COMMANDS) {
  test(`what ${command} does with each kind`, () => {
    const treated = kindsWhere((kind) => treatmentOf(kind, command) !== 'keep')
    const expected = Object.entries(EXPECTED[command]).flatMap(([treatment, texts]) =>
      wordsOf(...texts).map((kind) => [kind, treatment]),
    )
    assert.deepEqual(
      Object.fromEntries(treated.map((kind) => [kind, treatmentOf(kind, command)])),
      Object.fromEntries(expected),
    )
  })
}

test("the kinds that are not the subject's fault", () => {
  assert.deepEqual(
    ['machine', 'user', 'swimbench'].map((fault) => kindsWhere((kind) => faultOf(kind) === fault)),
    [
      wordsOf('short-of-memory short-of-cpu probes-skipped'),
      wordsOf(
        'interrupted excused-exit misconfigured updates-unjudged',
        'gossip-saturated gossip-backlog cost-unfinished',
      ),
      wordsOf(
        'instrument-failed peers-behind unfinished members-unreached packets-unobserved',
        'rtt-unmeasured suspicions-unreported path-changed adapter-failed cycles-partial pattern-unmatched',
      ),
    ],
  )
})

test('the failures that each voiding flaw cannot excuse', () => {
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
