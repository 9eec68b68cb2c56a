import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fieldSummary } from '../../../analysis/field/field-document.ts'
import { readField } from '../../../harness/field/measure-field.ts'
import { blocksIn, saidIn } from '../../support/in-document.ts'

test('the summary of a field comparison starts with the first row of its first table', async () => {
  const summary = fieldSummary(await readField('docs/field.json'))
  const [name, seconds] = blocksIn(summary, 'table')[0].rows[0]
  const [answer] = saidIn(summary).split('\n')
  assert.ok(
    answer.includes(` ${name} had the shortest`) && answer.endsWith(` ${seconds} s.`),
    answer,
  )
})
