import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { runVerdict, subjectOf } from '../../../../analysis/run/report/run-verdict.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { FLAWLESS, FLAWS, THREAD_CRASH } from '../../../support/flawed-runs.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { untold } from '../../../support/untold-record.ts'

const steady = sampleRun({ agents: 4, durationS: 30 }).record
const crashed = sampleRun({ agents: 8, durationS: 60, crashes: 4 }).record

describe('the verdict', () => {
  test('of a quiet run is good', () => {
    assert.deepEqual(runVerdict(steady), {
      tone: 'good',
      text: 'RTT p50 124 µs; no false positives; every probe answered.',
    })
    assert.equal(subjectOf(steady), '4 swimbench agents, steady, 30 s, preset default')
  })

  test('says that requests without a timer were answered, if their outcomes show it', () => {
    const probes = { ...steady.probes, sent: null, timedOut: null }
    const replies = [{ type: { request: '', words: [] }, bytes: 8, count: 120 }]
    const textWith = (unread: number): string =>
      runVerdict({ ...steady, probes, outcomes: { replies, unanswered: 0, unread } }).text
    assert.match(textWith(0), /every probe answered/)
    assert.doesNotMatch(textWith(1), /answered/)
  })

  test('has no tick when UDP was blocked, although TCP answered every probe', () => {
    const blocked = { ...faultOf('cut', '127.0.0.1:9001', 1), protocol: 'udp' }
    assert.equal(runVerdict({ ...steady, faults: [blocked] }).tone, 'attention')
  })

  test('makes no claim about states that were not reported', () => {
    assert.equal(
      runVerdict(untold(steady)).text,
      'No healthy member reported dead (suspicions unknown).',
    )
    const silent = { ...untold(steady), falsePositives: { suspicions: null, deaths: null } }
    assert.equal(runVerdict(silent).tone, 'attention')
    assert.equal(subjectOf(silent), '4 members of serf, steady, 30 s')
  })

  test('does not say that nobody was reported dead if a death could not be judged', () => {
    const warnings = [{ code: 'deaths-unjudged', message: '', advice: null }]
    const { tone, text } = runVerdict({ ...untold(steady), warnings })
    assert.equal(tone, 'attention')
    assert.doesNotMatch(text, /no healthy member/i)
  })

  test('expects no failure reports after a join', () => {
    const joined = { ...untold(steady), faults: [faultOf('join', '127.0.0.1:9001', 1)] }
    assert.equal(runVerdict(joined).tone, 'good')
  })

  test('of undetected pauses is good only if the implementation is known to report failures', () => {
    const unnoticed = { firstSuspectS: null, firstDeadS: null, allDeadS: null, detectedBy: 0 }
    const paused = {
      ...crashed,
      detection: [],
      interruptions: crashed.detection.map((one) => ({
        ...one,
        ...unnoticed,
        kind: 'pause' as const,
      })),
    }
    assert.deepEqual(
      [runVerdict(paused).tone, runVerdict(untold(paused)).tone],
      ['good', 'attention'],
    )
  })

  test('is not good if the members never converged or their output was unreadable', () => {
    const warnings = [{ code: 'unreadable-events', message: '', advice: null }]
    assert.deepEqual(runVerdict({ ...steady, convergenceS: null, warnings }), {
      tone: 'attention',
      text: 'Not every member saw every other one alive; some member output could not be parsed; RTT p50 124 µs; no false positives; every probe answered.',
    })
  })

  test('is good if every survivor detected the crashes, although probes to the crashed members timed out', () => {
    assert.ok(crashed.probes.timedOut > 0)
    assert.deepEqual(runVerdict(crashed), {
      tone: 'good',
      text: 'All 4 crashes detected by every survivor; no false positives.',
    })
  })

  test('does not say that every probe was answered while a member was down', () => {
    const probes = { ...crashed.probes, timedOut: 0 }
    assert.equal(runVerdict({ ...crashed, probes }).text, runVerdict(crashed).text)
  })

  test('has no tick when a restarted member stays dead for a survivor', () => {
    const detection = crashed.detection.with(-1, { ...crashed.detection.at(-1), rejoinedAtS: null })
    const warnings = [{ code: 'not-agreed', message: '', advice: null }]
    assert.equal(runVerdict({ ...crashed, detection }).tone, 'attention')
    assert.deepEqual(runVerdict({ ...crashed, detection, warnings }), {
      tone: 'bad',
      text: '1 restarted member did not rejoin for every survivor.',
    })
  })

  test('has no tick when the cluster does not reconverge after a fault', () => {
    const toneAfter = (agreedAtS) => {
      const faults = [{ ...faultOf('cut', '127.0.0.1:9001', 1), endedAtS: 5, agreedAtS }]
      return runVerdict({ ...steady, faults }).tone
    }
    assert.deepEqual([toneAfter(6), toneAfter(null)], ['good', 'attention'])
  })

  test('has no tick when a running member is missing from a list at the end', () => {
    const sizes = [{ atS: 20, least: 3, median: 4, most: 4 }]
    const left = [{ ...faultOf('leave', '127.0.0.1:9001', 19), endedAtS: null }]
    assert.equal(runVerdict({ ...steady, sizes }).tone, 'attention')
    assert.equal(runVerdict({ ...steady, sizes, faults: left }).tone, 'good')
    const healed = [{ ...faultOf('cut', '127.0.0.1:9001', 19), endedAtS: 29, agreedAtS: 30 }]
    assert.equal(runVerdict({ ...steady, sizes, faults: healed }).tone, 'good')
  })

  test('asks for attention when healthy members were suspected or silent', () => {
    const falsePositives = { suspicions: 2, deaths: 0 }
    const probes = { ...steady.probes, timedOut: 1 }
    const { tone, text } = runVerdict({ ...steady, falsePositives, probes })
    assert.equal(tone, 'attention')
    assert.equal(text, 'Healthy members suspected 2 times; 1 probe timed out; RTT p50 124 µs.')
  })

  test('is bad when the run was cut short, agents died, crashes were missed or healthy members declared dead', () => {
    const [first, ...rest] = crashed.detection
    assert.ok(first !== undefined)
    const { tone, text } = runVerdict({
      ...crashed,
      outcome: 'interrupted',
      detection: [{ ...first, allDeadS: null }, ...rest],
      falsePositives: { suspicions: 1, deaths: 1 },
      perAgent: crashed.perAgent.map((one, index) =>
        index === 0 ? { ...one, outcome: 'died' } : one,
      ),
    })
    assert.equal(tone, 'bad')
    assert.equal(
      text,
      '1 of 8 members exited (code 0); the run was interrupted; 1 crash not detected by every survivor; ' +
        'healthy members declared dead 1 time; healthy members suspected 1 time.',
    )
  })

  test('is bad where most probes could not be sent, however well the others went', () => {
    const probes = { ...steady.probes, skipped: (steady.probes.sent ?? 0) + 1 }
    const { tone, text } = runVerdict({ ...steady, probes })
    assert.equal(tone, 'bad')
    assert.match(text, /^Most probes could not be sent in time;/)
  })
})

test('a run mentions many error lines, which never make a mark', () => {
  const verdictWith = (count: number, level = 'error') => {
    const errors = [{ ...FLAWS['many-errors'].errors[0], count, level }]
    const { tone, text } = runVerdict({ ...FLAWLESS, errors } as never)
    return [tone, text.includes('cannot decode')]
  }
  assert.deepEqual(
    [verdictWith(99), verdictWith(100), verdictWith(23_000), verdictWith(23_000, 'unknown')],
    [
      ['good', false],
      ['good', true],
      ['good', true],
      ['good', false],
    ],
  )
})

test('a crashed thread fails the run, and its report is quoted', () => {
  const { tone, quote } = runVerdict({ ...FLAWLESS, ...FLAWS['thread-crash'] } as never)
  assert.deepEqual([tone, quote], ['bad', THREAD_CRASH.lines])
})
