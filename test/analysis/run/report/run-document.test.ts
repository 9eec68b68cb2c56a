import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allCharts, plainText } from '../../../../analysis/documents/document.ts'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { renderPage } from '../../../../analysis/documents/render/page.ts'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import { HOSTILE, hostileRecord } from '../../../support/hostile-record.ts'
import {
  blocksIn,
  factsIn,
  numberIn,
  outlineOf,
  partIds,
  partIn,
  rowsIn,
} from '../../../support/in-document.ts'
import { NO_ASSETS } from '../../../support/no-assets.ts'
import { sampleCapture } from '../../../support/sample-capture.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shownRun } from '../../../support/shown-run.ts'
import { untold } from '../../../support/untold-record.ts'
import { says } from '../../../support/view-script.ts'
import { runDocument } from '../../../support/whole-run-document.ts'

describe('the document of a run', () => {
  const run = sampleRun({ agents: 8, durationS: 60, crashes: 4, falseSuspicions: 1 })
  const document = runDocument(run.record, run)

  test('describes the run, its verdict and how to reproduce it', () => {
    assert.equal(document.title, '8 swimbench agents, crash, 1m, preset default')
    assert.match(document.verdict?.text ?? '', /all 4 crashes detected by every survivor/)
    assert.deepEqual(runDocument(shownRun()).about, [
      '20261122-193301-steady-3x-ab12',
      'started 2026-11-22 19:33 UTC',
      'seed 7',
      'converged in 412 ms',
      'spans on',
      'Node 24.21.0',
      'commit 90873ee0 (dirty)',
    ])
  })

  test('has the metrics first, then warnings, two charts and the details', () => {
    assert.deepEqual(outlineOf(document), [
      'numbers',
      'warnings',
      'charts',
      'charts',
      'detection-and-accusations',
      'views',
      'besides',
      'latency',
      'where-it-goes',
      'slowest',
      'load',
      'agents',
      'environment',
      'configuration',
    ])
  })

  test('of a steady run opens with the RTT distribution, the slowest probes and RTT over time', () => {
    const steady = sampleRun({ agents: 4, durationS: 30 })
    const document = runDocument(steady.record, steady)
    assert.match(outlineOf(document).join(), /charts,slowest,charts,latency/)
    const ids = allCharts(document.blocks).map(({ id }) => id)
    assert.deepEqual(ids.slice(0, 2), ['rtt-distribution', 'rtt-over-time'])
  })

  test('has eleven charts, each with a caption', () => {
    const charts = allCharts(document.blocks)
    assert.equal(charts.length, 11)
    for (const { id, summary, option } of charts) {
      assert.ok(summary.length > 40, id)
      assert.ok(Object.keys(option).length > 0, id)
    }
  })

  test('accounts for every probe cycle', () => {
    assert.deepEqual(factsIn(partIn(runDocument(shownRun({ bareRtt: null })), 'latency')), {
      'Probes intended': '121',
      Skipped: '1',
      Sent: '120',
      Acked: '117',
      'Acked indirectly': '1',
      'Timed out': '2',
      'Acks after the timeout': '1',
    })
  })

  test('opens the slowest probes, unless they went to a crashed member', () => {
    const isOpen = (crashes: number) =>
      partIn(runDocument(sampleRun({ agents: 4, durationS: 30, crashes }).record), 'slowest').isOpen
    assert.deepEqual([isOpen(0), isOpen(1)], [true, false])
  })

  test('works without probes and views', () => {
    const bare = runDocument(run.record)
    const ids = allCharts(bare.blocks).map(({ id }) => id)
    assert.ok(!ids.includes('rtt-over-time') && !ids.includes('member-views'))
    assert.ok(!partIds(bare).includes('views'))
    assert.equal(rowsIn(bare, 'RTT and scheduling lag')[0]?.[0], 'samples')
  })

  test('omits what was not measured', () => {
    const { record } = run
    const slowest = record.slowest.map((cycle) => ({ ...cycle, blame: null }))
    const rtt = { ...record.rtt, segments: null }
    const old = runDocument({ ...record, rtt, slowest, bareRtt: null, runtime: null }, run)
    assert.ok(!partIds(old).includes('where-it-goes'))
    assert.doesNotMatch(JSON.stringify(old), /be split|Baseline|garbage/)
  })

  test('omits what an implementation does not report, or marks it as unknown', () => {
    const document = runDocument(untold(run.record), { changes: run.changes })
    assert.match(numberIn(document, 'RTT'), /^unknown/)
    assert.match(numberIn(document, 'Probes') ?? '', /^–/)
    assert.ok(partIds(document).includes('detection-and-accusations'))
    assert.ok(!partIds(document).includes('latency'))
    const text = renderMarkdown(document)
    assert.match(text, /serf/)
    assert.doesNotMatch(text, /NaN|null|undefined|answered|sent per agent/)
  })

  test('separates indirect acks from RTTs', () => {
    const relayed = { ...shownRun().rtt, count: 3, mean: 0.61, max: 0.75 }
    assert.equal(
      factsIn(partIn(runDocument(shownRun({ relayed })), 'latency'))['Indirect acks'],
      'mean 610 ms, max 750 ms; not part of RTT',
    )
  })

  test('says so when the run was cut off, never converged, or measured nothing', () => {
    const { record } = sampleRun({ agents: 3, durationS: 0 })
    const cut = runDocument({ ...record, outcome: 'interrupted', convergenceS: null })
    assert.equal(cut.verdict?.tone, 'bad')
    assert.match(cut.verdict?.text ?? '', /^The run was interrupted/)
    assert.ok(cut.about.includes('never converged'))
    assert.match(numberIn(cut, 'Samples (n)'), /^0 /)
    assert.equal(numberIn(cut, 'Converged in'), '– (some members never saw the whole cluster)')
  })

  test('has a system calls section only if the run was traced', () => {
    assert.ok(!partIds(document).includes('syscalls'))
    const watched = runDocument(run.record, { ...run, syscalls: sampleCapture() })
    assert.ok(partIds(partIn(watched, 'syscalls')).includes('average-cycle'))
    const names = [...partIds(watched), ...allCharts(watched.blocks).map(({ id }) => id)]
    assert.equal(new Set(names).size, names.length)
  })

  test('has the reference sections at the end', () => {
    const [environment, configuration] = ['environment', 'configuration'].map((id) => {
      assert.equal(partIn(document, id).weight, 'reference')
      return factsIn(partIn(document, id))
    })
    assert.equal(environment?.['Node'], '24.21.0 (V8 13.6.233.10)')
    assert.equal(configuration?.['probe interval'], '1 s')
  })
})

