/** Whole reports in a terminal. Two are checked word for word, and all are checked at every width and in colour. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { stripVTControlCharacters } from 'node:util'
import { bisectionDocument } from '../../../../analysis/bisect/bisection-document.ts'
import { comparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { type Document, withFiles } from '../../../../analysis/documents/document.ts'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import { historyDocument } from '../../../../analysis/history/history-document.ts'
import { overheadDocument } from '../../../../analysis/overhead/overhead-document.ts'
import { captureDocument } from '../../../../analysis/report/capture-document.ts'
import { visualizationDocument } from '../../../../analysis/report/visualization.ts'
import { bareRttDocument } from '../../../../analysis/run/report/bare-rtt-document.ts'
import { diffSummaries } from '../../../../analysis/syscalls/metrics/diff.ts'
import { syscallDiffDocument } from '../../../../analysis/syscalls/report/syscall-diff.ts'
import { syscallDocument } from '../../../../analysis/syscalls/report/syscall-document.ts'
import { type Paint, plain } from '../../../../harness/cli/terminal/paint.ts'
import { renderDocument } from '../../../../harness/cli/terminal/render-document.ts'
import { widthOf } from '../../../../harness/cli/terminal/text.ts'
import { sampleBisection } from '../../../support/sample-bisection.ts'
import { sampleCapture } from '../../../support/sample-capture.ts'
import { sampleView } from '../../../support/sample-comparison.ts'
import { steppedHistory } from '../../../support/sample-history.ts'
import { samplePerfStat } from '../../../support/sample-perf-stat.ts'
import { sampleProfile } from '../../../support/sample-profile.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shownOverhead } from '../../../support/shown-overhead.ts'
import { shownRun } from '../../../support/shown-run.ts'
import { untold } from '../../../support/untold-record.ts'
import { runDocument } from '../../../support/whole-run-document.ts'

const RED: Paint = (_format, text) => `\u001b[31m${text}\u001b[39m`

function diffDocument(): Document {
  const diff = diffSummaries(sampleCapture().report, sampleCapture({ cycles: 80 }).report)
  assert.ok(diff !== undefined)
  return syscallDiffDocument(diff, { a: 'before', b: 'after' }, { a: 'strace', b: 'perf' })
}

const { rtt, relayed, lag } = shownRun()
const { probes } = sampleRun({ agents: 3, durationS: 30 })
const DOCUMENTS: Readonly<Record<string, Document>> = {
  'a run': runDocument(shownRun()),
  'a run of many agents': runDocument(
    sampleRun({ agents: 40, durationS: 60, crashes: 3, falseSuspicions: 9, lossShare: 0.02 })
      .record,
  ),
  'a run of which little is told': runDocument(
    untold(sampleRun({ agents: 4, durationS: 60, crashes: 1 }).record),
  ),
  'a comparison': comparisonDocument(sampleView({ change: 0.2 }), 'Noise floor: ±1 %.'),
  'a history': historyDocument(steppedHistory()),
  'a bisection': bisectionDocument(sampleBisection()),
  'what instruments cost': overheadDocument(shownOverhead(6)),
  'system calls': syscallDocument(sampleCapture()),
  'system calls of another program': syscallDocument(sampleCapture({ isForeign: true })),
  'two captures': diffDocument(),
  'counters of perf': captureDocument(samplePerfStat()),
  'a profile': captureDocument(sampleProfile()),
  'the bare round trip': bareRttDocument({ gapS: 0.1, rtt, lost: 2 }),
  'measurements of others': visualizationDocument([
    { name: 'node.log', probes, durationS: 30, rtt, relayed, lag, charts: [], notes: ['a note'] },
  ]),
}

describe('every report in a terminal', () => {
  for (const [name, document] of Object.entries(DOCUMENTS)) {
    test(`fits narrow ones: ${name}`, () => {
      for (const columns of [50, 60, 80]) {
        const lines = renderDocument(document, { columns, paint: plain }).split('\n')
        const wide = lines.filter((line) => widthOf(line) > columns)
        assert.deepEqual(wide, [], `${columns} columns`)
      }
    })

    test(`is the same text in colour: ${name}`, () => {
      const colourful = renderDocument(document, { columns: 80, paint: RED })
      const colourless = renderDocument(document, { columns: 80, paint: plain })
      assert.notEqual(colourful, colourless)
      assert.equal(stripVTControlCharacters(colourful), colourless)
    })
  }
})

test('the summary of a run fits a small terminal without scrolling', () => {
  const warnings = [
    { code: 'telemetry-dropped', message: 'some spans were lost', advice: 'Wait a moment.' },
  ]
  const report = { label: 'report', path: 'results/latest/report.html' }
  const { record } = sampleRun({ agents: 5, durationS: 60, crashes: 3 })
  const text = renderDocument(shortForm(runDocument({ ...record, warnings }), [report]), {
    columns: 80,
    paint: plain,
  })
  assert.match(
    text,
    /^5 swimbench agents, crash, .*\n✓ All 3 crashes detected .*\n\n {2}First suspicion time /,
  )
  assert.match(
    text,
    /\n {2}! some spans were lost\n {4}→ Wait a moment\.\n\n {2}report {2}results\/latest\/report\.html$/,
  )
  assert.ok(text.split('\n').length <= 13, text)
})

test("a run's report has its results, their reliability and its files", () => {
  const warnings = [
    { code: 'telemetry-dropped', message: 'some spans were lost', advice: 'Wait a moment.' },
  ]
  const path = 'results/20261122-193301-steady-3x-ab12/report.html'
  const document = withFiles(runDocument(shownRun({ warnings })), [{ label: 'report', path }])
  assert.equal(
    renderDocument(document, { columns: 80, paint: plain }),
    `3 swimbench agents, steady, 30 s, preset default
✗ 1 of 3 members exited (code 0); 2 probes timed out.
20261122-193301-steady-3x-ab12 · started 2026-11-22 19:33 UTC · seed 7 ·
converged in 412 ms · spans on · Node 24.21.0 · commit 90873ee0 (dirty)

  A typical round trip        time  share
  in the prober             261 µs  █████████
  peer waking up            174 µs  ██████
  sending the two packets   116 µs  ████
  peer running             28.9 µs  █

  Samples (n)  120      probes acknowledged directly
  RTT min      249 µs
  RTT mean     595 µs
  RTT p50      579 µs   95 % CI 558 µs … 606 µs
  RTT p95      804 µs   95 % CI 752 µs … 1.11 ms
  RTT p99      –        needs 368 samples: --duration 1m42s or, in the same
                        time, --probe-interval 250ms
  RTT max      1.18 ms
  Jitter       140 µs   standard deviation of RTT
  Timed at     prober   from send to receive, including its wake-up. The agent
                        acks a ping before processing it; --context-on-wire
                        times that too.
  Idle CPU     0.26 %   of one core, per member

  ! some spans were lost
    → Wait a moment.

Round-trip time
                         RTT  95 % interval                        sent late
  samples                120                                             120
  min                 249 µs                                          249 µs
  p50                 579 µs  558 µs … 606 µs                         400 µs
  p90                 736 µs  700 µs … 813 µs                         736 µs
  p95                 804 µs  752 µs … 1.11 ms                        804 µs
  p99                      –  needs 368 samples: --duration 1m42s          –
  p99.9             ~1.18 ms  rough; needs 3,688 samples                   –
  max                1.18 ms                                         1.32 ms
  mean                595 µs                                          595 µs
  jitter              140 µs                                          140 µs
  successive diff.    100 µs                                          100 µs
  Baseline RTT p50 (a UDP echo every 50 ms, no protocol): 410 µs before the run,
  431 µs after it. It shows whether the machine changed during the run, and is
  not comparable with the members' RTT.
  Probes intended         121
  Skipped                 1
  Sent                    120
  Acked                   117
  Acked indirectly        1
  Timed out               2
  Acks after the timeout  1

Other metrics
  False suspicions  0
  False deaths      0
  Probes            120       98.3 % answered
  Timed out         2         1 late ack
  Converged in      412 ms    3 agents
  Messages          19.9 /s   179 B/s of payload per member
  Memory            64.0 MiB  resident, per agent

RTT breakdown
                       p50      p90      max
  send call        57.9 µs  73.6 µs   118 µs
  peer wake-up      174 µs   221 µs   354 µs
  peer handling    28.9 µs  36.8 µs  59.0 µs
  reply call       57.9 µs  73.6 µs   118 µs
  prober wake-up    232 µs   294 µs   472 µs
  prober handling  28.9 µs  36.8 µs  59.0 µs
  116 cycles split into segments, 1 other lacked timestamps.

Failure detection
  No false positives were reported.

Message load and resource use
  sent per agent                        19.9 messages/s, 179 B/s
  by message type                       1,200 ping, 1 nack
  CPU per agent                         0.26 % of a core
  CPU steal                             20.0 ms, 1.23 % of demand
  memory per agent                      64.0 MiB
  telemetry                             240 spans, 240 received, 0 dropped
  telemetry queue delay                 60 times, 12.3 ms in total, none longer
                                        than the 33.0 ms seen at startup
  garbage collection, protocol thread   2 times, 800 µs in total, at most 500 µs
  garbage collection, telemetry thread  never

Agents
                  probes  timed out     p50      max  exit
  127.0.0.1:9000      40          0  500 µs  1.00 ms
  127.0.0.1:9001      40          1  600 µs  2.00 ms
  127.0.0.1:9002      40          2  700 µs  3.00 ms  died at 30.2 s (code 0)

Files
  report  results/20261122-193301-steady-3x-ab12/report.html`,
  )
})

test('a comparison gives the verdict first, and then the metrics', () => {
  const files = [{ label: 'report', path: 'results/comparisons/a..b/report.html' }]
  const document = withFiles(comparisonDocument(sampleView({ change: 0.2 })), files)
  assert.equal(
    renderDocument(document, { columns: 80, paint: plain }),
    `main (aaaaaaaa) → HEAD (bbbbbbbb) · timed
✗ Regression: RTT p50 is 18.7 % slower (124 µs → 148 µs)
base: what there was · candidate: what came of it · 10 blocks · margin ±5 %

             base  candidate   change  interval
  RTT p50  124 µs     148 µs  +18.7 %  +14.0 … +23.7 %
  RTT p99  225 µs     266 µs  +18.4 %  +10.4 … +27.1 %

Judged metrics
             base  candidate   change  95 % interval    verdict     p-value
  RTT p50  124 µs     148 µs  +18.7 %  +14.0 … +23.7 %  regression  0.002

Scope and limits
  RTT p50 is an outlier in 1 run (base-7); no run was excluded. If machine load
  was the cause, measure again on a quiet machine.

Other metrics
             base  candidate   change  95 % interval    verdict     q-value
  RTT p99  225 µs     266 µs  +18.4 %  +10.4 … +27.1 %  regression  0.002
  Base and candidate are means over runs; for RTT, any noisy blocks count less.
  A q-value is the expected share of false findings among the changes that are
  at least as clear. These verdicts come from a stricter test. To test one
  metric, measure again and name it with --primary.

RTT breakdown
  The largest change is in “peer handling”: +16.0 µs (mean of each run’s p50).
                    base  candidate  difference
  send call      15.0 µs    15.1 µs     +100 ns
  peer handling  8.00 µs    24.0 µs    +16.0 µs

Files
  report  results/comparisons/a..b/report.html`,
  )
})
