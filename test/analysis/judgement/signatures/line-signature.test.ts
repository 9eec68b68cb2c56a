import assert from 'node:assert/strict'
import { test } from 'node:test'
import { lineSignature } from '../../../../analysis/judgement/signatures/line-signature.ts'

test('a line loses the time and level before its message, and only there', () => {
  for (const prefix of [
    '2026/01/02 03:04:05.678 [ERR] ',
    '2026-01-02T03:04:05Z WARNING: ',
    'ts=17 level=warn msg=',
    '  (error) | ',
  ])
    assert.equal(lineSignature(`${prefix}Timeout, then error: none`), 'Timeout, then error: none')
  assert.deepEqual(['Zone lost', 'errors abound'].map(lineSignature), [
    'Zone lost',
    'errors abound',
  ])
})

test('values are masked, and words are kept', () => {
  for (const [line, expected] of [
    ['lost "alice" today', 'lost # today'],
    ['lost "two words"', 'lost "two words"'],
    ['send err="closed" peer="bob"', 'send err="closed" peer=#'],
    ["lost 'alice' today", 'lost # today'],
    ["lost 'two words'", "lost 'two words'"],
    ["the o'clock's tick", "the o'clock's tick"],
    ['lost node-12a.lan:9000.', 'lost #.'],
    ['lost node7', 'lost #'],
    ['lost [fd00::abc2:ff] now', 'lost # now'],
    ['lost (fd00:ab::2) now', 'lost (#) now'],
    ['lost [::1] now', 'lost # now'],
    ['in lib::add and a/b.go', 'in lib::add and a/b.go'],
    ['lost 1,  2 3, 4 of them', 'lost # of them'],
    ['two \t words ', 'two words'],
  ])
    assert.equal(lineSignature(line), expected)
})

test('a signature has at most 200 characters, which come from the first 800 of its line', () => {
  assert.equal(lineSignature('a'.repeat(300)), 'a'.repeat(200))
  assert.equal(lineSignature(`a${' '.repeat(798)}bc`), 'a b')
})
