import assert from 'node:assert/strict'
import { test } from 'node:test'
import { excerptOf } from './excerpts.ts'
import { judgeExcerpt } from './judge.ts'

const logWithErrorsAt = (...errors: number[]): string[] =>
  Array.from({ length: 40 }, (_, second) => {
    const level = errors.includes(second) ? 'ERR' : 'INFO'
    return `2026/01/02 03:04:${10 + second} [${level}] line`
  })

test('an excerpt is ten consecutive lines around a complaint that followed the fault', () => {
  const excerpt = (lines: string[]) => excerptOf(lines.join('\n'), '2026-01-02T03:04:20.500Z', 'a')
  const [middle, end] = [logWithErrorsAt(2, 20), logWithErrorsAt(39)]
  assert.deepEqual(excerpt(middle)?.trimEnd().split('\n'), middle.slice(16, 26))
  assert.deepEqual(excerpt(end)?.trimEnd().split('\n'), end.slice(30))
  assert.equal(excerpt(logWithErrorsAt(2)), undefined)
})

test('an excerpt earns a hit only from its first finding, with at most three candidates', () => {
  const outcome = (...findings: { cause: string; candidates?: string[]; isCertain?: boolean }[]) =>
    judgeExcerpt(
      { name: 'crash', victim: 2, partner: 3 },
      { status: 'problems', findings: findings.map((one) => ({ isCertain: false, ...one })) },
    ).outcome
  const cause = 'unreachable'
  assert.equal(outcome({ cause: 'down' }), 'the finding')
  assert.equal(outcome({ cause, candidates: ['mtu', 'proxy', 'down'] }), 'a candidate')
  assert.equal(outcome({ cause, candidates: ['mtu', 'proxy', 'stalled', 'down'] }), 'not named')
  assert.equal(outcome({ cause: 'mtu' }, { cause: 'down' }), 'not named')
  assert.equal(
    outcome({ cause: 'down' }, { cause: 'mtu', isCertain: true }),
    'confirmed wrong cause',
  )
  assert.equal(outcome(), 'no finding')
})
