import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import {
  decide,
  objectionOf,
  storedMark,
  symbolOf,
  usableRun,
} from '../../../../analysis/judgement/verdicts/decide.ts'

const present = { name: 'instructions', isPresent: true }
const missing = { name: 'allocations', isPresent: false }
const toneOf = (question) => decide(question).headline.tone

test('the absence of objections is not enough for a ✓', () => {
  assert.equal(toneOf({ required: [] }), 'attention')
  assert.equal(toneOf({ required: [present, missing] }), 'attention')
  assert.equal(toneOf({ required: [present], objections: [false, undefined] }), 'good')
})

test('missing evidence is named, with its reason, unless a failure explains it', () => {
  const required = [present, missing, { name: 'bytes', isPresent: false, reason: 'no capture' }]
  assert.equal(
    decide({ required, sentence: 'The same.' }).headline.text,
    'The same. Missing evidence: allocations and bytes (no capture).',
  )
  const objections = [{ mark: 'bad' }]
  assert.equal(decide({ required, objections, sentence: 'It crashed' }).headline.text, 'It crashed')
})

test('without a usable run every gate fails, and a proven failure keeps its code', () => {
  const codeOf = (exitCodes, gates) =>
    decide({
      required: [usableRun(false)],
      objections: [{ mark: 'attention', exitCodes }],
    }).exitCodeUnder(gates)
  assert.deepEqual(
    [
      codeOf({}, []),
      codeOf({}, ['regression']),
      codeOf({ inconclusive: 3 }, ['inconclusive']),
      codeOf({ exit: 99 }, ['exit']),
      codeOf({ always: 130 }, ['exit']),
    ],
    [0, 1, 1, 99, 130],
  )
})

test('an objection gives its code under its own gate, any gate or always', () => {
  const codesOf = (exitCodes) => {
    const answer = decide({ required: [present], objections: [{ mark: 'bad', exitCodes }] })
    return [[], ['exit'], ['regression']].map(answer.exitCodeUnder)
  }
  assert.deepEqual(codesOf({ exit: 99 }), [0, 99, 0])
  assert.deepEqual(codesOf({ gated: 1 }), [0, 1, 1])
  assert.deepEqual(codesOf({ always: 3, exit: 99 }), [3, 99, 3])
})

test('a ✓ needs all evidence and no objection, and passes every gate', () => {
  const evidence = fc.record({
    name: fc.constant('x'),
    isPresent: fc.boolean(),
    isEssential: fc.constantFrom(true, undefined),
  })
  const objection = fc.record({
    mark: fc.constantFrom('attention', 'bad'),
    exitCodes: fc.dictionary(fc.constantFrom('always', 'gated', 'exit'), fc.constantFrom(1, 3, 99)),
  })
  const property = fc.property(
    fc.array(evidence, { maxLength: 3 }),
    fc.array(objection, { maxLength: 2 }),
    (required, objections) => {
      const { headline, exitCodeUnder } = decide({ required, objections })
      const isProven =
        required.length > 0 && required.every((one) => one.isPresent) && objections.length === 0
      assert.equal(headline.tone === 'good', isProven)
      if (isProven) assert.equal(exitCodeUnder(['exit', 'regression']), 0)
    },
  )
  fc.assert(property, { seed: 1, numRuns: 500 })
})

test('the worst objection gives the mark, and the highest code wins', () => {
  const objections = [
    { mark: 'attention', exitCodes: { always: 3 } },
    { mark: 'bad', exitCodes: { always: 1, exit: 99 } },
  ]
  const { headline, exitCodeUnder } = decide({ required: [present], objections })
  assert.deepEqual(
    [headline.tone, exitCodeUnder([]), exitCodeUnder(['other', 'exit'])],
    ['bad', 3, 99],
  )
})

test('only a missing run fails the gates, and one of two is enough for that', () => {
  const codeOf = (...required) => decide({ required }).exitCodeUnder(['exit'])
  assert.deepEqual(
    [
      codeOf(usableRun(true), missing),
      codeOf(usableRun(true), usableRun(false)),
      codeOf(missing, usableRun(false)),
    ],
    [0, 1, 1],
  )
})

test('a part keeps its mark as an objection, when it is stored, and as a symbol', () => {
  const marks = ['good', 'attention', 'bad']
  assert.deepEqual(
    marks.map((mark) => toneOf({ required: [present], objections: [objectionOf(mark)] })),
    marks,
  )
  assert.deepEqual(marks.map(storedMark).map(symbolOf), ['✓', '!', '✗'])
})