test('a record with hostile text in every field still produces a normal document', () => {
  const changes = [
    says(HOSTILE, 'b', 'alive', 0),
    says('b', HOSTILE, 'suspect', 1, { why: HOSTILE, by: HOSTILE }),
  ]
  const { probes } = sampleRun({ agents: 4, durationS: 30 })
  const hostile = { ...probes, addresses: probes.addresses.map(() => HOSTILE) }
  const document = runDocument(hostileRecord(), {
    probes: hostile,
    changes,
    links: [{ path: HOSTILE, label: HOSTILE }],
  })
  const agents = blocksIn(document, 'table').find(({ label }) => label === 'Agents')
  assert.equal(plainText(agents?.rows[0]?.[0] ?? ''), HOSTILE)
  const page = renderPage(document, NO_ASSETS)
  assert.ok(!page.includes('<img') && page.includes('&quot;&gt;&lt;img src=x onerror=hacked()&gt;'))
})

test("a summary gives the headline's finding once, with its remedy", () => {
  const { record } = sampleRun({ agents: 4, durationS: 10 })
  const warnings = [
    { code: 'strangers', message: 'members listed a stranger', advice: 'Stop it.' },
    { code: 'spans-lost', message: 'spans were lost', advice: null },
  ]
  const text = renderMarkdown(shortForm(runDocument({ ...record, warnings, decision: undefined })))
  assert.deepEqual(text.match(/a stranger|Stop it|were lost/g), [
    'a stranger',
    'Stop it',
    'were lost',
  ])
})
