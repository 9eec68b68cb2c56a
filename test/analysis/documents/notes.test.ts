import assert from 'node:assert/strict'
import { test } from 'node:test'
import { splitGrants } from '../../../analysis/documents/notes.ts'

test('a listing in advice is one block, and a line to paste is another', () => {
  const advice = 'Tried:\n  $ ./a\n    refused\nThen allow it:\nsudo sysctl a=1'
  assert.deepEqual(splitGrants(advice), {
    lead: 'Tried:',
    grants: [
      { kind: 'code', lines: ['  $ ./a', '    refused'] },
      { kind: 'text', text: 'Then allow it:' },
      { kind: 'code', lines: ['sudo sysctl a=1'] },
    ],
  })
})
