import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  familyOf,
  isSameLogMessage,
} from '../../../../analysis/judgement/signatures/varying-names.ts'

test('a placeholder matches one word, on either side', () => {
  const others = [
    'cannot reach alice',
    'cannot sync alice',
    'cannot reach alice now',
    'cannot reach',
  ]
  for (const isSame of [
    (one) => isSameLogMessage('cannot reach <name>', one),
    (one) => isSameLogMessage(one, 'cannot reach <name>'),
  ])
    assert.deepEqual(others.map(isSame), [true, false, false, false])
  assert.equal(isSameLogMessage('cannot reach alice', 'cannot reach bob'), false)
})

const NAMES = [...'abcdefghij']

test('a family needs ten lines, and at most three names that each have four values', () => {
  const familyIn = (lineOf, names = NAMES) => {
    const [first, ...known] = names.map(lineOf)
    return familyOf(first, known)
  }
  assert.deepEqual(
    [
      familyIn((name) => `lost ${name}`),
      familyIn((name) => `lost ${name}`, NAMES.slice(1)),
      familyIn((name) => name),
      familyIn((name) => `lost ${name} ${name} ${name}`),
      familyIn((name) => `lost ${name} ${name} ${name} ${name}`),
      familyIn((name, at) => `lost ${name} ${NAMES[at % 4]}`),
      familyIn((name, at) => `lost ${name} ${NAMES[at % 3]}`),
    ],
    [
      'lost <name>',
      undefined,
      undefined,
      'lost <name> <name> <name>',
      undefined,
      'lost <name> <name>',
      undefined,
    ],
  )
})
