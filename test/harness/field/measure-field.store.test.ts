import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { LIGHT } from '../../../analysis/charts/palette.ts'
import { publishable } from '../../../harness/field/entrants.ts'
import { readField, resumeField, writeField } from '../../../harness/field/measure-field.ts'
import { detections, sampleField } from '../../support/sample-field.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const stored = sampleField({ a: detections(5), b: detections(6) })

test('resuming keeps all runs when implementations are added or left out', () => {
  const resumed = resumeField(
    { ...stored, unavailable: [{ name: 'c', reason: 'missing' }] },
    sampleField({ a: [], c: [] }),
  )
  assert.deepEqual(
    resumed.entries.map(({ name }) => name),
    ['a', 'b', 'c'],
  )
  assert.deepEqual([resumed.runs, resumed.unavailable], [stored.runs, []])
})

test('resuming refuses another release, machine, design, version, adapter or setting', () => {
  const entryChanges = [
    { version: '2.0' },
    { fingerprint: 'abc' },
    { defaults: { settings: { suspicionMs: 1 }, predictedS: null } },
  ]
  const changes = [
    { machine: { ...stored.machine, swimbench: '0.15.0' } },
    { machine: { ...stored.machine, cores: 4 } },
    { design: { ...stored.design, nodes: 9 } },
    ...entryChanges.map((change) => ({
      entries: stored.entries.map((entry) => ({ ...entry, ...change })),
    })),
  ]
  for (const change of changes)
    assert.throws(() => resumeField(stored, { ...stored, ...change }), { exitCode: 2 })
})

test('resuming keeps our version when only the checkout has changed', () => {
  const entries = stored.entries.map((one) => (one.isOurs ? { ...one, version: 'x-dirty' } : one))
  assert.deepEqual(resumeField(stored, { ...stored, entries }).entries, stored.entries)
})

test('stored messages contain no folders or URLs', () => {
  assert.equal(
    publishable('/usr/local/bin/go: push/pull https://proxy.example/x failed\nlog'),
    'go: push/pull (URL) failed',
  )
})

test('published data reproduces its pages, with names escaped and no bar for a timeout', async () => {
  await using folder = await temporaryFolder()
  const [first, second] = [join(folder.path, 'first'), join(folder.path, 'second')]
  await writeField(
    sampleField({
      ours: detections(5, 6, 7),
      '<blink>': detections(3, 4, 5),
      missed: detections(1, null),
    }),
    first,
    first,
  )
  await writeField(await readField(join(first, 'field.json')), second, second)
  for (const name of ['report.html', 'field-results.md', 'images/field-defaults.svg']) {
    const text = await readFile(join(first, name), 'utf8')
    assert.equal(await readFile(join(second, name), 'utf8'), text, name)
    assert.ok(text.includes('blink') && !text.includes('<blink>'), name)
  }
  const svg = await readFile(join(first, 'images/field-defaults.svg'), 'utf8')
  assert.equal(svg.split(`fill="${LIGHT.faint}"`).length - 1, 1)
})
