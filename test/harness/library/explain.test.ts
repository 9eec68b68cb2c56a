import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { test } from 'node:test'
import { explain } from '../../../harness/index.ts'
import { cli } from '../../support/cli.ts'

test('the library explains logs with the result of --json', async () => {
  const inputs = globSync(`${import.meta.dirname}/../../fixtures/flapping/**/*.log*`)
  const result = await explain({ inputs })
  assert.equal(result.status, 'problems')
  assert.deepEqual(result, JSON.parse((await cli(['explain', ...inputs, '--json'])).stdout))
})

test('the library refuses to explain stdin, which belongs to the host program', async () => {
  await assert.rejects(explain({ inputs: '-' }), { exitCode: 2 })
})

test('an empty list of inputs is refused instead of selecting the latest run', async () => {
  await assert.rejects(explain({ inputs: [] }), { exitCode: 2, message: /^inputs / })
})
