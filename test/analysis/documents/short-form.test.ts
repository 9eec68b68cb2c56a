import assert from 'node:assert/strict'
import { test } from 'node:test'
import { splitNotes, summaryFindings } from '../../../analysis/documents/notes.ts'
import { renderMarkdown } from '../../../analysis/documents/render/markdown.ts'
import { shortForm } from '../../../analysis/documents/short-form.ts'
import { runDocument } from '../../../analysis/run/report/run-document.ts'
import { plain } from '../../../harness/cli/terminal/paint.ts'
import { renderDocument } from '../../../harness/cli/terminal/render-document.ts'
import { blocksIn, outlineOf, saidIn } from '../../support/in-document.ts'
import { shownRun } from '../../support/shown-run.ts'

const warnings = [{ code: 'spans-lost', message: 'the machine was busy', advice: 'Wait a moment.' }]

test('the short form has the answer, warnings with their remedies, and a link to the full report', () => {
  const links = [
    { label: 'report', path: 'report.html' },
    { label: 'record', path: 'record.json' },
  ]
  const short = shortForm(runDocument(shownRun({ warnings })), links)
  assert.deepEqual(outlineOf(short), ['table', 'numbers', 'warnings', 'text', 'text', 'links'])
  assert.deepEqual(short.blocks.filter(({ kind }) => kind !== 'text').slice(2), [
    { kind: 'warnings', warnings },
    { kind: 'links', links: links.slice(0, 1) },
  ])
})

test('the method is two lines after the figures, and no row among them', () => {
  const short = shortForm(runDocument(shownRun()))
  const labels = blocksIn(short, 'numbers').flatMap(({ numbers }) => numbers.map((n) => n.label))
  assert.deepEqual(labels.slice(-2), ['Jitter', 'Idle CPU'])
  const lines = saidIn(short).split('\n')
  assert.deepEqual(
    lines.map((line) => [line.length <= 78, line.includes('--context-on-wire')]),
    [
      [true, false],
      [true, true],
    ],
  )
})

test('the short form keeps the remedy for a cluster that did not converge', () => {
  const star = { code: 'partial-views', message: 'a star', advice: 'Use {peers}.' }
  const { blocks } = shortForm(runDocument(shownRun({ warnings: [star] })))
  assert.deepEqual(blocks.find(({ kind }) => kind === 'warnings').warnings, [star])
})

test('a summary has the scope without a mark, one note about the machine, and no limit of the method', () => {
  const found = (code, advice = 'Advice.') => ({ code, message: code, advice })
  const all = [
    found('cpu-stolen'),
    found('dirty-tree'),
    found('states-unreported', 'Run:\nswimbench doctor .'),
    found('busy-machine'),
    found('spans-lost'),
  ]
  const [shown] = blocksIn(shortForm(runDocument(shownRun({ warnings: all }))), 'warnings')
  assert.deepEqual(shown.warnings, [all[4], all[2], found('busy-machine', null)])
  const [short, full] = [shown.warnings, all].map(splitNotes)
  assert.deepEqual([short.warnings, full.warnings], [[all[4]], [all[4]]])
  assert.deepEqual([short.notes.length, full.notes.length], [2, 3])
  assert.deepEqual(short.notes[0].text.at(-1), { text: 'swimbench doctor .', look: 'code' })
})

test('a line that grants rights is whole and unescaped in every format, wherever its finding is shown', () => {
  const line = `sudo env "PATH=$PATH" swimbench run './a_b *c* {address}' ${'--flag '.repeat(12)}end`
  const advice = `Run this:\nsudo sysctl a.b_c=0\nOr this:\n${line}`
  for (const finding of [
    { code: 'spans-lost' },
    { code: 'spans-lost', isInHeadline: true },
    { code: 'rights-missing' },
  ]) {
    const warnings = [{ ...finding, message: 'refused', advice }]
    const document = {
      command: 'run',
      title: 't',
      about: [],
      blocks: [{ kind: 'warnings', warnings }],
    }
    const terminal = renderDocument(shortForm(document), { columns: 40, paint: plain })
    for (const text of [terminal, renderMarkdown(document)])
      assert.ok(
        text.split('\n').some((one) => one.trim() === line),
        text,
      )
  }
})

test('a summary gives the same remedy once', () => {
  const advice = 'Run this:\nsudo sysctl a=0'
  const found = (code) => ({ code, message: code, advice })
  for (const codes of [
    ['rights-missing', 'kernel-unseen'],
    ['rights-missing', 'spans-lost'],
  ]) {
    const shown = summaryFindings(codes.map(found))
    assert.deepEqual([shown.length, shown.filter((one) => one.advice).length], [2, 1])
  }
})
