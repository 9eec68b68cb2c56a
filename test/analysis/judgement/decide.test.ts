import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { decide, exitCodeUnder, symbolOf } from '../../../analysis/judgement/decide.ts'
import { evidenceFor, usableRun } from '../../../analysis/records/evidence.ts'
import { effectOf, FINDING_KINDS } from '../../../analysis/records/findings/finding.ts'
import { answerTo } from '../../support/answers.ts'

const present = evidenceFor('instructions', 1)
const missing = evidenceFor('allocations', 0)
const exitCodes = (mark) => ({ lenient: mark === 'bad' ? 99 : 0, strict: mark === 'bad' ? 99 : 3 })
const answer = (evidence, findings, ...gates) =>
  answerTo({ evidence, findings, exitCodes }, ...gates)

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

test('several gates give the highest of their codes', () => {
  const decision = decide({ evidence: [], exitCodes })
  assert.deepEqual(
    [[], ['lenient'], ['strict', 'lenient'], ['unknown']].map((gates) =>
      exitCodeUnder(decision, gates),
    ),
    [0, 0, 3, 0],
  )
})

test('a ✓ needs all evidence and no finding with an effect, and passes every gate', async () => {
  const evidence = fc.constantFrom(present, present, missing, usableRun(0))
  const findings = fc.subarray([...FINDING_KINDS], { maxLength: 2 })
  const property = fc.property(fc.array(evidence, { maxLength: 3 }), findings, (seen, found) => {
    const [mark, ...codes] = answer(seen, found, 'lenient', 'strict')
    const isClean = found.every((code) => effectOf(code) === 'none')
    assert.equal(
      mark === 'good',
      seen.length > 0 && seen.every((one) => one === present) && isClean,
    )
    assert.deepEqual(codes, { good: [0, 0, 0], attention: [0, 0, 3], bad: [0, 99, 99] }[mark])
  })
  await fc.assert(property, { seed: 1, numRuns: 500 })
})

test('each mark has its symbol', () => {
  assert.deepEqual(['good', 'attention', 'bad'].map(symbolOf), ['✓', '!', '✗'])
})
