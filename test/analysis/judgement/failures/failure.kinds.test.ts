import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  failureOf,
  hidesOthers,
  isAmbiguous,
  isCrashKind,
  isRelative,
  likenessOf,
  severityOf,
} from '../../../../analysis/judgement/failures/failure.ts'
import { FAILURE_KINDS } from '../../../../analysis/records/failures.ts'

const CRASHES = 'exit exit-on-stop thread-crash thread-crash-on-stop'

for (const [name, applies, kinds] of [
  ['are crashes', isCrashKind, CRASHES],
  ['are ambiguous without a stack', (kind) => isAmbiguous({ kind, hasStack: false }), CRASHES],
  [
    'hide others',
    hidesOthers,
    'exit exit-on-stop flood growth hung not-converged not-formed peers-unknown thread-crash',
  ],
  ['are ordinary under faults', isRelative, 'cpu-overload incomplete logged-error'],
]) {
  test(`the kinds that ${name}`, () => {
    assert.equal(FAILURE_KINDS.filter(applies).sort().join(' '), kinds)
  })
}

test('an exit is the worst failure, and a logged error ranks below every report', () => {
  const kinds = ['logged-error', 'violation', 'race', 'thread-crash', 'exit']
  assert.deepEqual(
    kinds.toSorted((a, b) => severityOf(a) - severityOf(b)),
    kinds.toReversed(),
  )
})

const failure = (kind, cause, hasStack = true) =>
  failureOf(kind, cause, { observed: '' }, { hasStack })

for (const [one, other, likeness] of [
  [['exit', 'boom in f'], ['thread-crash-on-stop', 'boom in f'], 'same'],
  [['exit', 'boom in f'], ['exit', 'boom in f', false], 'probably-same'],
  [['exit', 'nil map in f'], ['thread-crash', 'nil map in g'], 'probably-same'],
  [['exit', 'nil map in f'], ['exit', 'nil pointer in g'], 'different'],
  [['exit', 'nil map in f'], ['violation', 'nil map in g'], 'different'],
  [['race', 'data race in f and g'], ['race', 'data race in f and h'], 'probably-same'],
  [['race', 'data race in f and g'], ['race', 'data race in e and h'], 'different'],
  [['race', 'data race in f and g'], ['violation', 'data race in f and h'], 'different'],
  [['violation', 'Leave kept its state'], ['violation', 'Leave kept old members'], 'probably-same'],
  [['violation', 'Leave kept its state'], ['violation', 'Leave lost old members'], 'different'],
  [
    ['missed-expectation', 'late: all see a'],
    ['missed-expectation', 'late: all see b'],
    'different',
  ],
  [['logged-error', 'cannot send a ping'], ['logged-error', 'cannot send a nack'], 'different'],
]) {
  test(`${one} and ${other} are ${likeness}`, () => {
    const [first, second] = [failure(...one), failure(...other)]
    assert.deepEqual([likenessOf(first, second), likenessOf(second, first)], [likeness, likeness])
  })
}
