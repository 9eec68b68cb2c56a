import assert from 'node:assert/strict'
import { test } from 'node:test'
import { z } from 'zod'
import { parseStored } from '../../../analysis/records/parse-stored.ts'

const schema = z.object({ schemaVersion: z.number(), name: z.string() })

test('a valid document is returned unchanged', () => {
  const value = { schemaVersion: 3, name: 'a' }
  assert.deepEqual(parseStored(JSON.stringify(value), schema, 3), { ok: true, value })
})

test('another version is named before anything else that may be wrong', () => {
  const problem = (text: string) => {
    const parsed = parseStored(text, schema, 3)
    return parsed.ok ? '' : parsed.problem
  }
  assert.equal(problem('{"schemaVersion":2}'), 'schemaVersion 2; this swimbench reads version 3')
  assert.equal(problem('null'), 'no schemaVersion; this swimbench reads version 3')
})

test('an invalid document is reported with the location of the error', () => {
  const broken = parseStored('{"schemaVersion":3,"name":7}', schema)
  assert.match(broken.ok ? '' : broken.problem, /^name: /)
  const cut = parseStored('{"schema', schema)
  assert.match(cut.ok ? '' : cut.problem, /^not JSON: /)
})

test('a document nested too deeply to serialize is rejected', () => {
  const nested = `{"a":${'['.repeat(50_000)}${']'.repeat(50_000)}}`
  const parsed = parseStored(nested, z.object({ a: z.unknown() }))
  assert.match(parsed.ok ? '' : parsed.problem, /^nested more than/)
})
