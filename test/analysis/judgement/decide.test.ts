import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { decide, exitCodeUnder, symbolOf } from '../../../analysis/judgement/decide.ts'
import { evidenceFor, usableRun } from '../../../analysis/records/evidence.ts'
import { effectOf, FINDING_KINDS } from '../../../analysis/records/findings/finding.ts'
import { answerTo } from '../../support/answers.ts'

const present = evidenceFor('instructions', 1)
const missing = evidenceFor('allocations', 0)
const GATES = ['exit', 'regression', 'inconclusive', 'failure']
const answer = (evidence, findings, ...gates) => answerTo({ evidence, findings, gates }, ...gates)

test('the absence of findings is not enough for a ✓', () => {
  assert.deepEqual(answer([], []), ['attention', 0])
  assert.deepEqual(answer([present, missing], []), ['attention', 0])
  assert.deepEqual(answer([present], [false, undefined, 'busy-machine']), ['good', 0])
})

test('evidence is present once its count reaches the minimum', () => {
  const all = [4, 5, 6].map((seen) => evidenceFor('blocks', seen, { needed: 5 }))
  assert.deepEqual(
    all.map(({ isPresent }) => isPresent),
    [false, true, true],
  )
  assert.deepEqual(evidenceFor('a culprit', true), {
    name: 'a culprit',
    seen: 1,
    needed: 1,
    isPresent: true,
  })
})

test('missing evidence is named, with its reason, unless a failure explains it', () => {
  const evidence = [present, missing, evidenceFor('bytes', 0, { reason: 'no capture' })]
  const note = 'Missing evidence: allocations and bytes (no capture)'
  assert.deepEqual(
    ['The same.', 'The same', ''].map((text) => decide({ evidence }, text).sentence),
    [`The same. ${note}.`, `The same. ${note}`, note],
  )
  assert.equal(decide({ evidence, findings: ['exit'] }, 'It crashed').sentence, 'It crashed')
  assert.equal(decide({ evidence: [present] }, (mark) => mark).sentence, 'good')
})

test('without a usable run, nothing else is named as missing', () => {
  const { sentence } = decide({ evidence: [missing, usableRun(0, 'the base')] })
  assert.equal(sentence, 'Missing evidence: a usable run of the base')
})

test('without a usable run every gate fails, and a proven failure keeps its code', () => {
  const codesOf = (finding, gate) => answer([usableRun(0)], [finding], gate).slice(1)
  assert.deepEqual(codesOf(false, 'regression'), [0, 1])
  assert.deepEqual(codesOf('inconclusive', 'inconclusive'), [0, 1])
  assert.deepEqual(codesOf('exit', 'exit'), [0, 99])
  assert.deepEqual(codesOf('stopped', 'exit'), [130, 130])
})

test('only a missing run fails the gates, and one of two is enough for that', () => {
  const codeOf = (...evidence) => answer(evidence, [], 'exit')[2]
  assert.deepEqual(
    [
      codeOf(usableRun(1), missing),
      codeOf(usableRun(1), usableRun(0)),
      codeOf(missing, usableRun(0)),
    ],
    [0, 1, 1],
  )
})

test('a finding gives its code under its own gate, any gate or always', () => {
  const answerWith = (...findings) => answer([present], findings, 'exit', 'regression')
  assert.deepEqual(answerWith('exit'), ['bad', 0, 99, 0])
  assert.deepEqual(answerWith('not-compared'), ['bad', 0, 1, 1])
  assert.deepEqual(answerWith('no-culprit'), ['attention', 3, 3, 3])
  assert.deepEqual(answerWith('no-culprit', 'exit'), ['bad', 3, 99, 3])
})

test('a finding keeps its mark, but not its code, beside one that may have caused it', () => {
  assert.deepEqual(answer([present], ['exit', 'network-lost'], 'exit'), ['bad', 0, 0])
})

test('several gates give the highest of their codes', () => {
  const decision = decide({ evidence: [], findings: ['inconclusive', 'regression'], gates: GATES })
  assert.deepEqual(
    [[], ['inconclusive'], ['inconclusive', 'regression'], ['unknown']].map((gates) =>
      exitCodeUnder(decision, gates),
    ),
    [0, 3, 99, 0],
  )
})

test('a ✓ needs all evidence and no finding with an effect, and passes every gate', () => {
  const evidence = fc.constantFrom(present, present, missing, usableRun(0))
  const findings = fc.subarray([...FINDING_KINDS], { maxLength: 2 })
  const property = fc.property(fc.array(evidence, { maxLength: 3 }), findings, (seen, found) => {
    const [mark, ...codes] = answer(seen, found, ...GATES)
    const isClean = found.every((code) => effectOf(code) === 'none')
    assert.equal(
      mark === 'good',
      seen.length > 0 && seen.every((one) => one === present) && isClean,
    )
    if (mark === 'good') assert.deepEqual(codes, [0, 0, 0, 0, 0])
    if (mark === 'bad') assert.notEqual(codes.at(-1), 0)
  })
  fc.assert(property, { seed: 1, numRuns: 500 })
})

test('each mark has its symbol', () => {
  assert.deepEqual(['good', 'attention', 'bad'].map(symbolOf), ['✓', '!', '✗'])
})
