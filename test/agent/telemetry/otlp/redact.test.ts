import assert from 'node:assert/strict'
import { test } from 'node:test'
import { redact } from '../../../../agent/telemetry/otlp/redact.ts'

test('a short header value is masked as a whole word, and a longer one anywhere', () => {
  const label = 'http://127.0.0.1:4318'
  const headers = { 'x-scope-orgid': '1', 'x-user': 'u', 'x-token': 's3cret' }
  const masked = redact('401 Unauthorized: user u, tenant=1, token_s3cretX', {
    signal: 'traces',
    protocol: 'http/json',
    url: label,
    label,
    headers,
    timeoutMs: 1000,
  })
  assert.equal(masked, '401 Unauthorized: user ***, tenant=***, token_***X')
})
