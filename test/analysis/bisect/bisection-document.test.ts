import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { bisectionDocument, stepText } from '../../../analysis/bisect/bisection-document.ts'
import { plainText } from '../../../analysis/documents/document.ts'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import { rowsIn, saidIn, tableIn, withoutLooks } from '../../support/in-document.ts'
import { sampleBisection } from '../../support/sample-bisection.ts'

const documentOf = (some: Partial<Bisection> = {}) => bisectionDocument(sampleBisection(some))
const verdictOf = (some: Partial<Bisection>) => documentOf(some).verdict
const [, , culprit] = sampleBisection().commits

describe('the document of a bisection', () => {
  test('names the culprit first, with the size of the change and the confidence', () => {
    assert.ok(culprit !== undefined)
    const found = documentOf({ outcome: 'found', culprit, suspects: [culprit] })
    assert.equal(found.title, 'rtt.p50 from v1 (00000000) to HEAD (44444444)')
    assert.deepEqual(found.verdict, {
      tone: 'good',
      word: 'Found',
      text: 'rtt.p50 rose by 149 % at 33333333 “agent: think before answering”. From v1 to HEAD it changed by +152 % (+131 % … +176 %). Confidence 99.4 %.',
    })
  })

  test('names all suspects if the search could not narrow them down', () => {
    assert.deepEqual(verdictOf({})?.word, 'Narrowed down')
    assert.match(
      verdictOf({})?.text ?? '',
      /^rtt\.p50 rose by 152 % at one of 2 commits: 22222222, 33333333\. 1 commit had to be skipped/,
    )
  })

  test('says what to do when nothing was found', () => {
    const textOf = (outcome: Bisection['outcome']) => verdictOf({ outcome })?.text ?? ''
    assert.match(
      textOf('no-difference'),
      /^rtt\.p50 did not change by more than 5 % from v1 to HEAD/,
    )
    assert.match(textOf('undecided'), /unclear .* --blocks 48/)
    assert.match(textOf('interrupted'), /--resume 20261123-031642-bisect-4wwj$/)
  })

  test('has every commit with its verdict, the suspects marked', () => {
    const [first, , third] = rowsIn(documentOf(), 'Commits')
    assert.deepEqual(first, [
      '11111111',
      'good',
      '−1.2 %',
      '−8 % … +7 %',
      '6',
      '99.8 %',
      'agent: shorter names',
    ])
    assert.deepEqual(third?.slice(1, 4), ['bad', '+149 %', '+120 % … +180 %'])
    const marks = tableIn(documentOf(), 'Commits').rows.map(([commit]) =>
      typeof commit === 'object' ? [plainText(commit).replace(/\W/g, ''), commit.tone] : undefined,
    )
    assert.deepEqual(marks, [undefined, ['22222222', 'bad'], ['33333333', 'bad'], undefined])
  })

  test('says why commits were skipped', () => {
    assert.match(saidIn(documentOf()), /^22222222 was skipped: 22222222 does not build\.$/m)
  })

  test('names a commit once if it was given by its hash', () => {
    const good = { ...sampleBisection().good, name: '000000000000' }
    assert.equal(documentOf({ good }).title, 'rtt.p50 from 00000000 to HEAD (44444444)')
  })
})

test('a step is summarized in a few words', () => {
  const words = sampleBisection().steps.map((step) => withoutLooks(stepText(step)))
  assert.equal(words[0], 'bad, +152 % (+131 % … +176 %), 6 blocks, confidence 99.8 %')
  assert.equal(words[1], 'skipped, 22222222 does not build')
})
