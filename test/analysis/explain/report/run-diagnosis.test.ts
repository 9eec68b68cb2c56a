import assert from 'node:assert/strict'
import { test } from 'node:test'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { runDocument } from '../../../support/whole-run-document.ts'

test('the report of a run has a diagnosis only if something happened', () => {
  const { record, probes, changes } = sampleRun({ agents: 6, durationS: 60, falseSuspicions: 5 })
  const text = renderMarkdown(runDocument(record, { probes, changes }))
  assert.match(text, /Diagnosis/)
  const quiet = sampleRun({ agents: 6, durationS: 60 })
  assert.doesNotMatch(renderMarkdown(runDocument(quiet.record, quiet)), /Diagnosis/)
})
