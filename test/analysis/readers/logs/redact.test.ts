import assert from 'node:assert/strict'
import { test } from 'node:test'
import { quotable } from '../../../../analysis/readers/logs/redact.ts'

test('quoted log text has no secrets', () => {
  const cases: readonly (readonly [template: string, secret: string])[] = [
    ['Keys:% Size:1', '[[1 2 3] [4 5 6]]'],
    ['provider=aws secret_access_key=% region=x', 'abc/def'],
    ['{"encrypt": %}', '"abc def"'],
    ['Authorization: Bearer %', 'abc'],
    ['https://%@example.org', 'me:abc'],
    ...[16, 24, 32].map(
      (bytes) => ['bad % here', Buffer.alloc(bytes, 77).toString('base64')] as const,
    ),
  ]
  for (const [template, secret] of cases) {
    assert.equal(quotable(template.replace('%', secret)), template.replace('%', '[redacted]'))
  }
})

test('quoted log text keeps errors about keys, on one line', () => {
  assert.equal(
    quotable('failed:\n\tNo installed keys could decrypt'),
    'failed: No installed keys could decrypt',
  )
})
