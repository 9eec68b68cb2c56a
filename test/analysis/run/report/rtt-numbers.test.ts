import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { formatDuration } from '../../../../analysis/formatting/format.ts'
import { networkNumbers, rttNumbers } from '../../../../analysis/run/report/rtt-numbers.ts'
import { runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shownRun } from '../../../support/shown-run.ts'

describe('the RTT summary', () => {
  test('has n, min, mean, p50, p95, p99, max and jitter', () => {
    const { record } = sampleRun({ agents: 4, durationS: 120 })
    const { count, min, mean, p50, p95, p99, max, jitter } = record.rtt
    assert.ok(p99 > 0)
    assert.deepEqual(
      rttNumbers(record).map(({ value }) => value),
      [String(count), ...[min, mean, p50, p95, p99, max, jitter].map(formatDuration), 'prober'],
    )
  })

  test('counts requests instead of probes if they do not call themselves probes', () => {
    const { record } = sampleRun({ agents: 4, durationS: 30 })
    const measuredUnder = { ...record.measuredUnder, rttSource: 'inferred' }
    const stated = [undefined, ['probe'], ['probe', 'reply']].map((rttAssumptions) => {
      const inferred = { ...record, measuredUnder, rttAssumptions }
      const numbers = rttNumbers(inferred)
      const summary = numbers.flatMap(({ inSummary = [] }) => inSummary)
      const text = [runVerdict(inferred).text, numbers[0].note, ...summary].join()
      return text.match(/every probe|probes acknowledged|assumed|may be longer/g)
    })
    assert.deepEqual(stated, [['every probe', 'probes acknowledged'], null, null])
  })

  test('shows the observed value of a percentile without an interval, marked as rough', () => {
    const rtt = { ...shownRun().rtt, rough: { p99: 0.001 } }
    const { value, note } = rttNumbers(shownRun({ rtt }))[5]
    assert.equal(value, '~1.00 ms')
    assert.match(note, /^rough/)
  })

  test("finds that value among an older record's slowest cycles", () => {
    const { record } = sampleRun({ agents: 4, durationS: 30 })
    assert.deepEqual([record.rtt.p99, record.rtt.rough], [null, undefined])
    assert.equal(rttNumbers(record)[5].value, `~${formatDuration(record.slowest[1].answerS)}`)
  })

  test('has the RTT of the packets beside a logged one', () => {
    const rtt = { ...shownRun().rtt, p50: 200e-6 }
    const packetRtt = { ...rtt, p50: 80e-6, count: 40, source: 'inferred' }
    const measuredUnder = { ...shownRun().measuredUnder, rttSource: 'log' }
    const { label, value, note } = rttNumbers(shownRun({ rtt, packetRtt, measuredUnder }))[8]
    assert.deepEqual([label, value], ['Packet RTT p50', '80.0 µs'])
    assert.match(note, /40 probes.* 200 µs/)
  })

  test('names the source, the interval and the time in the virtual switch, or why there is no RTT', () => {
    const measuredUnder = { ...shownRun().measuredUnder, rttSource: 'inferred' }
    const network = { held: { p50S: 157e-6 } }
    const rtt = { ...shownRun().rtt, p50: 774e-6 }
    const values = (record) =>
      [...rttNumbers(record), ...networkNumbers(record)].map(({ value }) => value).slice(-3)
    assert.deepEqual(values(shownRun({ measuredUnder, network, rtt })), [
      'inferred',
      'network',
      '314 µs',
    ])
    const logged = { ...measuredUnder, rttSource: 'log', forwarding: 'kernel' }
    assert.deepEqual(values(shownRun({ measuredUnder: logged, rtt })), ['log', 'prober', 'kernel'])
    assert.equal(
      rttNumbers(shownRun({ rtt: null, rttWithheld: 'no replies' }))[0].note,
      'no replies',
    )
  })

  test('never says that the network adds more than the whole RTT', () => {
    const rtt = { ...shownRun().rtt, p50: 92e-6 }
    const network = { held: { p50S: 56e-6 } }
    assert.equal(networkNumbers(shownRun({ rtt, network }))[0].value, 'most')
    const warnings = [{ code: 'forwarding-changed' }]
    assert.equal(networkNumbers(shownRun({ rtt, network, warnings }))[0].value, '112 µs')
  })

  test('suggests flags that turn 120 samples in 30 s into the 368 that p99 needs', () => {
    const flagsFor = (name) => {
      const implementation = { ...shownRun().implementation, name, settings: { probeIntervalS: 1 } }
      return rttNumbers(shownRun({ implementation }))[5].note.match(/--\S+ \S+/g)
    }
    assert.deepEqual(flagsFor('swimbench'), ['--duration 1m42s', '--probe-interval 250ms'])
    assert.deepEqual(flagsFor('serf'), ['--duration 1m42s'])
  })
})

test('the summary names the remedy only for an RTT that is withheld', () => {
  const namesRemedy = (changes) =>
    rttNumbers(shownRun(changes)).some(({ inSummary = [] }) =>
      inSummary.join().includes('patterns.rtt'),
    )
  const otherRequests = [{ requestBytes: 90, count: 60, p50: 0.02 }]
  assert.deepEqual(
    [
      { rtt: null, rttWithheld: 'no replies' },
      { otherRequests },
      { leftoverRequests: { count: 1, max: 1 } },
      {},
    ].map(namesRemedy),
    [true, false, false, false],
  )
})

test('the timed kind of request is named, and one line says what the RTT omits', () => {
  const kind = {
    transport: 'udp',
    requestBytes: 32,
    count: 82,
    p50: 0.00029,
    tail: { p95: 0.0004 },
  }
  const record = shownRun({
    requestKinds: [kind, { ...kind, requestBytes: 90 }],
    measuredUnder: { ...shownRun().measuredUnder, rttSource: 'inferred' },
  })
  const numbers = rttNumbers({ ...record, implementation: { name: 'mine', settings: {} } })
  assert.deepEqual(
    numbers
      .filter(({ note }) => /\d B/.test(note))
      .map(({ value, note }) => `${value} ${note}`.match(/(?<!\w)[\d.]+/g).map(Number)),
    [[record.rtt.count, 32]],
  )
  const lines = numbers.flatMap(({ inSummary = [] }) => inSummary)
  assert.match(lines.join('\n'), /^.*without .* wake-up.*$/)
})
