import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { renderMarkdown } from '../../../analysis/documents/render/markdown.ts'
import { fieldDocument, fieldSummary } from '../../../analysis/field/field-document.ts'
import { estimateOf, FIELD_METRICS } from '../../../analysis/field/standings.ts'
import { fieldJson, parseField } from '../../../analysis/records/field.ts'
import { unpackStored } from '../../compatibility/releases.ts'
import { detections, sampleField } from '../../support/sample-field.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('runs without an entry are refused instead of dropped', () => {
  const field = sampleField({ a: detections(5), b: detections(6) })
  assert.deepEqual(parseField(fieldJson(field)), { ok: true, value: field })
  assert.equal(parseField(fieldJson({ ...field, entries: field.entries.slice(1) })).ok, false)
})

const PUBLISHED_FORMAT_1 = gunzipSync(
  readFileSync('test/fixtures/field-format-1.json.gz'),
).toString()

test('files of format 1 open whole, and are written back unchanged', async () => {
  await using folder = await temporaryFolder()
  unpackStored('37d17c4', folder.path)
  const released = readFileSync(`${folder.path}/results/field/field.json`, 'utf8')
  for (const text of [released, PUBLISHED_FORMAT_1]) {
    const { value } = parseField(text)
    assert.deepEqual(value, JSON.parse(text))
    assert.deepEqual(JSON.parse(fieldJson(value)), value)
    const page = renderMarkdown(fieldDocument(value))
    for (const key of new Set(value.runs.flatMap(({ values }) => Object.keys(values))))
      assert.ok(page.includes(FIELD_METRICS.find((metric) => metric.key === key).title), key)
  }
})

test("in the results of format 1, one slow join no longer sets memberlist's join time", () => {
  const { value: field } = parseField(PUBLISHED_FORMAT_1)
  const estimate = (name, key) =>
    estimateOf(
      field,
      field.entries.find((entry) => entry.name === name),
      { variant: 'defaults', nodes: 8 },
      FIELD_METRICS.find((metric) => metric.key === key),
    )
  assert.ok(estimate('memberlist', 'joinS').value < 0.5)
  assert.ok(
    estimate('valkey', 'slowDeaths').interval[1] < estimate('serf', 'slowDeaths').interval[1],
  )
})

test('a preset is not another implementation, and only the terminal advises on the machine', () => {
  const { value: field } = parseField(readFileSync('docs/field.json', 'utf8'))
  assert.match(fieldDocument(field).title, /^11 implementations in 12 configurations/)
  const hasAdvice = (document) => /Stop other work/.test(renderMarkdown(document))
  assert.deepEqual([fieldDocument(field), fieldSummary(field)].map(hasAdvice), [false, true])
})

test('only the reports of format 1 say that their estimators have changed', () => {
  const { value: field } = parseField(PUBLISHED_FORMAT_1)
  for (const document of [fieldDocument, fieldSummary]) {
    const isSaid = (schemaVersion) =>
      /other estimators/.test(renderMarkdown(document({ ...field, schemaVersion })))
    assert.deepEqual([isSaid(1), isSaid(2)], [true, false])
  }
})
