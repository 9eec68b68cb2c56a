import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { LIGHT } from '../../../../analysis/charts/palette.ts'
import { readField } from '../../../../harness/compare/field/field-store.ts'
import { writeField } from '../../../../harness/compare/field/write-field.ts'
import { detections, sampleField } from '../../../support/sample-field.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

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
