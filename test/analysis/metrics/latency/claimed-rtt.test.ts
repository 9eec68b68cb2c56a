import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { spoiledIn } from '../../../../analysis/judgement/findings/assess-run.ts'
import { implausibleRtt } from '../../../../analysis/metrics/latency/claimed-rtt.ts'
import { summarizeLatency } from '../../../../analysis/metrics/latency/summarize-latency.ts'
import { checkThresholds, parseThreshold } from '../../../../analysis/metrics/thresholds.ts'
import { runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const of = (samplesUs) => summarizeLatency([Float64Array.from(samplesUs, (us) => us / 1e6)])
/** From half the median to one and a half times it. */
const around = (us, length = 200) => of(Array.from({ length }, (_, at) => us * (0.5 + at / length)))
const isFound = (run) => implausibleRtt(run) !== undefined

test('a median below half that of the same packets is found', () => {
  const packetRtt = around(90)
  assert.deepEqual(
    [9, 35, 60, 90, 9000].map((us) => isFound({ rtt: around(us), packetRtt })),
    [true, true, false, false, false],
  )
})

test('packets of a part of the run, and single members, are judged by the fastest packet', () => {
  const [rtt, packetRtt] = [around(35, 2000), around(90)]
  assert.equal(isFound({ rtt, packetRtt }), false)
  assert.equal(isFound({ rtt: around(15, 2000), packetRtt }), true)
  assert.equal(isFound({ rtt: around(15, 2000), packetRtt: around(90, 20) }), false)
  const perAgent = [
    { agent: 'a', rtt },
    { agent: 'b', rtt: around(15) },
    { agent: 'c', rtt: null },
  ]
  assert.match(implausibleRtt({ rtt, packetRtt, perAgent }), /^b /)
})

test('without packets, the baseline and the time of four system calls are the limits', () => {
  const baseline = (us) => ({ before: around(us), after: null })
  assert.equal(isFound({ rtt: around(3), bareRtt: baseline(100) }), true)
  assert.equal(isFound({ rtt: around(3), bareRtt: baseline(20) }), false)
  assert.equal(isFound({ rtt: around(8), bareRtt: baseline(8000) }), false)
  for (const wrongUs of [0.04, 0, -30])
    assert.equal(isFound({ rtt: of([90, 90, 90, wrongUs]) }), true)
})

test('an RTT that swimbench timed or simulated is no claim, and packets across hosts are no evidence', () => {
  const rtt = around(0.04)
  assert.equal(isFound({ rtt, world: 'simulated' }), false)
  assert.equal(isFound({ rtt, measuredUnder: { rttSource: 'decoder' } }), false)
  assert.equal(isFound({ rtt, measuredUnder: { rttSource: 'log' } }), true)
  assert.equal(isFound({ rtt: around(20), packetRtt: around(900), hosts: [{}] }), false)
})

test('honest members on a busy machine are never found, although the packets miss some cycles', () => {
  const random = seededRandom(1, 0)
  for (let run = 0; run < 1000; run++) {
    const [length, busyShare] = [Math.ceil(200 * random() ** 2), random()]
    const packetsUs = Array.from(
      { length },
      () => 20 + 60 * random() + (random() < busyShare ? 8000 * random() : 0),
    )
    const rtt = of(packetsUs.map((us) => us + 2))
    assert.equal(
      implausibleRtt({ rtt, packetRtt: of(packetsUs.filter(() => random() < 0.85)) }),
      undefined,
    )
  }
})

test('a broken clock denies the tick, meets no threshold, and is not compared', () => {
  const { record } = sampleRun({ agents: 2, durationS: 20 })
  const judged = (run) => [
    runVerdict(run).tone,
    checkThresholds(run, [parseThreshold('rtt.p50<1s').threshold])[0].isMet,
    spoiledIn(run)('rtt.p50'),
  ]
  assert.deepEqual(judged(record), ['good', true, false])
  assert.deepEqual(judged({ ...record, rtt: around(0.04) }), ['attention', false, true])
})
