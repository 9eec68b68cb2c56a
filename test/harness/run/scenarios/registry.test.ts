import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SCENARIOS } from '../../../../harness/run/scenarios/registry.ts'

test('every scenario and each of its options has a one-sentence summary', () => {
  for (const [name, { summary, options = {} }] of Object.entries(SCENARIOS)) {
    assert.match(name, /^[a-z]+(-[a-z]+)*$/)
    for (const text of [summary, ...Object.values(options).map((option) => option.summary)]) {
      assert.match(text, /^[A-Z].+\.$/)
    }
  }
})
