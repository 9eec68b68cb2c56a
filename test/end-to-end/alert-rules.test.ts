/** The Prometheus alerting rules for `swimbench watch`, checked by promtool. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { findProgram, runCommand } from '../../harness/machine/command.ts'

const CASES = fileURLToPath(new URL('../fixtures/packets/alert-tests.yml', import.meta.url))
const isOptional = findProgram('promtool') === undefined && process.env['CI'] === undefined
const skip = isOptional && 'promtool is not installed: sudo apt-get install prometheus'

test('the alert rules fire for faulty instances only', { skip }, async () => {
  const { exit, stdout, stderr } = await runCommand('promtool', ['test', 'rules', CASES])
  assert.equal(exit.code, 0, `${stdout}${stderr}`)
})
