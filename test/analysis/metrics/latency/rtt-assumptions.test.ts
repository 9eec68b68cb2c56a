import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runValues } from '../../../../analysis/compare/judgement/run-values.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { buildHistory, historyRun } from '../../../../analysis/history/build-history.ts'
import { historyDocument } from '../../../../analysis/history/history-document.ts'
import { assumptionsText } from '../../../../analysis/metrics/latency/rtt-assumptions.ts'
import { recordWarnings } from '../../../../analysis/metrics/record-warnings.ts'
import { perfStatBlocks } from '../../../../analysis/perf-stat/perf-stat-document.ts'
import { runDocument } from '../../../../analysis/run/report/run-document.ts'
import { syscallDocument } from '../../../../analysis/syscalls/report/syscall-document.ts'
import { sampleCapture } from '../../../support/sample-capture.ts'
import { sampleRun } from '../../../support/sample-run.ts'

function stringsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value]
  return typeof value === 'object' && value ? Object.values(value).flatMap(stringsIn) : []
}

/** Qualified uses, settings, metric ids and finding codes. */
const ALLOWED = /probe[ -]?(timeout|interval)|probes[.-]\w/gi

/** The texts of a report, including those of its charts, that call something a probe or a ping. */
function claimsIn(report: unknown): string[] {
  return stringsIn(report).filter((text) => /\b(probe|ping)/i.test(text.replace(ALLOWED, '')))
}

function timesStated(report: unknown): number {
  return stringsIn(report).filter((text) =>
    text.includes(assumptionsText({ rttAssumptions: ['probe'] })),
  ).length
}

/** A run with only what inference can know. */
function inferredRun(rttAssumptions?: string[], options = {}) {
  const run = sampleRun({ agents: 4, durationS: 30, ...options })
  const record = {
    ...run.record,
    rttAssumptions,
    measuredUnder: { ...run.record.measuredUnder, rttSource: 'inferred' },
    implementation: { ...run.record.implementation, name: 'encrypted', settings: {} },
    rtt: { ...run.record.rtt, segments: null },
    messages: null,
    slowest: run.record.slowest.map((cycle) => ({
      ...cycle,
      blame: null,
      spans: [],
      cause: { kind: 'cpu-wait', member: cycle.agent, evidence: 'it waited', delayS: 0.001 },
    })),
  }
  return { ...run, record: { ...record, warnings: recordWarnings(record) } }
}

test('a run calls its requests probes unless that is only presumed', () => {
  for (const options of [{}, { lossShare: 0.1 }, { durationS: 600 }]) {
    const [presumed, named, echoed] = [['probe'], ['reply'], undefined].map((assumptions) => {
      const run = inferredRun(assumptions, options)
      return claimsIn(runDocument(run.record, run))
    })
    assert.deepEqual(presumed, [])
    assert.deepEqual(named, echoed)
    assert.ok(named.includes('Slowest probe cycles'))
  }
})

test('a threshold on the RTT brings its assumptions into the summary of a crash run', () => {
  const { record } = inferredRun(['probe'], { crashes: 1 })
  const stated = ['rtt.p50', 'detection.all'].map((metric) => {
    const thresholds = [
      { text: `${metric}<9s`, metric, operator: '<', value: 1, unit: 'seconds', isMet: true },
    ]
    const { blocks } = runDocument({ ...record, thresholds })
    return timesStated(blocks.filter(({ kind }) => kind !== 'part'))
  })
  assert.deepEqual(stated, [1, 0])
})

test('a comparison states the assumption once, whatever it judges', () => {
  const rttAssumptions = ['probe']
  const runs = [1, 2, 3].map((seed) => runValues(inferredRun(rttAssumptions, { seed }).record))
  const side = { label: 'side', runs }
  const changes = [
    {
      kind: 'syscall',
      name: 'read',
      base: 1,
      candidate: 2,
      unit: 'count',
      per: 'cycle',
      verdict: 'regression',
      rttAssumptions,
    },
  ]
  for (const metric of ['rtt.p50', 'cpu.perAgent']) {
    const options = {
      primary: [metric],
      margin: 0.05,
      normalizeBy: 'none',
      design: 'recorded',
      seed: 1,
    }
    const report = storedComparisonDocument({
      ...compareSides(side, side, options),
      changes,
      rttAssumptions,
    })
    assert.deepEqual([claimsIn(report), timesStated(report)], [[], 1])
  }
})

test('a history of inferred RTTs states the assumption', () => {
  const stated = [['probe'], undefined].map((assumptions) => {
    const runs = [historyRun(inferredRun(assumptions).record)]
    return timesStated(historyDocument(buildHistory({ runs })))
  })
  assert.deepEqual(stated, [1, 0])
})

test('the cycles of a trace are presumed, unless the packets showed pings', () => {
  const input = { ...sampleCapture({ isForeign: true }), cost: null }
  const alone = syscallDocument(input)
  assert.deepEqual(claimsIn(alone), [])
  const probeCycles = { ...input.report.probeCycles, rttAssumptions: ['reply'] }
  const named = syscallDocument({ ...input, report: { ...input.report, probeCycles } })
  assert.ok(claimsIn(named).includes('Calls per probe cycle'))
})

test('perf-stat counts per probe cycle only if the requests are known to be probes', () => {
  const counters = [
    { event: 'task-clock', value: 5, unit: 'ms', status: 'counted', countedShare: 1 },
  ]
  const claims = [undefined, ['probe'], ['reply'], []].map((rttAssumptions) => {
    const probeCycles = { count: 30, source: 'inferred', reason: null, rttAssumptions }
    const report = { wallS: 6, cycles: 30, probeCycles, counters, threads: [], threadsIdle: 0 }
    return claimsIn(perfStatBlocks(report)).length
  })
  assert.deepEqual(claims, [0, 0, 3, 3])
})
