/** Fuzz targets for stored files, which are untrusted. Every accepted record must render and survive a round trip. */
import assert from 'node:assert/strict'
import { bisectionDocument } from '../../../analysis/bisect/bisection-document.ts'
import { parseSamples } from '../../../analysis/compare/samples/parse-samples.ts'
import type { Document } from '../../../analysis/documents/document.ts'
import { renderMarkdown } from '../../../analysis/documents/render/markdown.ts'
import { renderPage } from '../../../analysis/documents/render/page.ts'
import { parseBisection } from '../../../analysis/records/bisection.ts'
import { parseCaptureRecord } from '../../../analysis/records/capture-record.ts'
import { parseComparison } from '../../../analysis/records/comparison.ts'
import {
  formatProbeTable,
  PROBE_CSV_HEADER,
  parseProbeTable,
} from '../../../analysis/records/probe-csv.ts'
import { parseRunRecord } from '../../../analysis/records/run-record.ts'
import {
  formatViewChanges,
  parseViewChanges,
  VIEW_CSV_HEADER,
} from '../../../analysis/records/view-csv.ts'
import { captureDocument } from '../../../analysis/report/capture-document.ts'
import { recordedDocument } from '../../../analysis/report/recorded-document.ts'
import { parseSwimRsLog } from '../../../analysis/report/swim-rs/parse-log.ts'
import { swimRsTables } from '../../../analysis/report/swim-rs/tables.ts'
import { NO_ASSETS } from '../../support/no-assets.ts'
import { sampleBisection } from '../../support/sample-bisection.ts'
import { sampleView } from '../../support/sample-comparison.ts'
import { samplePerfStat } from '../../support/sample-perf-stat.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { runDocument } from '../../support/whole-run-document.ts'
import { chunksOf, fileText, type Target, target, withLines } from '../target.ts'

const run = sampleRun({ agents: 3, durationS: 20, crashes: 1, lossShare: 0.1, falseSuspicions: 1 })
const formerRecord = fileText('test/fixtures/records/format-1.json')

export const runRecord = record(
  [JSON.stringify(run.record), formerRecord],
  (text) => {
    const parsed = parseRunRecord(text)
    return parsed.ok ? parsed.record : undefined
  },
  (one) => runDocument(one),
)
export const captureRecord = record(
  [JSON.stringify(samplePerfStat())],
  (text) => {
    const parsed = parseCaptureRecord(text)
    return parsed.ok ? parsed.record : undefined
  },
  (one) => captureDocument(one),
)
export const comparison = record(
  [JSON.stringify(sampleView({ change: 0.1, blocks: 6 }).comparison)],
  (text) => {
    const parsed = parseComparison(text)
    return parsed.ok ? parsed.comparison : undefined
  },
  (one) => {
    const comparisons = [{ record: one, startedAt: '2026-11-22T10:00:00.000Z' }]
    return recordedDocument({ runs: [], captures: [], surveys: [], comparisons }, 'results')
  },
)
export const bisection = record(
  [JSON.stringify(sampleBisection())],
  (text) => {
    const parsed = parseBisection(text)
    return parsed.ok ? parsed.bisection : undefined
  },
  bisectionDocument,
)

export const probeTable = target({
  samples: withLines(
    `${PROBE_CSV_HEADER}\n"a ""b"", c",b,0.1,0.1,0.1,acked\n${[...formatProbeTable(run.probes)].join('').split('\n').slice(1, 20).join('\n')}`,
  ),
  read: (input) => parseProbeTable([...chunksOf(input)].join('')).probes,
  holds: (probes) => {
    const back = parseProbeTable([...formatProbeTable(probes)].join(''))
    assert.deepEqual([back.probes, back.problemCount], [probes, 0])
  },
})
export const viewTable = target({
  samples: withLines(`${VIEW_CSV_HEADER}\n${formatViewChanges(run.changes.slice(0, 20))}`),
  read: (input) => parseViewChanges([...chunksOf(input)].join('')).changes,
  holds: (changes) => {
    const back = parseViewChanges(`${VIEW_CSV_HEADER}\n${formatViewChanges(changes)}`)
    assert.deepEqual([back.changes, back.problemCount], [changes, 0])
  },
})

export const swimRs = target({
  samples: withLines(fileText('test/fixtures/samples/swim-rs.txt')),
  read: (input) => {
    const log = parseSwimRsLog(input.toString())
    return { log, tables: swimRsTables([{ agent: 'a', log }]) }
  },
  holds: ({ log, tables }) => {
    assert.equal(tables.probes.length, log.samples.length)
    assert.ok(tables.durationS >= 0)
  },
})
export const samples = target({
  samples: ['1\n2.5 # first\n-3e-2\n', '{"runs": [[1, 2.5], [3]]}', '[1, null, "2"]'],
  read: (input) => parseSamples(input.toString(), {}).chosen ?? { lists: [] },
  holds: ({ lists }) => assert.ok(lists.flat().every(Number.isFinite)),
})

function record<One>(
  texts: readonly string[],
  parse: (text: string) => One | undefined,
  documentOf: (one: One) => Document,
): Target {
  return target({
    samples: texts,
    isJson: true,
    read: (input) => parse(input.toString()),
    holds: (one) => {
      if (one === undefined) return
      assert.equal(JSON.stringify(parse(JSON.stringify(one))), JSON.stringify(one))
      const document = documentOf(one)
      renderMarkdown(document)
      renderPage(document, NO_ASSETS)
    },
  })
}
